/** Runs random scripts of requests through the command, the library and HTTP, and compares them with the reference. */
@NullMarked
package io.flomd.requests;

import org.jspecify.annotations.NullMarked;
