package io.flomd.raft;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;

/** gRPC methods between nodes, on the port and with the security of Ratis. */
final class NodeMessages {
    /** Releases without table levels use another name, so that neither side answers the other. */
    static final String SERVICE = "flomd.Members";

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new Bytes();

    /** Sends messages to the leader's state machine, in order. Each is confirmed by an empty answer. */
    static final MethodDescriptor<byte[], byte[]> FORWARD = method("Tell", MethodType.BIDI_STREAMING);
    /** Exchanges {@link NodeHandshake}s. */
    static final MethodDescriptor<byte[], byte[]> HANDSHAKE = method("Meet", MethodType.UNARY);
    /** Makes a node with an empty disk join the leader's cluster. */
    static final MethodDescriptor<byte[], byte[]> JOIN = method("Join", MethodType.UNARY);
    /** Asks the leader to change the members. Returns the reason for a refusal, or an empty text. */
    static final MethodDescriptor<byte[], byte[]> CHANGE = method("Change", MethodType.UNARY);

    /** Asks a node to drain its clients before its removal. Returns what it waits for, or an empty text. */
    static final MethodDescriptor<byte[], byte[]> DRAIN = method("Leave", MethodType.UNARY);
    /** Asks who removed the member with an id, and why. Returns an empty text if it was not removed. */
    static final MethodDescriptor<byte[], byte[]> REMOVAL = method("Removal", MethodType.UNARY);

    /** Asks for the time of a node, in microseconds since the epoch. */
    static final MethodDescriptor<byte[], byte[]> CLOCK = method("Clock", MethodType.UNARY);

    private NodeMessages() {}

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
                .setType(type)
                .build();
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
