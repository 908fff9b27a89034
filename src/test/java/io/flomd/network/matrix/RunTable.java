package io.flomd.network.matrix;

/** States for each cell what the table of scheduled jobs in guarantees.md promises for {@code flom --once-per}. */
final class RunTable {
    private RunTable() {}

    /** Returns the promise. Its time for the next job is the time within which the other callers learn the outcome. */
    static Promise promise(Cell cell) {
        return switch (cell.fault()) {
            case CLIENT_KILLED -> new Promise(false, 0, Timers.RUN_LEASE, false);
            case FLOM_KILLED -> new Promise(false, Timers.STOP_TIME, Timers.RUN_LEASE, false);
            case CLIENT_UNPLUGGED, CLIENT_MUTED -> new Promise(false, Timers.RUN_SILENT_STOP, Timers.RUN_LEASE, false);
            case CLIENT_FROZEN -> new Promise(false, Timers.KILL_AFTER, Timers.RUN_LEASE, true);
            case REVOCATION -> new Promise(false, Timers.KILL_AFTER, Timers.STOP_TIME + Timers.HANDOVER, false);
            case PATCH_DAY_JOBS_FIRST, PATCH_DAY_SERVER_FIRST, PATCH_DAY_TOGETHER ->
                new Promise(false, Timers.SESSION, cell.strandsReleases() ? Timers.RUN_LEASE : Timers.HANDOVER, false);
            default ->
                Exemptions.losesTable(cell)
                        ? new Promise(false, Timers.RUN_SILENT_STOP, Timers.HANDOVER, true)
                        : FailureTable.promise(cell, Client.FLOM_LEASE).survived();
        };
    }
}
