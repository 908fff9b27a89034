/**
 * An in-memory record of recent lock activity, for the console and the API: events, timelines and statistics.
 *
 * <p>The engine writes each applied command to an {@link io.flomd.journal.EffectRingBuffer} and never waits for the
 * reader. {@link io.flomd.journal.JournalReader} drains that buffer into the {@link io.flomd.journal.Journal}, which
 * indexes the events by id and by resource, turns finished waits and holds into {@link io.flomd.journal.Span}s, and
 * aggregates statistics. Everything is bounded, and nothing survives a restart. Start with {@code Journal}.
 */
@NullMarked
package io.flomd.journal;

import org.jspecify.annotations.NullMarked;
