package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes.Layout;
import java.util.Optional;
import java.util.Set;

/** Lists the cells that need fencing, and those that are expected to fail because of a known defect. */
final class Exemptions {
    private Exemptions() {}

    /** A known shortcoming, and the rules that it may break. */
    record Defect(String cause, Set<Violation> violations) {}

    /**
     * Returns why two jobs may overlap. The bound is the time within which guarantees.md says that the holder stops.
     */
    static Optional<String> fencing(Cell cell, Client client) {
        return switch (cell.fault()) {
            case CLIENT_FROZEN ->
                when(client.hasLease() || cell.proxied(), "A frozen job cannot stop until it resumes.");
            case REVOCATION -> Optional.of("A revocation does not wait for the holder.");
            case PROXY_DIES -> when(!client.hasLease(), "The server cannot tell a dead proxy from a dead client.");

            case SERVER_RESTARTS -> when(cell.layout() == Layout.IN_MEMORY, "The server has forgotten the holder.");
            default -> Optional.empty();
        };
    }

    /** Returns the cell's known defect. A cell that no longer shows it fails, so that the entry is removed. */
    static Optional<Defect> defect(Cell cell) {
        return switch (cell.fault()) {
            case SERVER_RESTARTS ->
                when(
                        cell.layout() == Layout.IN_MEMORY,
                        new Defect(
                                "An in-memory server forgets keep times, so the scheduled job runs again.",
                                Set.of(Violation.RAN_TWICE)));
            default -> Optional.empty();
        };
    }

    private static <T> Optional<T> when(boolean applies, T value) {
        return applies ? Optional.of(value) : Optional.empty();
    }
}
