/**
 * Infrastructure that all HTTP routes share: route definitions, error responses, connection limits and filters.
 *
 * <p>An {@link io.flomd.web.ApiRoute} declares a route's parameters, required role, possible errors and handler.
 * {@link io.flomd.web.ApiRoutes} dispatches requests to the handlers, and {@link io.flomd.web.OpenApi} generates the
 * API description from the same declarations. A handler reports an error by throwing an
 * {@link io.flomd.web.ApiProblem}. Before a request reaches its route, {@link io.flomd.web.BrowserSecurityFilter}
 * rejects cross-site requests and the filters in {@code credential} authenticate the caller.
 *
 * <p>Start with {@code ApiRoute}. The routes themselves are in the packages {@code admin} and {@code leaseapi}.
 */
@NullMarked
package io.flomd.web;

import org.jspecify.annotations.NullMarked;
