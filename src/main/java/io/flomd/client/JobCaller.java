package io.flomd.client;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the {@code flom} command adds to a {@link JobCall}.
 *
 * <p><b>Internal:</b> public only for the {@code flom} command.
 *
 * @param program the base name of the job's program; empty if the caller runs none
 * @param zone replaces the zone of the {@link OncePer}, unless it is null
 * @param onRetryWait receives a message when the call begins to wait for the time between two attempts
 */
public record JobCaller(String program, @Nullable UtcOffsets zone, Consumer<String> onRetryWait) {
    static final JobCaller LIBRARY = new JobCaller("", null, message -> {});

    boolean isLibrary() {
        return program.isEmpty();
    }
}
