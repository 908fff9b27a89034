package io.flomd.table.model;

import io.flomd.resource.ResourceName;

/** An attempt that has just received an outcome, with the name of its job. */
public record EndedRun(ResourceName job, JobRun run) {}
