/**
 * The HTTP interfaces with which operators inspect and manage locks.
 *
 * <p>This package has the plain listings behind {@code GET /locks} and {@code flom --show}.
 * {@link io.flomd.admin.LockRoutes} reads the lock table page by page, and {@code JsonListing} or {@code TextListing}
 * streams each page to the client. The subpackage {@code api} has the operator API that the console uses.
 *
 * <p>Start with {@code LockRoutes}, or with {@link io.flomd.admin.api.LockApi} for the API.
 */
@NullMarked
package io.flomd.admin;

import org.jspecify.annotations.NullMarked;
