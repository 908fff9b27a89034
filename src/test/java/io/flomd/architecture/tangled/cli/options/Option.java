package io.flomd.architecture.tangled.cli.options;

import io.flomd.architecture.tangled.cli.Command;

/** Forms a cycle with its parent package. */
public record Option(Command command) {}
