package io.flomd.client.connection;

import io.flomd.client.LockLoss.Kind;
import io.flomd.client.transport.Transport;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import io.flomd.wire.ReturnCode;
import io.flomd.wire.TokenLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The read loop of a {@link Connection}: decodes the server's messages until the connection closes. */
final class AnswerReader {
    /** Size limit of an answer. The original FLoM client has the same limit. */
    private static final int MAX_ANSWER_BYTES = 1023;

    /** Size limit of an answer once a compound request was sent, because its grant describes every lock. */
    private static final int MAX_COMPOUND_ANSWER_BYTES = 16_384;

    private static final int READ_BUFFER_BYTES = 1024;
    /** First byte of a TLS alert; no message of the protocol begins with it. */
    private static final byte TLS_ALERT = 21;

    private AnswerReader() {}

    /** Delivers each message to the connection until the stream ends or fails, and returns the reason. */
    static ConnectionEnd readAll(Transport transport, Connection connection) {
        MessageReader reader = new MessageReader(MAX_ANSWER_BYTES);
        byte[] buffer = new byte[READ_BUFFER_BYTES];
        String server = "server " + transport.server();
        ReturnCode readFailure = transport.peer() == null ? ReturnCode.RECV_ERROR : ReturnCode.SSL_READ_ERROR;
        try {
            int length = transport.read(buffer);
            if (length > 0
                    && transport.peer() != null
                    && new String(buffer, 0, length, StandardCharsets.ISO_8859_1).startsWith(TokenLines.DENIED)) {
                return new ConnectionEnd(
                        Kind.PROTOCOL_ERROR,
                        readFailure,
                        server + " requires a token, or a certificate that it trusts");
            }
            boolean isTls = length > 0 && buffer[0] == TLS_ALERT;
            while (length >= 0 && !isTls) {
                reader.raiseLimit(connection.hasSentCompound() ? MAX_COMPOUND_ANSWER_BYTES : MAX_ANSWER_BYTES);
                reader.feed(buffer, 0, length);
                for (FlomMessage message = reader.next(); message != null; message = reader.next()) {
                    connection.deliver(message);
                }
                length = transport.read(buffer);
            }
            return isTls
                    // If the server speaks TLS and this client does not, use the return code that the original FLoM
                    // client reports in that case.
                    ? new ConnectionEnd(
                            Kind.PROTOCOL_ERROR,
                            ReturnCode.RECV_ERROR,
                            server + " uses TLS, but this client is not configured for TLS")
                    : new ConnectionEnd(Kind.CLOSED_BY_SERVER, readFailure, server + " closed the connection");
        } catch (ConnectionEndedException e) {
            return e.end();
        } catch (MalformedMessageException e) {
            return new ConnectionEnd(
                    Kind.PROTOCOL_ERROR, codeOf(e.reason()), server + " sent an invalid message: " + e.getMessage());
        } catch (IOException e) {
            // With TLS 1.3, a client learns only at its first read that its certificate was rejected.
            boolean isRejected = transport.peer() != null && !connection.hasAnswered() && !TlsHandshake.isDisconnect(e);
            return new ConnectionEnd(
                    isRejected ? Kind.PROTOCOL_ERROR : Kind.CONNECTION_BROKEN,
                    readFailure,
                    "connection to " + server + " broke: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            // Even an unexpected failure must be reported, so that the holders learn that their locks are lost.
            return new ConnectionEnd(
                    Kind.CONNECTION_BROKEN, ReturnCode.INTERNAL_ERROR, "reading from " + server + " failed: " + e);
        }
    }

    private static ReturnCode codeOf(MalformedMessageException.Reason reason) {
        return switch (reason) {
            case TOO_LONG -> ReturnCode.BUFFER_OVERFLOW;
            case WRONG_LEVEL -> ReturnCode.PROTOCOL_LEVEL_MISMATCH;
            case UNKNOWN_MESSAGE -> ReturnCode.PROTOCOL_ERROR;
            default -> ReturnCode.MSG_DESERIALIZE_ERROR;
        };
    }
}
