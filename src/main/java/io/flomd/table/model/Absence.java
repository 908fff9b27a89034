package io.flomd.table.model;

/**
 * The sessions that have a promise from a stopped server, and whose clients have not returned.
 *
 * @param longestMicros how much longer the last of their jobs may run
 */
public record Absence(int sessions, long longestMicros) {}
