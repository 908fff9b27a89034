package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One combination of deployment, fault and moment, with a name such as {@code one-node/proxy/revocation/holding}. */
record Cell(Layout layout, boolean proxied, Fault fault, Moment moment) {

    /** Returns the whole matrix. Faults strike at the grant and at the release only without a proxy. */
    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (Layout layout : Layout.values()) {
            for (Fault fault : Fault.values()) {
                for (Moment moment : Moment.values()) {
                    cells.add(new Cell(layout, false, fault, moment));
                }
                cells.add(new Cell(layout, true, fault, Moment.HOLDING));
            }
        }
        return cells.stream().filter(Cell::hasTarget).toList();
    }

    private boolean hasTarget() {
        return switch (fault.target) {
            case CLIENT -> true;
            case PROXY -> proxied;
            case ONLY_SERVER -> layout != Layout.THREE_NODES;
            case FOLLOWER, LEADER, OTHER_NODE -> layout == Layout.THREE_NODES;
        };
    }

    String name() {
        return String.join("/", word(layout), proxied ? "proxy" : "direct", word(fault), word(moment));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
