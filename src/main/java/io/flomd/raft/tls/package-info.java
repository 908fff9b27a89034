/** How nodes prove their identity to each other: with certificates or with a shared secret. */
@NullMarked
package io.flomd.raft.tls;

import org.jspecify.annotations.NullMarked;
