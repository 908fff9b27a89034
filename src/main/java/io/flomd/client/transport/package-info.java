/**
 * The sockets of the client, and the threads and timers that serve them. The module does not export this package, and
 * applications should not use it.
 */
@NullMarked
package io.flomd.client.transport;

import org.jspecify.annotations.NullMarked;
