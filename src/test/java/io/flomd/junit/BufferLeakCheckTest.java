package io.flomd.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

@Isolated
class BufferLeakCheckTest {
    @Test
    void failsWithTheAllocationSiteWhenABufferIsNotReleased() {
        ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        try {
            Leaking.LEAKED.set(false);
            await().until(() -> {
                Samples.run(Leaking.class, results);
                return !results.getSummary().getFailures().isEmpty();
            });
        } finally {
            ResourceLeakDetector.setLevel(level);
        }
        assertThat(results.getSummary().getFailures().get(0).getException())
                .hasMessageContaining("did not release a Netty buffer")
                .hasMessageContaining("sampleTestThatLeaksOneBuffer");
    }

    @EnabledIf(Samples.REQUESTED)
    static class Leaking {
        static final AtomicBoolean LEAKED = new AtomicBoolean();

        /**
         * This sample leaks a buffer only the first time that it runs, so that a second leak report cannot fail an
         * unrelated test.
         */
        @Test
        void sampleTestThatLeaksOneBuffer() {
            if (!LEAKED.getAndSet(true)) {
                UnpooledByteBufAllocator.DEFAULT.directBuffer(1);
            }
            System.gc();
        }
    }
}
