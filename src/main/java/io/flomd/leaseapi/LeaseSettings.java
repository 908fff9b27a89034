package io.flomd.leaseapi;

import io.flomd.access.AccessControl;
import io.flomd.engine.LeaseBounds;
import io.flomd.observability.RequestTraces;

/**
 * Settings of the lease API.
 *
 * @param maxPolls maximum number of concurrent long polls and lease event streams
 */
public record LeaseSettings(LeaseBounds bounds, int maxPolls, AccessControl access, RequestTraces traces) {}
