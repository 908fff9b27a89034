package io.flomd.web;

import java.util.Locale;
import org.springframework.http.HttpStatus;

/** The machine-readable types of API errors, each with its HTTP status. */
public enum ProblemType {
    BAD_PARAMETER(HttpStatus.BAD_REQUEST, "A parameter is missing, unknown or invalid"),
    NO_TOKEN(HttpStatus.UNAUTHORIZED, "A token is required"),
    WRONG_TOKEN(HttpStatus.UNAUTHORIZED, "The token is unknown or not currently valid"),
    ROLE(HttpStatus.FORBIDDEN, "The token does not have the required role"),
    CROSS_SITE(HttpStatus.FORBIDDEN, "The request came from a page on another site"),
    DENIED(HttpStatus.FORBIDDEN, "The access rules deny the request"),
    NO_CHANGES(HttpStatus.FORBIDDEN, "Changes are disabled because the server has no operator token"),
    NO_SUCH_ROUTE(HttpStatus.NOT_FOUND, "The endpoint does not exist"),
    NO_SUCH_RESOURCE(HttpStatus.NOT_FOUND, "The resource does not exist and has not existed in the last hour"),
    NO_SUCH_LOCK(HttpStatus.NOT_FOUND, "No client holds the lock"),
    NO_SUCH_SESSION(HttpStatus.NOT_FOUND, "The session is not open, or has no locks"),
    NO_SUCH_JOB(HttpStatus.NOT_FOUND, "The server has no record of the job"),
    NO_SUCH_PAUSE(HttpStatus.NOT_FOUND, "The job or path has no pause of its own"),
    NO_CLUSTER(HttpStatus.NOT_FOUND, "The server is not part of a cluster"),
    NO_SUCH_LEASE(HttpStatus.NOT_FOUND, "There is no lease with this secret"),
    METHOD(HttpStatus.METHOD_NOT_ALLOWED, "The endpoint does not support the method"),
    NOT_CHANGED(HttpStatus.CONFLICT, "The cluster refused the change"),
    BUSY(HttpStatus.CONFLICT, "The lock was not granted; a new request needs a new number"),
    JOB_RUNNING(HttpStatus.CONFLICT, "The job is running"),
    JOB_REFUSED(HttpStatus.CONFLICT, "The server cannot decide or record this run of the job"),
    OTHER_REQUEST(HttpStatus.CONFLICT, "This request number was used for another lock"),
    LEASE_OVER(HttpStatus.GONE, "The lease has ended, and its locks are lost; a new lease needs a new secret"),
    REQUEST_OVER(
            HttpStatus.GONE,
            "The lock with this request number was released or lost; a new request needs a new number"),
    AT_LIMIT(HttpStatus.TOO_MANY_REQUESTS, "The lock table is at a limit; the lock itself may be free"),
    TOO_MANY_LEASES(HttpStatus.TOO_MANY_REQUESTS, "Too many leases are open, in total or from this address"),
    TOO_MANY_WRONG_TOKENS(HttpStatus.TOO_MANY_REQUESTS, "Too many wrong tokens came from this address"),
    FAULT(HttpStatus.INTERNAL_SERVER_ERROR, "An internal error occurred; see the server's log"),
    NO_IDENTITY_PROVIDER(HttpStatus.SERVICE_UNAVAILABLE, "The identity provider cannot currently verify the token"),
    TOO_MANY_STREAMS(HttpStatus.SERVICE_UNAVAILABLE, "Too many event streams are open"),
    TOO_MANY_POLLS(HttpStatus.SERVICE_UNAVAILABLE, "Too many clients are waiting for a response"),
    NOT_READY(HttpStatus.SERVICE_UNAVAILABLE, "The server is not currently accepting clients"),
    NOT_CONFIRMED(HttpStatus.GATEWAY_TIMEOUT, "The change was not confirmed in time, but may have been made");

    private final HttpStatus status;
    private final String meaning;

    ProblemType(HttpStatus status, String meaning) {
        this.status = status;
        this.meaning = meaning;
    }

    public HttpStatus status() {
        return status;
    }

    public String meaning() {
        return meaning;
    }

    /** Returns the last part of the URN, such as {@code bad-parameter}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String uri() {
        return "urn:flomd:problem:" + word();
    }
}
