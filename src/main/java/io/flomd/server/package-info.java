/**
 * The server side of the FLoM protocol, over TCP, TLS and a Unix domain socket. Each connection is one session.
 *
 * <p>{@link io.flomd.server.FlomServer} owns the listeners, and {@code AdmissionHandler} accepts or rejects each new
 * connection. An accepted connection has two halves: {@code FlomConnection} deals with the socket, and a
 * {@code Conversation} of the package {@code protocol} handles its messages. {@link io.flomd.server.Drain} implements
 * graceful shutdown.
 */
@NullMarked
package io.flomd.server;

import org.jspecify.annotations.NullMarked;
