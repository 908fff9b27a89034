package io.flomd.admin;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.ViewQuery;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** The actuator endpoint {@code locks}, which returns the same JSON as {@link LockRoutes}. */
@Endpoint(id = "locks")
public record LocksEndpoint(LockEngine engine, EngineClock clock) {
    /** Maximum length of a response, in characters. The whole response is built in memory. */
    static final int MAX_LENGTH = 4_000_000;

    /** Returns all locks, or status 400 if the answer is too long. */
    @ReadOperation(produces = "application/json")
    public WebEndpointResponse<String> all(@Nullable String prefix) {
        return listing(ViewQuery.ofPrefix(prefix == null ? "" : prefix, LockRoutes.PAGE));
    }

    @ReadOperation(produces = "application/json")
    public WebEndpointResponse<String> one(@Selector String name) {
        ResourceName resource = ResourceName.ofBytes(name.getBytes(StandardCharsets.UTF_8));
        return resource == null
                ? new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND)
                : listing(ViewQuery.ofRequestedName(resource, LockRoutes.PAGE));
    }

    private WebEndpointResponse<String> listing(ViewQuery query) {
        StringBuilder text = new StringBuilder();
        for (Iterator<String> parts = ListingFormat.JSON.listing(new LockPages(engine, clock, query));
                parts.hasNext(); ) {
            text.append(parts.next());
            if (text.length() > MAX_LENGTH) {
                return new WebEndpointResponse<>(
                        "{\"error\":\"more than " + MAX_LENGTH + " characters: specify a prefix, or use GET /locks\"}",
                        WebEndpointResponse.STATUS_BAD_REQUEST);
            }
        }
        return new WebEndpointResponse<>(text.toString());
    }
}
