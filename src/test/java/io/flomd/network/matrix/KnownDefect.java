package io.flomd.network.matrix;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The expected failures of the matrix, by their cause. Each covers one violation of certain clients in certain cells. A
 * cell fails if that violation does not occur, so the change that corrects a defect must also remove it here.
 */
enum KnownDefect {
    /** A session without a lease cannot be resumed, so even an orderly stop of the server ends its job. */
    STOP_ENDS_CONNECTIONS(Violation.LOST_LOCK),
    /** A server does not announce its stop, so a holder gives up its lease as if it were cut off. */
    STOP_OUTLASTS_LEASES(Violation.LOST_LOCK),
    /** The default reconnect timeout is shorter than a reboot. */
    REBOOT_OUTLASTS_RECONNECT_TIMEOUT(Violation.WAITER_FAILED);

    final Violation violation;

    KnownDefect(Violation violation) {
        this.violation = violation;
    }

    /** Returns the findings that must occur in a cell, with their causes. */
    static Map<Finding, KnownDefect> expectedIn(Cell cell) {
        Map<Finding, KnownDefect> expected = new LinkedHashMap<>();
        for (KnownDefect defect : values()) {
            for (Client client : cell.clients()) {
                if (defect.affects(cell, client)) {
                    expected.put(new Finding(client, defect.violation), defect);
                }
            }
        }
        return expected;
    }

    private boolean affects(Cell cell, Client client) {
        Fault fault = cell.fault();
        boolean starts = cell.moment() == Moment.STARTING;
        return switch (this) {
            case STOP_ENDS_CONNECTIONS -> fault.isPlanned() && !starts && !client.hasLease();
            case STOP_OUTLASTS_LEASES ->
                fault.isPlanned() && !fault.isShortOutage() && cell.moment() == Moment.HOLDING && client.hasLease();
            case REBOOT_OUTLASTS_RECONNECT_TIMEOUT ->
                fault == Fault.REBOOT && (starts || client != Client.CRONTAB) && !client.usesHttp();
        };
    }
}
