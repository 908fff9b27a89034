/** Browser tests of the console, against the real service and real clients. */
@NullMarked
package io.flomd.console;

import org.jspecify.annotations.NullMarked;
