/** What all parts of the command share: its streams, its environment, signals and exit statuses. */
@NullMarked
package io.flomd.cli.terminal;

import org.jspecify.annotations.NullMarked;
