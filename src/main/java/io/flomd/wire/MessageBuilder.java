package io.flomd.wire;

import static io.flomd.wire.MalformedMessageException.Reason.BAD_NUMBER;
import static io.flomd.wire.MalformedMessageException.Reason.MISSING_CONTENT;
import static io.flomd.wire.MalformedMessageException.Reason.UNEXPECTED_CONTENT;
import static io.flomd.wire.MalformedMessageException.Reason.UNKNOWN_MESSAGE;
import static io.flomd.wire.MalformedMessageException.Reason.WRONG_LEVEL;
import static io.flomd.wire.MarkupName.*;

import io.flomd.wire.FlomMessage.LockAnswer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a message from its markup, which {@link MarkupParser} passes on in order.
 *
 * <p>Ignores unknown attributes, because they may be extensions. The elements {@code network} and {@code shutdown} are
 * an exception, and allow no unknown attributes. Ignores unknown elements without attributes, and known elements of
 * other messages. If something is repeated, the last value counts.
 */
final class MessageBuilder {
    static final int PROTOCOL_LEVEL = 3;

    private static final int PORT_MAX = 65_535;

    /**
     * The message types, each with the XML element that carries its attributes. The verb and step determine the type.
     */
    private enum Type {
        LOCK_REQUEST(RESOURCE),
        LOCK_ANSWER(ANSWER),
        UNLOCK(RESOURCE),
        PING(ANSWER),
        DISCOVER_REQUEST(UNKNOWN),
        DISCOVER_ANSWER(NETWORK),
        SHUTDOWN(MarkupName.SHUTDOWN);

        private final MarkupName element;

        Type(MarkupName element) {
            this.element = element;
        }

        /** Returns null if there is no such message. */
        static @Nullable Type of(int verb, int step) {
            boolean isAnswer = step == LockAnswer.FIRST || step == LockAnswer.LATER || step == LockAnswer.LATE_REFUSAL;
            return switch (verb) {
                case 1 -> step == 8 ? LOCK_REQUEST : isAnswer ? LOCK_ANSWER : null;
                case 2 -> step == 8 ? UNLOCK : null;
                case 3 -> step == 8 || step == 16 ? PING : null;
                case 4 -> step == 8 ? DISCOVER_REQUEST : step == 16 ? DISCOVER_ANSWER : null;
                case 5 -> step == 8 ? SHUTDOWN : null;
                default -> null;
            };
        }
    }

    /**
     * The attributes that have been read so far. Until the message type is known, these are the attributes of the
     * {@code msg} element.
     */
    private final Map<MarkupName, AttributeValue> values = new EnumMap<>(MarkupName.class);

    private MarkupName element = UNKNOWN;
    /** The message type. It is null until the attributes of the {@code msg} element have been read. */
    private @Nullable Type type;

    private int step;
    private boolean shutdownSeen;
    private @Nullable TableIdentity table;
    private boolean isWildcard;

    /**
     * Begins an element.
     *
     * @param depth number of open elements around this one
     */
    void startElement(byte[] bytes, int nameFrom, int nameTo, int depth) throws MalformedMessageException {
        element = MarkupName.of(bytes, nameFrom, nameTo);
        switch (element) {
            case MSG -> {
                if (depth > 0 || type != null) {
                    throw unexpected("more than one msg element");
                }
            }
            case SESSION, RESOURCE, ANSWER, NETWORK, SHUTDOWN -> {
                if (type == null) {
                    throw unexpected("element " + Bytes.quote(bytes, nameFrom, nameTo) + " outside of msg");
                }
                shutdownSeen |= element == SHUTDOWN;
            }
            default -> element = UNKNOWN;
        }
    }

    /** Adds an attribute. The value must be valid UTF-8 whose entities are already replaced. */
    void attribute(byte[] bytes, int nameFrom, int nameTo, byte[] value, int valueFrom, int valueTo)
            throws MalformedMessageException {
        MarkupName attribute = MarkupName.of(bytes, nameFrom, nameTo);
        if (!isAllowed(attribute)) {
            throw unexpected("attribute " + Bytes.quote(bytes, nameFrom, nameTo) + " is not allowed on "
                    + (element == UNKNOWN ? "an unknown element" : element + " of " + type));
        }
        boolean isOfSession =
                attribute == PEERID || attribute == LEASE || attribute == TTL || attribute == MarkupName.DETACHED;
        boolean isOfMessage = type == null || element == (isOfSession ? SESSION : type.element);
        if (isOfMessage) {
            values.put(attribute, new AttributeValue(value, valueFrom, valueTo));
        }
    }

