package io.flomd.network.matrix;

import io.flomd.network.ClusterNodes.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One combination of deployment, fault and moment, with a name such as {@code one-node/proxy/revocation/holding}. */
record Cell(Layout layout, Launch launch, boolean proxied, Fault fault, Moment moment) {

    Cell(Layout layout, boolean proxied, Fault fault, Moment moment) {
        this(layout, Launch.CONFIGURED, proxied, fault, moment);
    }

    /**
     * Returns the whole matrix. Behind a proxy, faults strike only while the jobs are running. The README's commands
     * must each give a persistent server, and get the faults after which it needs its data.
     */
    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (Layout layout : Layout.values()) {
            for (Fault fault : Fault.values()) {
                for (Moment moment : fault.moments()) {
                    cells.add(new Cell(layout, false, fault, moment));
                }
                cells.add(new Cell(layout, true, fault, Moment.HOLDING));
            }
        }
        for (Launch launch : List.of(Launch.JAR, Launch.IMAGE, Launch.CHART)) {
            for (Fault fault : List.of(Fault.SERVER_CRASHES, Fault.RESTART, Fault.UPGRADE)) {
                cells.add(new Cell(Layout.ONE_NODE, launch, false, fault, Moment.HOLDING));
            }
        }
        return cells.stream().filter(Cell::hasTarget).toList();
    }

    private boolean hasTarget() {
        return switch (fault.target) {
            case CLIENT -> fault != Fault.NONE;
            case PROXY -> proxied;
            case ONLY_SERVER -> layout != Layout.THREE_NODES;
            case PERSISTENT_SERVER -> layout == Layout.ONE_NODE;
            case SHARED_HOST -> layout != Layout.IN_MEMORY && !proxied;
            case CLIENT_PORT -> layout == Layout.THREE_NODES && !proxied;
            case FOLLOWER, LEADER, OTHER_NODE, ALL_NODES -> layout == Layout.THREE_NODES;
        };
    }

    /**
     * Returns the clients. A second Spring application is costly, so it joins only if a crash closes its connection.
     */
    List<Client> clients() {
        boolean crashes = fault == Fault.CLIENT_KILLED || fault == Fault.PROXY_DIES || fault == Fault.SERVER_CRASHES;
        return Stream.of(Client.values())
                .filter(client -> fault != Fault.FLOM_KILLED || client.isCommand())
                .filter(client -> crashes || client != Client.ATTACHED_SPRING)
                .toList();
    }

    /** Returns the name of a lock that no other client or cell of the deployment uses. */
    String lock(Client client) {
        return "/" + String.join("-", route(), word(moment), word(client), "job");
    }

    /** Whether the holders exit while no server can take their releases. */
    boolean strandsReleases() {
        return fault.target == Fault.Target.SHARED_HOST
                && layout == Layout.ONE_NODE
                && fault != Fault.PATCH_DAY_JOBS_FIRST;
    }

    /** Returns the cell with the same servers and route in which nothing fails. */
    Cell control() {
        return new Cell(layout, launch, proxied, Fault.NONE, Moment.HOLDING);
    }

    private String route() {
        return proxied ? "proxy" : "direct";
    }

    String name() {
        return String.join(
                "/", word(launch == Launch.CONFIGURED ? layout : launch), route(), word(fault), word(moment));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
