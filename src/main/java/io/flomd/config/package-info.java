/**
 * Reads and validates the server's settings, and assembles the server from them as Spring beans.
 *
 * <p>To see how the server is wired, start with {@code FlomConfiguration}. The settings are in the package
 * {@code settings}.
 */
@NullMarked
package io.flomd.config;

import org.jspecify.annotations.NullMarked;
