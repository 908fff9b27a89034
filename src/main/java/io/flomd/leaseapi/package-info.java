/**
 * The HTTP API with which programs acquire locks under a lease ({@code /api/v1/lease}).
 *
 * <p>A client identifies its lease by a secret in a header and numbers its lock requests, so it can safely repeat any
 * request, at any node. {@code LeaseHandlers} opens, renews and closes leases, and {@code LeaseLockHandlers} acquires
 * and releases their locks. An {@code HttpAcquisition} serves one lock request, and {@code LeaseJobHandlers} the calls
 * of scheduled jobs. They all send commands to the engine through a {@code LeaseCall}. If a request has to wait,
 * {@code LeaseLongPoll} defers the response. {@code LeaseResponses} converts the engine's replies to HTTP responses.
 * All handlers run on the event loop of the client's connection and must not block.
 *
 * <p>Start with {@link io.flomd.leaseapi.LeaseApi} and {@code LeaseLockHandlers}.
 */
@NullMarked
package io.flomd.leaseapi;

import org.jspecify.annotations.NullMarked;
