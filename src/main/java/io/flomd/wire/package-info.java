/**
 * Encodes and decodes the messages of the FLoM protocol, level 3. It uses no sockets and no framework, so the server
 * and the client share it.
 *
 * <p>Start with {@link io.flomd.wire.FlomMessage}, which has a record for each message.
 * {@link io.flomd.wire.MessageWriter} produces the same bytes as the original FLoM. {@link io.flomd.wire.MessageReader}
 * splits a byte stream into messages. It first tries {@code FastRequestParser}, which recognizes requests in their
 * usual form, and falls back to {@code MarkupParser} and {@code MessageBuilder} for everything else.
 *
 * <p>Only {@link io.flomd.wire.ReturnCode} is meant for applications.
 */
@NullMarked
package io.flomd.wire;

import org.jspecify.annotations.NullMarked;
