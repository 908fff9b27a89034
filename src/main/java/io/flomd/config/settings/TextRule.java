package io.flomd.config.settings;

import io.flomd.access.IpNetwork;
import io.flomd.admin.api.LockApi.ServiceFacts.Environment;
import io.flomd.resource.ResourceName;
import io.flomd.text.TextFileDecoder;
import io.flomd.web.credential.Tokens;
import io.flomd.wire.TableIdentity;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The validation rules for string settings. Each has a description of the allowed values for error messages. */
public enum TextRule {
    HOST("a host name or an IP address", TextRule::isHost),
    HOST_OR_EMPTY("empty, a host name or an IP address", text -> text.isEmpty() || isHost(text)),
    MULTICAST_GROUP(
            "empty (no discovery), or a multicast address (224.0.0.0/4 or ff00::/8)",
            text -> text.isEmpty() || IpNetwork.isMulticastAddress(text)),
    SERVICE_NAME(
            "empty (none), or " + TableIdentity.SERVICE_NAMES,
            text -> text.isEmpty() || TableIdentity.isServiceName(text)),
    IP_NETWORK("IP addresses and networks such as 192.0.2.0/24, separated by commas", IpNetwork::isNetwork),
    INTERFACE(
            "empty (all), or an interface name of at most 15 characters",
            text -> !text.contains(" ") && text.length() <= 15),
    /** The path must fit into the address of a Unix domain socket on Linux. */
    SOCKET_PATH(
            "empty (none), or a path of at most 107 bytes",
            text -> text.getBytes(StandardCharsets.UTF_8).length <= 107 && isPath(text)),
    FILE("empty (none), or the path of a file", TextRule::isPath),
    /** See {@link io.flomd.web.credential.LocalOperatorToken}. */
    TOKEN_FOLDER("auto, empty (no local token), or the path of a directory", TextRule::isPath),
    BUNDLE("empty (none), or the name of a bundle under spring.ssl.bundle", text -> text.equals(text.strip())),
    CLIENT_AUTH("need, token or none", text -> text.matches("need|token|none")),
    PLAINTEXT_PORT("locks, http, or both, separated by a comma", text -> text.matches("locks|http")),
    TRANSPORT("epoll or io_uring", text -> text.equals("epoll") || text.equals("io_uring")),
    STORAGE("disk or memory", text -> text.matches("disk|memory")),
    DEADLOCKS("end, report or ignore", text -> text.matches("end|report|ignore")),
    /**
     * Accepts any text here. {@link FlomProperties.Access#read} checks the rules, so that it can report the index of an
     * invalid one.
     */
    ACCESS_RULE(
            "allow or deny, followed by the conditions what=, from=, principal=, resource=, types= and modes=",
            text -> true),
    /** Node names are restricted because they become part of file names. */
    NODE(
            "empty (no cluster), or at most 63 letters, digits and hyphens",
            text -> text.isEmpty() || text.matches("[A-Za-z0-9]([A-Za-z0-9-]{0,62})")),
    MEMBER("nodes in the form n1=host or n1=host:port, separated by commas", TextRule::isMember),
    /**
     * Accepts any text here. {@link ClusterProperties#check} checks the secret without revealing it in the error
     * message.
     */
    SECRET("empty (none), or at least 16 characters", text -> true),
    PERMISSIONS(
            "permissions for owner, group and others, such as rwxrwx---", text -> text.matches("([r-][w-][x-]){3}")),
    TOKEN(
            "empty (none), or 16 to 256 visible ASCII characters",
            text -> text.isEmpty() || Tokens.Source.TOKEN.matcher(text).matches()),
    ENVIRONMENT(
            "empty (none), or at most " + Environment.MAX_NAME + " characters",
            text -> text.codePointCount(0, text.length()) <= Environment.MAX_NAME),
    COLOR(
            "empty (none), or a color: " + Environment.allowedColors(),
            text -> text.isEmpty() || Environment.isColor(text)),
    RESOURCE(
            "resource names, separated by commas",
            text -> ResourceName.ofBytes(text.getBytes(StandardCharsets.UTF_8)) != null),
    TIME_ZONE(
            "empty (the server's time zone), or a time zone such as Europe/Rome, UTC or +01:00",
            text -> text.isEmpty() || isZone(text));

    private static final Pattern PORT = Pattern.compile("(?<=[^:]):(\\d{1,5})$");
    private static final int MAX_PORT = 65_535;
    private static final Pattern COMMENT = Pattern.compile("\\s#\\s");
    /**
     * The maximum length of a DNS name. This limit also keeps discovery replies, which contain a host name, within the
     * 1,024 bytes that clients read.
     */
    private static final int MAX_HOST = 253;

    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_]([A-Za-z0-9_.-]{0,252})");

    private final String allowed;

    @SuppressWarnings("ImmutableEnumChecker") // all predicates are stateless
    private final Predicate<String> predicate;

    TextRule(String allowed, Predicate<String> predicate) {
        this.allowed = allowed;
        this.predicate = predicate;
    }

    String allowed() {
        return allowed;
    }

    public boolean accepts(String text) {
        return predicate.test(text);
    }

    private static boolean isMember(String text) {
        int equals = text.indexOf('=');
        if (equals < 1 || !NODE.accepts(text.substring(0, equals))) {
            return false;
        }
        Matcher port = PORT.matcher(text);
        if (port.find() && Integer.parseInt(port.group(1)) > MAX_PORT) {
            return false;
        }
        String host = port.reset(text.substring(equals + 1)).replaceFirst("");
        boolean isBracketed = host.startsWith("[") && host.endsWith("]");
        return isBracketed
                ? host.contains(":") && isHost(host.substring(1, host.length() - 1))
                : !host.contains(":") && isHost(host);
    }

    private static boolean isHost(String text) {
        // Text that looks numeric must be a valid IP address, so that a mistyped address is not looked up in DNS.
        boolean looksNumeric = text.contains(":") || text.matches("[0-9.]+");
        return looksNumeric
                ? text.length() <= MAX_HOST && IpNetwork.isAddress(text)
                : HOST_NAME.matcher(text).matches();
    }

    /** Whether the value seems to end with a comment, which some file formats treat as part of the value. */
    static boolean hasComment(String text) {
        return COMMENT.matcher(text).find();
    }

    /** Whether the text is a valid path on this system. In the C locale, for example, a path must be ASCII. */
    private static boolean isPath(String text) {
        if (TextFileDecoder.isQuoted(text) || hasComment(text)) {
            return false;
        }
        try {
            return Path.of(text).getNameCount() >= 0;
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static boolean isZone(String text) {
        try {
            ZoneId.of(text);
            return true;
        } catch (DateTimeException e) {
            return false;
        }
    }
}
