package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes.Layout;
import java.util.Optional;

/** Lists the cells that need fencing, and those in which a scheduled job may run again. */
final class Exemptions {
    private Exemptions() {}

    /**
     * Returns why two jobs may overlap. The bound is the time within which guarantees.md says that the holder stops.
     */
    static Optional<String> fencing(Cell cell, Client client) {
        return switch (cell.fault()) {
            case CLIENT_FROZEN ->
                when(client.hasLease() || cell.proxied(), "A frozen job cannot stop until it resumes.");
            case SERVER_CRASHES -> when(losesTable(cell), "The server has forgotten the holder.");
            default -> Optional.empty();
        };
    }

    /** Whether a scheduled job may run twice. A revocation is the documented way to run it again. */
    static boolean mayRunAgain(Cell cell) {
        return cell.fault() == Fault.REVOCATION || losesTable(cell);
    }

    /** Whether the server forgets its holders and its keep times, so that a scheduled job may also run again. */
    static boolean losesTable(Cell cell) {
        return cell.fault() == Fault.SERVER_CRASHES && cell.layout() == Layout.IN_MEMORY;
    }

    private static <T> Optional<T> when(boolean applies, T value) {
        return applies ? Optional.of(value) : Optional.empty();
    }
}
