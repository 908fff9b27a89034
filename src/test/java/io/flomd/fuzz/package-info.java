/**
 * Fuzzing support for all code that parses untrusted bytes. A {@link io.flomd.fuzz.FuzzHarness} defines what a parser
 * must guarantee, and {@link io.flomd.fuzz.FuzzRun} runs Jazzer to search for inputs that violate it.
 */
package io.flomd.fuzz;
