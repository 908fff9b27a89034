/**
 * The operator API below {@code /api/v1}, which the console and the {@code flom} command use.
 *
 * <p>{@link io.flomd.admin.api.LockApi} assembles the routes. Each {@code Handlers} class declares the routes for one
 * topic, and {@code ModelWriter} converts views of the lock table to the response records in {@code ApiModel}. Handlers
 * run on one throttled worker thread and read the table in small pages, so that they do not delay lock clients. Lists
 * of resources and sessions come from an {@code OverviewCache}, and {@code AuditLog} records every change.
 *
 * <p>Start with {@code LockApi} and {@code ResourceHandlers}.
 */
@NullMarked
package io.flomd.admin.api;

import org.jspecify.annotations.NullMarked;
