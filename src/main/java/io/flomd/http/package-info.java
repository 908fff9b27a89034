/**
 * A minimal HTTP client, with which the client library and the {@code flom} command call the service's HTTP API.
 *
 * <p>Its only class, {@code HttpCall}, wraps the JDK's {@code HttpURLConnection}. It never follows redirects, and it
 * separates connecting from sending, so that callers can fail over without repeating a request.
 */
@NullMarked
package io.flomd.http;

import org.jspecify.annotations.NullMarked;
