/**
 * Reads the service's JSON responses for the client library and the {@code flom} command.
 *
 * <p>Start with {@code JsonStream}. It streams through long documents such as lock listings, and reads small values
 * into a {@code JsonObject}. {@code Problem} parses the error responses of the HTTP API. Gson does the parsing, and
 * only this package uses it. The client jar contains a copy of the classes that are needed.
 */
@NullMarked
package io.flomd.json;

import org.jspecify.annotations.NullMarked;
