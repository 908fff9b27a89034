/**
 * The server side of the FLoM protocol, over TCP, TLS and a Unix domain socket. Each connection is one session.
 *
 * <p>{@link io.flomd.server.FlomServer} owns the listeners, and {@code AdmissionHandler} accepts or rejects each new
 * connection. An accepted connection has two halves: {@code FlomConnection} deals with the socket, and
 * {@code Conversation} implements the protocol without depending on Netty. A conversation passes the client's messages
 * to the engine through {@code ClientRequests} or {@code LeaseRequests}. The engine's effects come back through an
 * {@code EffectInbox}, and {@code EffectAnswers} turns them into answers. {@link io.flomd.server.Drain} implements
 * graceful shutdown.
 *
 * <p>Start with {@code Conversation}.
 */
@NullMarked
package io.flomd.server;

import org.jspecify.annotations.NullMarked;
