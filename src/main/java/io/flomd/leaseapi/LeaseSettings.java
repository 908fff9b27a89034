package io.flomd.leaseapi;

import io.flomd.access.AccessControl;
import io.flomd.engine.LeaseBounds;
import io.flomd.observability.RequestTraces;

/**
 * Settings of the lease API.
 *
 * @param maxPolls maximum number of concurrent long polls
 * @param maxStreams maximum number of open event streams of leases
 */
public record LeaseSettings(
        LeaseBounds bounds, int maxPolls, int maxStreams, AccessControl access, RequestTraces traces) {}
