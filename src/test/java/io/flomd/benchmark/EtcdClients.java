package io.flomd.benchmark;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet.Field;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Asynchronous etcd clients, each of which repeatedly acquires and releases its own lock. */
final class EtcdClients implements AutoCloseable {
    /**
     * How a lock is acquired: through etcd's lock service, or with a transaction that creates a key, which is the
     * cheapest method available to a client.
     */
    enum Way {
        LOCK_SERVICE,
        TRANSACTION
    }

    /**
     * Encodes messages as numbered protobuf fields. So few messages are needed that generating classes from etcd's
     * definitions is not worthwhile.
     */
    private static final MethodDescriptor.Marshaller<UnknownFieldSet> FIELDS = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(UnknownFieldSet message) {
            return message.toByteString().newInput();
        }

        @Override
        public UnknownFieldSet parse(InputStream bytes) {
            try {
                return UnknownFieldSet.parseFrom(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private static final int CHANNELS = 8;
    private static final int LEASE_SECONDS = 600;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final long lease;

    EtcdClients(int port) {
        for (int i = 0; i < CHANNELS; i++) {
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .directExecutor()
                    .build());
        }
        UnknownFieldSet granted = ClientCalls.blockingUnaryCall(
                channels.get(0),
                method("etcdserverpb.Lease", "LeaseGrant"),
                CallOptions.DEFAULT,
                number(1, LEASE_SECONDS));
        lease = granted.getField(2).getVarintList().get(0);
    }

    /**
     * The result of a run.
     *
     * @param perSecond locks acquired and released per second
     * @param medianMicros median time from request to grant
     */
    record Figures(double perSecond, double medianMicros) {}

    /** Runs the given number of clients for the given time. */
    Figures run(int clients, Way way, double seconds) throws InterruptedException {
        ConcurrentLinkedQueue<Long> times = new ConcurrentLinkedQueue<>();
        CountDownLatch running = new CountDownLatch(clients);
        long begun = System.nanoTime();
        long end = begun + (long) (seconds * 1e9);
        for (int i = 0; i < clients; i++) {
            new Client(channels.get(i % CHANNELS), "client-" + i, way, end, times, running).lock();
        }
        running.await();
        List<Long> sorted = times.stream().sorted().toList();
        return new Figures(sorted.size() / ((System.nanoTime() - begun) / 1e9), sorted.get(sorted.size() / 2) / 1e3);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method(String service, String name) {
        return MethodDescriptor.<UnknownFieldSet, UnknownFieldSet>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
                .setRequestMarshaller(FIELDS)
                .setResponseMarshaller(FIELDS)
                .build();
    }

    private static UnknownFieldSet number(int field, long value) {
        return UnknownFieldSet.newBuilder()
                .addField(field, Field.newBuilder().addVarint(value).build())
                .build();
    }

    private static UnknownFieldSet bytes(int field, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .addField(field, Field.newBuilder().addLengthDelimited(value).build())
                .build();
    }

    private static UnknownFieldSet all(UnknownFieldSet... parts) {
        UnknownFieldSet.Builder all = UnknownFieldSet.newBuilder();
        for (UnknownFieldSet part : parts) {
            all.mergeFrom(part);
        }
        return all.build();
    }

    private final class Client {
        private final ManagedChannel channel;
        private final ByteString name;
        private final Way way;
        private final long end;
        private final ConcurrentLinkedQueue<Long> times;
        private final CountDownLatch running;

        Client(
                ManagedChannel channel,
                String name,
                Way way,
                long end,
                ConcurrentLinkedQueue<Long> times,
                CountDownLatch running) {
            this.channel = channel;
            this.name = ByteString.copyFromUtf8(name);
            this.way = way;
            this.end = end;
            this.times = times;
            this.running = running;
        }

        void lock() {
            long asked = System.nanoTime();
            if (asked >= end) {
                running.countDown();
                return;
            }
            Consumer<ByteString> unlock = key -> {
                times.add(System.nanoTime() - asked);
                unlock(key);
            };
            if (way == Way.LOCK_SERVICE) {
                call(
                        "v3lockpb.Lock",
                        "Lock",
                        all(bytes(1, name), number(2, lease)),
                        answer -> unlock.accept(
                                answer.getField(2).getLengthDelimitedList().get(0)));
            } else {
                // If the key does not exist, create it and attach it to the lease.
                UnknownFieldSet compare = all(number(2, 1), bytes(3, name), number(5, 0));
                UnknownFieldSet put =
                        bytes(2, all(bytes(1, name), number(3, lease)).toByteString());
                call(
                        "etcdserverpb.KV",
                        "Txn",
                        all(bytes(1, compare.toByteString()), bytes(2, put.toByteString())),
                        answer -> {
                            if (!answer.getField(2).getVarintList().equals(List.of(1L))) {
                                throw new IllegalStateException("the lock was not free: " + answer);
                            }
                            unlock.accept(name);
                        });
            }
        }

        private void unlock(ByteString key) {
            if (way == Way.LOCK_SERVICE) {
                call("v3lockpb.Lock", "Unlock", bytes(1, key), answer -> lock());
            } else {
                call("etcdserverpb.KV", "DeleteRange", bytes(1, key), answer -> lock());
            }
        }

        private void call(String service, String method, UnknownFieldSet request, Consumer<UnknownFieldSet> then) {
            ClientCalls.asyncUnaryCall(
                    channel.newCall(method(service, method), CallOptions.DEFAULT), request, new StreamObserver<>() {
                        @Override
                        public void onNext(UnknownFieldSet answer) {
                            then.accept(answer);
                        }

                        @Override
                        public void onError(Throwable failure) {
                            failure.printStackTrace();
                            running.countDown();
                        }

                        @Override
                        public void onCompleted() {
                            // The only response has already been handled in onNext.
                        }
                    });
        }
    }
}
