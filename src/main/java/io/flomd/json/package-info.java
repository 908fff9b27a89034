/**
 * A small JSON reader for the client library and the {@code flom} command, which must not have dependencies.
 *
 * <p>Start with {@code JsonReader}. It streams through long documents such as lock listings, and reads small values
 * into a {@code JsonObject}. {@code Problem} parses the error responses of the HTTP API.
 */
@NullMarked
package io.flomd.json;

import org.jspecify.annotations.NullMarked;
