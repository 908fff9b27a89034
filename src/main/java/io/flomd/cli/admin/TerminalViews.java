package io.flomd.cli.admin;

import io.flomd.cli.admin.TextTable.Column;
import io.flomd.cli.admin.TextTable.Fit;
import io.flomd.cli.service.LockListing;
import io.flomd.cli.service.LockListing.Entry;
import io.flomd.json.JsonObject;
import io.flomd.text.EscapedText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the output of {@code --show} and {@code --release} for a terminal. If stdout is not a terminal, flom prints
 * the service's response unchanged instead.
 */
final class TerminalViews {
    private static final List<Column> COLUMNS = List.of(
            new Column("RESOURCE", Fit.CUT_MIDDLE),
            new Column("CLIENT", Fit.CUT_END),
            new Column("STATUS", Fit.FIXED),
            new Column("REASON", Fit.CUT_END),
            new Column("MODE", Fit.OPTIONAL),
            new Column("TOKEN", Fit.OPTIONAL));
    private static final String NONE = "-";
    /** Maximum number of new holders that are named after a release. */
    private static final int MAX_NAMED = 3;

    private TerminalViews() {}

    static List<String> listing(LockListing listing, int width) {
        List<String> lines = new ArrayList<>();
        if (!listing.staleness().isZero()) {
            lines.add("This node is cut off from its cluster. The list is " + brief(listing.staleness()) + " old.");
        }
        if (listing.entries().isEmpty()) {
            lines.add("No locks are held, and no clients are waiting.");
            return lines;
        }
        TextTable table = new TextTable(COLUMNS);
        for (Entry entry : listing.entries()) {
            table.add(List.of(
                    cell(entry.resource()),
                    cell(entry.client()),
                    status(entry),
                    cell(entry.reason()),
                    cell(mode(entry)),
                    cell(entry.token())));
        }
        lines.addAll(table.lines(width));
        if (listing.omitted() > 0) {
            lines.add(listing.omitted() + " more are not shown. To see all, run: flom --show | less");
        }
        return lines;
    }

    private static String cell(String text) {
        return text.isEmpty() ? NONE : EscapedText.of(text);
    }

    private static String status(Entry entry) {
        return switch (entry.state()) {
            case HELD -> "held " + brief(entry.time());
            case KEPT -> "free in " + brief(entry.time());
            case STOPPING -> "stopping, " + atMost(entry.time()) + " left";
            case WAITING -> "waiting " + brief(entry.time());
            case UNUSED -> "unused";
        };
    }

    /** Returns the text of the MODE column: the element, the number of units, or the lock mode. */
    private static String mode(Entry entry) {
        if (!entry.element().isEmpty()) {
            return entry.element();
        }
        if (entry.quantity() > 0) {
            return entry.quantity() + (entry.quantity() == 1 ? " unit" : " units");
        }
        return entry.mode();
    }

    /** Describes the service's answer to the release of a lock. */
    static List<String> release(JsonObject answer) {
        JsonObject released = answer.object("released");
        List<String> next =
                answer.objects("next").stream().map(TerminalViews::client).toList();
        String holders = String.join(", ", next.subList(0, Math.min(next.size(), MAX_NAMED)))
                + (next.size() > MAX_NAMED ? " and " + (next.size() - MAX_NAMED) + " more" : "");
        String lock = cell(released.text("name")) + ", which " + client(released);
        String held = lock + " had held for " + brief(Duration.ofMillis(released.number("heldMillis"))) + ".";
        Duration stopTime = Duration.ofMillis(answer.number("stoppingMillis"));
        if (!stopTime.isZero()) {
            return List.of(
                    "Revoked " + held,
                    "It passes on once its holder has stopped, at the latest after " + atMost(stopTime) + ".");
        }
        boolean wasStopping = !released.object("client").text("stoppingUntil").isEmpty();
        return List.of(
                "Released " + (wasStopping ? lock + " had already lost." : held),
                next.isEmpty() ? "No waiting client has acquired it." : "It is now held by " + holders + ".");
    }

    private static String client(JsonObject claim) {
        JsonObject client = claim.object("client");
        String name = client.text("process").isEmpty() ? client.text("address") : client.text("process");
        // The name is missing if the client has already disconnected.
        return cell(name.isEmpty() ? "session " + claim.text("session") : name);
    }

    /** Formats an upper bound, which is rounded up to whole seconds. */
    private static String atMost(Duration time) {
        return brief(time.plusNanos(999_999_999));
    }

    /** Formats a time with its two largest units, such as {@code 45s}, {@code 3m12s} or {@code 2d4h}. */
    static String brief(Duration time) {
        if (time.toDays() > 0) {
            return time.toDays() + "d" + part(time.toHoursPart(), "h");
        } else if (time.toHours() > 0) {
            return time.toHours() + "h" + part(time.toMinutesPart(), "m");
        } else if (time.toMinutes() > 0) {
            return time.toMinutes() + "m" + part(time.toSecondsPart(), "s");
        }
        return time.toSeconds() + "s";
    }

    private static String part(int count, String unit) {
        return count == 0 ? "" : count + unit;
    }
}
