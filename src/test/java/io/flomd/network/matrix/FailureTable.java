package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.ClusterNodes.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the promises from the table of failures in guarantees.md. */
final class FailureTable {
    private static final Pattern SECONDS = Pattern.compile("(\\d+) s");

    /** The time that a resumed holder gets to stop. It is flom's default for {@code --kill-after}. */
    private static final long RESUMED_MILLIS = 5_000;

    private final List<List<String>> rows;

    FailureTable() throws IOException {
        rows = Files.readAllLines(Path.of("src/docs/guarantees.md")).stream()
                .dropWhile(line -> !line.equals("## Failures"))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Arrays.stream(line.split("\\|", -1))
                        .skip(1)
                        .map(String::strip)
                        .toList())
                .toList();
    }

    Promise promise(Cell cell, Client client) {
        return switch (cell.fault()) {
            case CLIENT_KILLED -> read("client is killed", cell, client);
            case CLIENT_FROZEN -> read("client is frozen", cell, client);
            case CLIENT_UNPLUGGED, CLIENT_MUTED -> read("client is cut off", cell, client);
            case REVOCATION -> read("revokes", cell, client);
            case PROXY_DIES -> read("proxy dies", cell, client);
            case FOLLOWER_STOPPED, LEADER_STOPPED -> read("node is stopped", cell, client);
            case SERVER_RESTARTS ->
                read(cell.layout() == Layout.IN_MEMORY ? "server restarts" : "node is killed", cell, client);
            case FOLLOWER_KILLED,
                    FOLLOWER_FROZEN,
                    FOLLOWER_LOSES_POWER,
                    FOLLOWER_MUTED,
                    OWN_DISK_HANGS,
                    LEADER_KILLED,
                    LEADER_FROZEN,
                    LEADER_LOSES_POWER,
                    LEADER_MUTED -> read("node is killed", cell, client);
            case FOLLOWER_DISK_HANGS,
                    LEADER_DISK_HANGS,
                    LEADER_PORT_BLOCKED,
                    FOLLOWER_REVERTED,
                    RESTORE_DRILL,
                    REMOVAL_DURING_ELECTION -> read("Another node", cell, client);
        };
    }

    private Promise read(String failure, Cell cell, Client client) {
        String route = cell.proxied() ? "connection through .*" : "direct connection";
        // A client that is killed with an unread grant or response resets its connection.
        String lease = client.attachesLease() && !cell.proxied() && cell.moment() == Moment.HOLDING
                ? ".attached lease.*"
                : "other lease";
        String session = client.hasLease() ? "any|lease|" + lease : "any|connection|" + route;
        List<List<String>> found = rows.stream()
                .filter(row -> row.get(0).contains(failure) && row.get(1).matches(session))
                .toList();
        assertThat(found)
                .as("the rows of guarantees.md for '%s' and '%s'", failure, session)
                .hasSize(1);
        List<String> row = found.get(0);
        if (row.get(2).equals("keeps its lock")) {
            return Promise.UNAFFECTED;
        }
        return new Promise(
                false,
                row.get(2).equals("when it resumes") ? RESUMED_MILLIS : millis(row.get(2)),
                row.get(3).equals("when the server is up") ? 0 : millis(row.get(3)),
                row.get(4).equals("needed"));
    }

    private static long millis(String text) {
        Matcher figure = SECONDS.matcher(text);
        assertThat(figure.matches())
                .as("'%s' in guarantees.md is a time such as '29 s'", text)
                .isTrue();
        return 1_000 * Long.parseLong(figure.group(1));
    }
}
