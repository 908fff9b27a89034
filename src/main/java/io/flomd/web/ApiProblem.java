package io.flomd.web;

import io.flomd.web.credential.Caller;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import reactor.core.publisher.Mono;

/**
 * An error response in the format of RFC 9457. It says what is wrong, which value was received, and which values are
 * allowed.
 */
public final class ApiProblem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final HttpStatus status;
    private final Body body;

    /**
     * The JSON body of the problem. {@code type} is a URN. If a problem type can have several causes, {@code reason} is
     * a machine-readable name for the cause.
     */
    public record Body(
            String type,
            String title,
            int status,
            @Nullable String detail,
            @Nullable String parameter,
            @Nullable String value,
            @Nullable String allowed,
            @Nullable String reason,
            @Nullable Blocker holder,
            @Nullable String successor)
            implements Serializable {}

    /**
     * A client whose lock blocks a request.
     *
     * @param resource the requested name that is not free
     * @param client the client as it describes itself, or its address
     * @param reason what the lock is for; absent if the client gave no reason
     */
    public record Blocker(
            String resource, String client, @Nullable String reason) implements Serializable {}

    private ApiProblem(HttpStatus status, Body body) {
        super(body.detail(), null, false, false);
        this.status = status;
        this.body = body;
    }

    private ApiProblem(
            ProblemType type,
            String detail,
            @Nullable String parameter,
            @Nullable String value,
            @Nullable String allowed,
            @Nullable String reason) {
        super(detail, null, false, false);
        this.status = type.status();
        this.body = new Body(
                type.uri(),
                status.getReasonPhrase(),
                status.value(),
                detail,
                parameter,
                value,
                allowed,
                reason,
                null,
                null);
    }

    /**
     * Returns a copy of this problem that names the other client involved: either the holder that blocks the request,
     * or the client whose request has replaced it.
     *
     * @param successor client whose request has replaced the refused one, or null
     */
    public ApiProblem naming(@Nullable Blocker holder, @Nullable String successor) {
        return new ApiProblem(
                status,
                new Body(
                        body.type,
                        body.title,
                        body.status,
                        body.detail,
                        body.parameter,
                        body.value,
                        body.allowed,
                        body.reason,
                        holder,
                        successor));
    }

    public static ApiProblem of(ProblemType type, String detail) {
        return new ApiProblem(type, detail, null, null, null, null);
    }

    /** Returns a problem with a machine-readable reason, for types that have several causes. */
    public static ApiProblem because(ProblemType type, String reason, String detail) {
        return new ApiProblem(type, detail, null, null, null, reason);
    }

    /** Explains how programs and console users provide a token with the given role. */
    public static String tokenHint(String role) {
        return "send the " + role + " token (flom.admin." + role
                + "-token or its file) as 'Authorization: Bearer TOKEN',"
                + " or, to use the console, run flom --console on the server's host or in its container";
    }

    /** Returns the problem for a caller that lacks a role: 403 if the caller is authenticated, and 401 otherwise. */
    public static ApiProblem needs(String role, Caller caller) {
        String proxy = caller.signOfProxy() == null
                ? ""
                : ". The request seems to come from a proxy, because " + caller.signOfProxy()
                        + "; a local program needs no token if it uses HTTP/1.1 and the host name localhost";
        return caller.isKnown()
                ? of(ProblemType.ROLE, "this request requires the " + role + " role")
                : of(
                        ProblemType.NO_TOKEN,
                        "this request requires a token with the " + role + " role: " + tokenHint(role) + proxy);
    }

    /**
     * Returns the problem for an unknown, invalid or missing parameter. The value is null if the parameter is missing.
     */
    public static ApiProblem parameter(String name, @Nullable String value, String allowed) {
        String detail =
                name + (value == null ? " is missing" : " = " + value + " is invalid") + "; expected " + allowed;
        return new ApiProblem(ProblemType.BAD_PARAMETER, detail, name, value, allowed, null);
    }

    /** Returns a problem with the value of a parameter, for example an id that does not exist. */
    public static ApiProblem of(ProblemType type, String parameter, String value, String detail) {
        return new ApiProblem(type, detail, parameter, value, null, null);
    }

    public HttpStatus status() {
        return status;
    }

    public Body body() {
        return body;
    }

    public Mono<Void> answer(ServerHttpResponse response) {
        byte[] text = ApiJson.write(body).getBytes(StandardCharsets.UTF_8);
        response.setStatusCode(status);
        HttpHeaders headers = response.getHeaders();
        headers.setContentType(MediaType.APPLICATION_PROBLEM_JSON);
        headers.setContentLength(text.length);
        headers.setCacheControl(CacheControl.noStore());
        switch (status) {
            case UNAUTHORIZED -> headers.set(HttpHeaders.WWW_AUTHENTICATE, "Bearer realm=\"flomd\"");
            case TOO_MANY_REQUESTS -> headers.set(HttpHeaders.RETRY_AFTER, "60");
            case SERVICE_UNAVAILABLE -> headers.set(HttpHeaders.RETRY_AFTER, "1");
            default -> {
                // Other responses need no extra header.
            }
        }
        if (status == HttpStatus.SERVICE_UNAVAILABLE || status == HttpStatus.GATEWAY_TIMEOUT) {
            // Behind a TCP proxy, a retry on the same connection would reach this node again.
            headers.setConnection("close");
        }
        return response.writeWith(
                Mono.fromSupplier(() -> response.bufferFactory().wrap(text)));
    }
}
