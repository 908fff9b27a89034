/**
 * Reads flom.conf, the configuration file format of FLoM, for both the service and the {@code flom} command.
 *
 * <p>Start with {@code FlomConf}, which parses a file and reports errors with their line numbers. {@code FlomConfKey}
 * lists the known keys and how FLoM adjusts their values. Callers decide what the values mean. The package needs only
 * the JDK at run time.
 */
@NullMarked
package io.flomd.flomconf;

import org.jspecify.annotations.NullMarked;
