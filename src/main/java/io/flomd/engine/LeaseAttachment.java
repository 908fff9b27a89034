package io.flomd.engine;

import io.flomd.table.model.LeaseKey;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client's statement that its lease lives only as long as one connection, and that only the end of its process closes
 * that connection in an orderly way (ADR-27).
 *
 * @param number greater than those of the client's earlier connections
 * @param clientAddress the address and port of the socket, as the client sees them
 */
public record LeaseAttachment(long number, String clientAddress) {
    public static final String ADDRESS = "[!-~]{1,80}:[0-9]{1,5}";
    public static final String FORM = "([1-9][0-9]{0,17})@(" + ADDRESS + ")";
    public static final String ALLOWED = "a number and the socket's local address, as in 1@192.0.2.7:41234";

    private static final Pattern PATTERN = Pattern.compile(FORM);

    /** Returns null if the text is invalid. */
    public static @Nullable LeaseAttachment parse(String text) {
        Matcher parts = PATTERN.matcher(text);
        return parts.matches() ? new LeaseAttachment(Long.parseLong(parts.group(1)), parts.group(2)) : null;
    }

    /** Records the attachment in the table. Returns false if the server does not accept clients. */
    public boolean begin(LockEngine engine, LeaseKey lease) {
        return SingleLeaseCommand.send(engine, lease, handle -> handle.attach(number));
    }

    public void onProcessGone(LockEngine engine, LeaseKey lease, LeaseBounds bounds) {
        SingleLeaseCommand.send(engine, lease, handle -> handle.abandon(number, bounds.crashDelay()));
    }
}
