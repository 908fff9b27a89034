package io.flomd.architecture.tangled.stray;

/** Violation: the architecture rules do not list this package. */
public final class Stray {}
