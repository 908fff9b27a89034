package io.flomd.architecture.tangled.cli;

import io.flomd.architecture.tangled.cli.options.Option;

/** Forms a cycle with its subpackage. */
public record Command(Option option) {}
