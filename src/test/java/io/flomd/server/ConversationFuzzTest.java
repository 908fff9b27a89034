package io.flomd.server;

import io.flomd.engine.EngineClock;
import io.flomd.engine.NoTimer;
import io.flomd.engine.StandaloneEngine;
import io.flomd.fuzz.FuzzHarness;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.Transcript;
import io.flomd.wire.MalformedMessageException;
import io.flomd.wire.MessageReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * Sends arbitrary input to the server. The client must receive only well-formed messages, or one alert if it begins a
 * TLS handshake. After it disconnects, the server must retain nothing except leases.
 */
class ConversationFuzzTest extends FuzzHarness {
    private static final int CLIENT_LIMIT_BYTES = 1_023;
    private static final String LEASE = "0123456789-abcdefghijk";
    private static final byte[] TLS_HANDSHAKE = {0x16, 0x03};
    private static final byte[] TLS_ALERT = {21, 3, 3, 0, 2, 2, 70};

    @Override
    protected void check(byte[] input) throws Exception {
        List<Throwable> broken = new ArrayList<>();
        StandaloneEngine engine = new StandaloneEngine(
                new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 2), TableZone.UTC, 1),
                EngineClock.WALL,
                new NoTimer(),
                0,
                (command, effects) -> {},
                (where, cause) -> broken.add(cause));
        Played transport = new Played();
        PlayedConnection client = Objects.requireNonNull(
                PlayedConnection.accept(engine, new SessionInfo("tcp", "client:1", null, 0), 64, transport));
        client.onBytes(input);
        transport.run();
        client.onConnectionClosed();
        transport.run();
        if (Arrays.equals(Arrays.copyOf(input, TLS_HANDSHAKE.length), TLS_HANDSHAKE)) {
            requireEqual(transport.sent.toArray(), new byte[][] {TLS_ALERT});
        } else {
            transport.sent.forEach(ConversationFuzzTest::requireMessage);
        }
        require(broken.isEmpty(), "the engine goes on, and not " + broken);
        require(transport.isFinished, "the connection ends");
        for (SessionId session : engine.view(ViewQuery.all(100)).sessions().keySet()) {
            require(session.isLease() || session.isKept(), "nothing is left but leases");
        }
        engine.close();
    }

    private static void requireMessage(byte[] bytes) {
        require(bytes.length <= CLIENT_LIMIT_BYTES, "an answer of " + bytes.length + " bytes fits");
        try {
            MessageReader.readDatagram(bytes, 0, bytes.length, CLIENT_LIMIT_BYTES);
        } catch (MalformedMessageException e) {
            throw new AssertionError(new String(bytes, StandardCharsets.UTF_8), e);
        }
    }

    @Override
    protected List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Transcript transcript : Transcript.all()) {
            seeds.add(String.join("", transcript.texts(Transcript.Direction.CLIENT_TO_SERVER))
                    .getBytes(StandardCharsets.UTF_8));
        }
        String speak = TestClient.lockMessage("are-you-there", 5, false)
                .replace("peerid=\"x\"", "peerid=\"x\" lease=\"" + LEASE + "\" ttl=\"60000\"");
        String lock = TestClient.lockMessage("x", 5, true)
                .replace("/></msg>", " request=\"1\" limit=\"9\" hold=\"9\" keep=\"9\"/></msg>");
        String unlock = TestClient.unlockMessage("x").replace(" /></msg>", " request=\"1\" /></msg>");
        String other = speak.replace(LEASE, LEASE + "l");
        seeds.add((speak + lock + lock + unlock + other + lock + speak.replace("60000", "0"))
                .getBytes(StandardCharsets.UTF_8));
        String options =
                " quantity=\"2\" process=\"me\" priority=\"9\" group=\"g\" element=\"a\" reason=\"why\"/></msg>";
        String chosen = TestClient.lockMessage("+a.b", 5, true).replace("/></msg>", options);
        seeds.add(
                (chosen + chosen + TestClient.lockMessage("?a.b", 5, false) + TestClient.lockMessage("a.b.c", 5, true))
                        .getBytes(StandardCharsets.UTF_8));
        seeds.add(TLS_HANDSHAKE);
        return seeds;
    }

    private static final class Played implements PlayedConnection.Transport {
        private final Deque<Runnable> tasks = new ArrayDeque<>();
        private final List<byte[]> sent = new ArrayList<>();
        private boolean isFinished;

        @Override
        public void send(byte[] bytes) {
            sent.add(bytes);
        }

        @Override
        public void finish() {
            isFinished = true;
        }

        @Override
        public void after(long delayMicros, Runnable action) {
            if (delayMicros == 0) {
                tasks.add(action);
            }
        }

        void run() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }
}