    private boolean isAllowed(MarkupName attribute) {
        return switch (element) {
            case RESOURCE ->
                switch (attribute) {
                    case MODE, WAIT, QUANTITY, CREATE, LIFESPAN -> type != Type.UNLOCK;
                    case ROLLBACK -> type != Type.LOCK_REQUEST;
                    default -> true;
                };
            case NETWORK -> type != Type.DISCOVER_ANSWER || attribute == ADDRESS || attribute == PORT;
            case SHUTDOWN -> type != Type.SHUTDOWN || attribute == IMMEDIATE;
            default -> element != UNKNOWN;
        };
    }

    void endOfAttributes() throws MalformedMessageException {
        if (element != MSG) {
            return;
        }
        AttributeValue level = values.get(LEVEL);
        if (level != null && level.int32() != PROTOCOL_LEVEL) {
            throw new MalformedMessageException(
                    WRONG_LEVEL,
                    "protocol level " + Bytes.quote(level.bytes(), level.from(), level.to()) + " is not "
                            + PROTOCOL_LEVEL);
        }
        int verb = int32(VERB);
        step = int32(STEP);
        type = Type.of(verb, step);
        if (type == null) {
            throw new MalformedMessageException(
                    UNKNOWN_MESSAGE, "unknown message with verb " + verb + " and step " + step);
        }
        String id = text(MarkupName.TABLE);
        table = id == null
                ? null
                : new TableIdentity(
                        id,
                        TableIdentity.Kind.of(text(MarkupName.KIND)),
                        text(MarkupName.SERVICE),
                        int32(MarkupName.UNNAMED) != 0);
        isWildcard = int32(MarkupName.WILDCARD) != 0;
        values.clear();
    }

    FlomMessage build() throws MalformedMessageException {
        return switch (required(type, "msg element")) {
            case LOCK_REQUEST -> lockRequest();
            case LOCK_ANSWER ->
                new LockAnswer(
                        step,
                        // Only the first answer to a request carries the server's machine id.
                        step == LockAnswer.FIRST ? text(PEERID) : null,
                        required(values.get(RC), "rc attribute in its answer element")
                                .int32(),
                        text(ELEMENT),
                        values.containsKey(TOKEN) ? (Long) int64(TOKEN) : null,
                        text(HOLDER),
                        leaseReply(),
                        int32(POSITION),
                        text(WARNING),
                        CompoundAnswer.parse(text(MarkupName.LOCKS), optionalName()));
            case UNLOCK ->
                new FlomMessage.Unlock(
                        name(), int32(ROLLBACK) != 0, requestNumber(), int32(MarkupName.BACKGROUND) != 0);
            case PING -> {
                LeaseReplyAttributes loss = leaseReply();
                yield new FlomMessage.Ping(step, loss, loss == null ? null : optionalName());
            }
            case DISCOVER_REQUEST -> new FlomMessage.DiscoverRequest(table);
            case DISCOVER_ANSWER ->
                new FlomMessage.DiscoverAnswer(required(text(ADDRESS), "network address"), port(), table, isWildcard);
            case SHUTDOWN -> {
                required(shutdownSeen ? Boolean.TRUE : null, "shutdown element");
                yield new FlomMessage.Shutdown(text(PEERID), int32(IMMEDIATE) != 0);
            }
        };
    }

    /** Builds a lock request. Options are ignored unless the resource name starts with {@code +}. */
    private FlomMessage lockRequest() throws MalformedMessageException {
        String name = name();
        boolean hasOptions = values.containsKey(PRIORITY)
                || values.containsKey(GROUP)
                || values.containsKey(ELEMENT)
                || values.containsKey(REASON);
        boolean isExtended = hasOptions && name.startsWith("+");
        String parts = isExtended && name.startsWith("++") ? text(MarkupName.PARTS) : null;
        CompoundAttributes compound = parts == null
                ? null
                : CompoundAttributes.parse(parts, text(MarkupName.BESIDE), int32(MarkupName.DOWNGRADE) != 0);
        return new FlomMessage.LockRequest(
                text(PEERID),
                name.substring(compound != null ? 2 : isExtended ? 1 : 0),
                int32(MODE),
                int32(WAIT) != 0,
                int32(QUANTITY),
                int32(CREATE) != 0,
                int32(LIFESPAN),
                int32(TOKEN) != 0,
                text(PROCESS),
                text(TRACEPARENT),
                leaseRequest(),
                text(TASK),
                isExtended
                        ? new OptionAttributes(
                                exact(PRIORITY), text(GROUP), text(ELEMENT), text(REASON), exact(WAITED), compound)
                        : null,
                text(MarkupName.FROM),
                values.containsKey(MarkupName.PROMISE)
                        ? new PromiseAttributes(
                                exact(MarkupName.PROMISE), text(MarkupName.RESUME), exact(MarkupName.BOOT))
                        : null,
                stop());
    }

