/**
 * The {@code flom} command, which acquires a lock, runs a command and releases the lock.
 *
 * <p>Start with {@code FlomCommand}. A run has three stages:
 *
 * <ol>
 *   <li>{@code CommandLine} parses the arguments against the declarations in {@code Options}, and
 *       {@code SettingsReader} merges them with the configuration files.
 *   <li>{@code LockRequester} acquires the lock through the client library, and starts a local server if necessary.
 *   <li>{@code LockedCommandRunner} runs the command, and terminates its processes if the lock is lost.
 * </ol>
 *
 * <p>Users normally start the shell script {@code flom}, which starts this JVM and later executes the command;
 * {@code Launcher} describes their protocol. Options, messages and exit statuses are compatible with the original FLoM
 * command.
 *
 * <p>Startup time matters, because a JVM starts for every lock. Code on the path of a plain run therefore avoids
 * lambdas, streams and regular expressions, whose first use costs several milliseconds.
 */
@NullMarked
package io.flomd.cli;

import org.jspecify.annotations.NullMarked;
