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

    /** Returns the same cell for all cells of a group. */
    private static Cell representative(Cell cell) {
        return needsOwnServers(cell)
                ? cell
                : new Cell(cell.layout(), cell.launch(), false, cell.fault(), Moment.HOLDING);
    }

    private static boolean needsOwnServers(Cell cell) {
        // Jobs that start need idle servers. Jobs that end can leave locks that outlast the patience of other waiters.
        if (cell.moment() == Moment.STARTING || cell.moment() == Moment.ENDING) {
            return true;
        }
        // These faults take CPU time while the clock runs, and the reactions of more clients would delay them.
        return cell.fault() == Fault.REVOCATION || cell.fault().restartsAtOnce();
    }

    Layout layout() {
        return cells.get(0).layout();
    }

    Launch launch() {
        return cells.get(0).launch();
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