    private @Nullable StopAttributes stop() throws MalformedMessageException {
        if (!values.containsKey(MarkupName.STOP)) {
            return null;
        }
        long millis = exact(MarkupName.STOP);
        if (millis < 0) {
            throw new MalformedMessageException(
                    MalformedMessageException.Reason.BAD_NUMBER,
                    "stop is " + quoted(MarkupName.STOP) + "; expected 0 or more milliseconds");
        }
        return new StopAttributes(millis, int32(MarkupName.OUTLIVES) != 0);
    }

    private String quoted(MarkupName name) {
        AttributeValue value = Objects.requireNonNull(values.get(name));
        return Bytes.quote(value.bytes(), value.from(), value.to());
    }

    /** Returns the lease attributes, or null if the request has neither a lease secret nor a request number. */
    private @Nullable LeaseRequestAttributes leaseRequest() {
        String secret = text(LEASE);
        Long ttlMillis = values.containsKey(TTL) ? (Long) exact(TTL) : null;
        long request = requestNumber();
        return secret == null && request == 0
                ? null
                : new LeaseRequestAttributes(
                        secret,
                        ttlMillis,
                        request,
                        exact(LIMIT),
                        exact(HOLD),
                        exact(KEEP),
                        secret != null && exact(MarkupName.DETACHED) == 1,
                        text(MarkupName.ATTACH),
                        text(MarkupName.WATCH));
    }

    private @Nullable LeaseReplyAttributes leaseReply() throws MalformedMessageException {
        String state = text(STATE);
        return state == null
                ? null
                : new LeaseReplyAttributes(
                        state,
                        int64(REQUEST),
                        int64(LEFT),
                        text(REASON),
                        int64(MarkupName.PROMISE),
                        text(MarkupName.RESUME),
                        TableIdentity.Kind.TEMPORARY.word().equals(text(MarkupName.KIND)));
    }

    private String name() throws MalformedMessageException {
        AttributeValue name = required(values.get(NAME), "resource name");
        return Base64Name.decode(name.bytes(), name.from(), name.to());
    }

    private @Nullable String optionalName() throws MalformedMessageException {
        return values.containsKey(NAME) ? name() : null;
    }

    /** Returns the request number. An explicit 0 is invalid, because 0 means that the attribute is missing. */
    private long requestNumber() {
        long number = exact(REQUEST);
        return number == 0 && values.containsKey(REQUEST) ? LeaseRequestAttributes.NO_NUMBER : number;
    }

    private int port() throws MalformedMessageException {
        int port = required(values.get(PORT), "network port").int32();
        if (port < 0 || port > PORT_MAX) {
            throw new MalformedMessageException(BAD_NUMBER, "port " + port + " is not between 0 and " + PORT_MAX);
        }
        return port;
    }

    private int int32(MarkupName name) throws MalformedMessageException {
        AttributeValue value = values.get(name);
        return value == null ? 0 : value.int32();
    }

    private long int64(MarkupName name) throws MalformedMessageException {
        AttributeValue value = values.get(name);
        return value == null ? 0 : value.int64();
    }

    private long exact(MarkupName name) {
        AttributeValue value = values.get(name);
        return value == null ? 0 : value.exact();
    }

    private @Nullable String text(MarkupName name) {
        AttributeValue value = values.get(name);
        return value == null ? null : value.text();
    }

    private static <T> T required(@Nullable T value, String what) throws MalformedMessageException {
        if (value == null) {
            throw new MalformedMessageException(MISSING_CONTENT, "the message has no " + what);
        }
        return value;
    }

    private static MalformedMessageException unexpected(String detail) {
        return new MalformedMessageException(UNEXPECTED_CONTENT, detail);
    }
}
