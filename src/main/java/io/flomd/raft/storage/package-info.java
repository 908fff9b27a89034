/** The files of the log and its snapshots, and their repair after a crash. */
@NullMarked
package io.flomd.raft.storage;

import org.jspecify.annotations.NullMarked;
