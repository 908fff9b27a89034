/** What a TCP connection reveals about its client, for both the lock port and HTTP. */
@NullMarked
package io.flomd.socket;

import org.jspecify.annotations.NullMarked;
