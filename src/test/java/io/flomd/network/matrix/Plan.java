package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes.Layout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** The cells that share one deployment and one strike of their fault. */
record Plan(List<Cell> cells) {

    /** Groups the cells that cannot disturb each other. */
    static List<Plan> of(List<Cell> cells) {
        return cells.stream()
                .collect(Collectors.groupingBy(Plan::representative, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(Plan::new)
                .toList();
    }

    /**
     * Returns the same cell for all cells of a group. Jobs that start need idle servers. Jobs that end leave locks that
     * outlast the patience of other cells' waiters. Locks are revoked one by one, which would miss a second handover.
     */
    private static Cell representative(Cell cell) {
        boolean joinsHolders = cell.moment().isHandover() && cell.fault() != Fault.REVOCATION;
        return new Cell(cell.layout(), false, cell.fault(), joinsHolders ? Moment.HOLDING : cell.moment());
    }

    Layout layout() {
        return cells.get(0).layout();
    }

    Fault fault() {
        return cells.get(0).fault();
    }

    boolean has(Moment moment) {
        return cells.stream().anyMatch(cell -> cell.moment() == moment);
    }

    /** Returns the value of {@code -Dmatrix} that selects these cells. */
    String selection() {
        return cells.stream().map(Cell::name).collect(Collectors.joining("|"));
    }
}
