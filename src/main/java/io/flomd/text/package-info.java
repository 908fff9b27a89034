/**
 * Small utilities for text that comes from users or clients: escaping, truncation, decoding of files, durations and
 * trace headers.
 *
 * <p>The classes are independent of each other. They are deterministic and need no framework, so the lock table and the
 * client library can both use them. Pass untrusted text through {@link io.flomd.text.EscapedText} before you log or
 * print it.
 *
 * <p><b>Internal:</b> applications should not use this package.
 */
@NullMarked
package io.flomd.text;

import org.jspecify.annotations.NullMarked;
