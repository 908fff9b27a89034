/**
 * The rules of the FLoM protocol, without sockets or frameworks.
 *
 * <p>Start with {@code Conversation}. It passes the client's messages to the engine through {@code ClientRequests} or
 * {@code LeaseRequests}. The engine's effects come back through an {@code EffectInbox}, and {@code EffectAnswers} turns
 * them into answers.
 */
@NullMarked
package io.flomd.server.protocol;

import org.jspecify.annotations.NullMarked;
