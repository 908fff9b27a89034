package io.flomd.raft;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;

/** The gRPC methods that nodes call on each other. They share the port and the TLS settings of Ratis. */
final class NodeMessages {
    /**
     * The name of the gRPC service. Releases before 0.3 use a different name, so nodes of those releases and current
     * nodes cannot call each other.
     */
    static final String SERVICE = "flomd.Members";

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new Bytes();

    /**
     * Streams messages to the leader's state machine, in order. The leader acknowledges each with an empty response.
     */
    static final MethodDescriptor<byte[], byte[]> FORWARD = method("Tell", MethodType.BIDI_STREAMING);
    /** Exchanges {@link NodeHandshake}s. */
    static final MethodDescriptor<byte[], byte[]> HANDSHAKE = method("Meet", MethodType.UNARY);
    /** Makes a node with an empty disk join the leader's cluster. */
    static final MethodDescriptor<byte[], byte[]> JOIN = method("Join", MethodType.UNARY);
    /** Asks the leader to change the members. The response is the reason for a refusal, or empty on success. */
    static final MethodDescriptor<byte[], byte[]> CHANGE = method("Change", MethodType.UNARY);

    /**
     * Asks a node to drain its clients before its removal. The response says what the node is still waiting for, or is
     * empty when it has finished.
     */
    static final MethodDescriptor<byte[], byte[]> DRAIN = method("Leave", MethodType.UNARY);
    /**
     * Asks who removed the member with a given id, and why. The response is empty if the member has not been removed.
     */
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
