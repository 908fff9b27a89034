package io.flomd.admin;

import io.flomd.admin.Claim.SessionClient;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionInfo;
import io.flomd.text.EscapedText;
import io.flomd.web.ApiJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a listing as a text table, page by page, so that only one page is in memory. The first page includes the
 * header. Columns can grow on later pages, but they never shrink.
 */
final class TextListing implements BiFunction<LockPages.Page, Boolean, String> {
    private static final List<String> HEAD =
            List.of("RESOURCE TYPE STATE MODE QUANTITY ELEMENT TOKEN SESSION CLIENT MACHINE SINCE".split(" "));
    private static final String NONE = "-";

    private static final int MINUTE = 60;
    private static final int HOUR = 3_600;

    private static final int GAP = 2;
    /**
     * Maximum width of a column, which is enough for addresses, peer ids and times. A longer value shifts the rest of
     * its own row only.
     */
    static final int MAX_WIDTH = 48;

    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths = new int[HEAD.size() + 2];
    private boolean begun;
    private boolean namesNodes;

    @Override
    public String apply(LockPages.Page report, Boolean isLast) {
        rows.clear();
        boolean isFirst = !begun;
        if (isFirst) {
            begun = true;
            namesNodes = !report.nodeNames().isEmpty();
            add("NODE", "PROCESS", HEAD);
        }
        for (Iterator<LockPages.Page.Row> resources = report.resources().iterator(); resources.hasNext(); ) {
            LockPages.Page.Row row = resources.next();
            String type = row.resource().type().word();
            row.holders().forEach(holder -> add(holder, report, type, stateOf(holder)));
            row.waiters().forEach(waiter -> add(waiter, report, type, "waits"));
            if (row.isUnused() && (resources.hasNext() || !report.isContinued())) {
                List<String> cells = new ArrayList<>(Collections.nCopies(HEAD.size(), NONE));
                cells.set(0, visible(row.resource().name().text()));
                cells.set(1, type);
                cells.set(2, "unused");
                add(null, null, cells);
            }
        }
        report.awaitingCreation().forEach(waiter -> add(waiter, report, NONE, "awaits creation"));
        return isFirst && report.cutOffMicros() > 0
                ? "This node is cut off from its cluster. These are the locks as of "
                        + left(report.cutOffMicros() / 1_000_000) + " ago.\n" + text()
                : text();
    }

    private static String stateOf(Claim holder) {
        if (holder.isProvisional()) {
            return "waits";
        } else if (holder.isStopping()) {
            return "stopping";
        }
        return holder.lock().session().isKept() ? "kept" : "holds";
    }

    private void add(@Nullable String node, @Nullable String process, List<String> cells) {
        List<String> row = new ArrayList<>(cells);
        if (namesNodes) {
            row.add(visible(node));
        }
        // The process comes last because it may contain spaces. Scripts can then split the other columns at spaces.
        row.add(visible(process));
        rows.add(row);
    }

    private void add(Claim claim, LockPages.Page report, String type, String state) {
        LockView.Holder lock = claim.lock();
        SessionClient who = Objects.requireNonNull(claim.client());
        SessionInfo client = who.info();
        add(
                report.node(claim),
                process(who, report, claim),
                List.of(
                        visible(claim.requestedName().text()),
                        type,
                        state,
                        lock.mode().name(),
                        lock.quantity() == 0 ? NONE : Integer.toString(lock.quantity()),
                        visible(lock.element()),
                        lock.token() == 0 ? NONE : Long.toString(lock.token()),
                        lock.session().toString(),
                        client.peerAddress(),
                        visible(client.peerId()),
                        ApiJson.time(lock.sinceMicros())));
    }

    /**
     * Returns the text of the process column: the client's process name, the purpose of its request, and the remaining
     * time if it has a lease, or a kept or stopping lock.
     */
    private static @Nullable String process(SessionClient client, LockPages.Page report, Claim claim) {
        AcquireOptions options = claim.lock().options();
        String process = client.info().process();
        String purpose = Stream.of(
                        options.reason(),
                        claim.isChild() ? "under a reservation" : null,
                        options.priority() == 0 ? null : "priority " + options.priority(),
                        options.group() == null ? null : "group " + options.group())
                .filter(Objects::nonNull)
                .collect(Collectors.joining(", "));
        String name = purpose.isEmpty() ? process : (process == null ? "" : process + " ") + "(" + purpose + ")";
        Long untilMicros = client.untilMicros();
        if (untilMicros == null) {
            return name;
        }
        long leftMicros = Math.max(0, untilMicros - report.atMicros());
        // The time of a stopping lock is an upper bound, so it is rounded up.
        String left = left((leftMicros + (client.isStopping() ? 999_999 : 0)) / 1_000_000);
        return (name == null ? "" : name + " ")
                + (client.session().isKept()
                        ? (client.isStopping() ? "(free within " : "(free in ") + left + ")"
                        : (client.isAbsent() ? "(not returned, " : "(lease, ") + left + " left)");
    }

    private static String left(long seconds) {
        if (seconds < 2 * MINUTE) {
            return seconds + " s";
        }
        return seconds < 2 * HOUR ? seconds / MINUTE + " min" : seconds / HOUR + " h";
    }

    /**
     * Escapes control characters in text that a client has sent, because the operator's terminal would otherwise
     * interpret them.
     */
    private static String visible(@Nullable String text) {
        return text == null || text.isEmpty() ? NONE : EscapedText.of(text);
    }

    private String text() {
        for (List<String> row : rows) {
            for (int column = 0; column < row.size(); column++) {
                widths[column] = Math.max(
                        widths[column], Math.min(MAX_WIDTH, row.get(column).length()));
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            int last = row.size() - 1;
            for (int column = 0; column < last; column++) {
                String cell = row.get(column);
                text.append(cell).append(" ".repeat(Math.max(0, widths[column] - cell.length()) + GAP));
            }
            text.append(row.get(last)).append('\n');
        }
        return text.toString();
    }
}
