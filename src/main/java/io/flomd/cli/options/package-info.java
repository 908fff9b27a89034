/** Reads, validates and explains the options and configuration files of the command. */
@NullMarked
package io.flomd.cli.options;

import org.jspecify.annotations.NullMarked;
