package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EffectSink;
import io.flomd.engine.EngineDecorator;
import io.flomd.engine.LockSession;
import io.flomd.table.model.SessionInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReadSizeAllocatorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void shrinksReadBufferWhenManyClientsAreWaitingForAnswers() {
        ReadSizeAllocator reads = new ReadSizeAllocator();
        for (int i = 1; i < ReadSizeAllocator.MAX_BLOCKED; i++) {
            reads.setBlocked(true);
        }
        assertThat(reads.newHandle().guess()).isEqualTo(ReadSizeAllocator.BYTES);
        reads.setBlocked(true);
        assertThat(reads.newHandle().guess()).isEqualTo(SocketTransport.MAX_BYTES_READ);
        reads.setBlocked(false);
        assertThat(reads.newHandle().guess()).isEqualTo(ReadSizeAllocator.BYTES);
    }

    @Test
    void keepsCountOfClientsThatAreWaitingForAnAnswerFromEngine() {
        Queue<Runnable> unanswered = new ConcurrentLinkedQueue<>();
        try (TestServer server = new TestServer(engine -> new EngineDecorator(engine) {
            @Override
            public @Nullable LockSession open(SessionInfo info, EffectSink sink) {
                return super.open(info, effect -> unanswered.add(() -> sink.accept(effect)));
            }
        })) {
            ReadSizeAllocator reads = server.server.largeReads;
            List<TestClient> clients = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                clients.add(server.connect().send(TestClient.lockMessage("r" + i, 5, false)));
            }
            await().atMost(TIMEOUT).until(() -> reads.blockedClients() == 10 && unanswered.size() == 10);
            clients.remove(0).reset();
            await().atMost(TIMEOUT).until(() -> reads.blockedClients() == 9);
            unanswered.forEach(Runnable::run);
            for (TestClient client : clients) {
                assertThat(client.receive()).contains("rc=\"0\"");
            }
            await().atMost(TIMEOUT).until(() -> reads.blockedClients() == 0);
            clients.forEach(TestClient::close);
        }
    }
}
