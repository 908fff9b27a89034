package io.flomd.architecture.tangled;

/** Stands in for the application class in the root package, which no other package may use. */
public final class Application {}
