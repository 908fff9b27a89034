package io.flomd.admin.api;

import io.flomd.table.model.SessionInfo;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiRequest;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Selects clients that meet all given conditions. */
final class ClientFilter {
    private record Condition(ApiParameter<String> parameter, BiPredicate<SessionInfo, String> isFulfilled) {}

    private static final List<Condition> CONDITIONS = List.of(
            condition(
                    "address",
                    "address begins with this text",
                    (client, text) -> client.peerAddress().startsWith(text)),
            new Condition(
                    ApiParameter.text("principal", "Only clients with this name in their certificate"),
                    (client, text) -> text.equals(client.principal())),
            condition("process", "process begins with this text", SessionInfo::hasProcess),
            condition("user", ClientProgram::user),
            condition("host", ClientProgram::host),
            condition("command", ClientProgram::command));
    static final ApiParameter<?>[] PARAMETERS =
            CONDITIONS.stream().map(Condition::parameter).toArray(ApiParameter<?>[]::new);

    private ClientFilter() {}

    private static Condition condition(String name, String what, BiPredicate<SessionInfo, String> isFulfilled) {
        return new Condition(ApiParameter.text(name, "Only clients whose " + what), isFulfilled);
    }

    /**
     * Returns a condition that matches clients by one part of their process description, such as the user or host. That
     * part must begin with the search text. If the search text ends with a space, the part must match exactly.
     */
    private static Condition condition(String name, Function<ClientProgram, @Nullable String> part) {
        return condition(
                name, name + " begins with this text; add a trailing space for an exact match", (client, text) -> {
                    ClientProgram program = ClientProgram.of(client.process());
                    String value = program == null ? null : part.apply(program);
                    return value != null && (value + " ").startsWith(text);
                });
    }

    /** Returns a filter for the conditions in the request, or null if the request has none. */
    static @Nullable Predicate<SessionInfo> of(ApiRequest request) {
        Predicate<SessionInfo> wanted = null;
        for (Condition condition : CONDITIONS) {
            String text = request.find(condition.parameter).orElse(null);
            if (text != null) {
                Predicate<SessionInfo> next = client -> condition.isFulfilled.test(client, text);
                wanted = wanted == null ? next : wanted.and(next);
            }
        }
        return wanted;
    }
}
