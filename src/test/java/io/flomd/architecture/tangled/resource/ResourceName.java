package io.flomd.architecture.tangled.resource;

/** A value type that every package may use. */
public final class ResourceName {}
