package io.flomd.junit;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test when Netty reports a buffer that was never released.
 *
 * <p>Netty notices a leak only after the garbage collector has run, so the test that fails may be a later one in the
 * same JVM. The failure contains the stack trace of the allocation, which names the test or the code that leaked.
 * Forcing a collection after each test would take longer than most tests do.
 */
public final class BufferLeakCheck implements AfterEachCallback, AfterAllCallback {
    private static final Queue<String> REPORTS = new ConcurrentLinkedQueue<>();

    static {
        ByteBufUtil.setLeakListener((type, records) -> REPORTS.add(records));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        failIfLeaked();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        failIfLeaked();
    }

    private static void failIfLeaked() {
        // Allocate a buffer, because Netty checks for leaked buffers only during an allocation.
        UnpooledByteBufAllocator.DEFAULT.directBuffer(1).release();
        StringBuilder leaks = new StringBuilder();
        for (String report = REPORTS.poll(); report != null; report = REPORTS.poll()) {
            leaks.append(report);
        }
        if (!leaks.isEmpty()) {
            throw new AssertionError("This test or an earlier one did not release a Netty buffer." + leaks);
        }
    }
}
