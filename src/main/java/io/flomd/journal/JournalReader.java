package io.flomd.journal;

import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background thread that keeps the {@link Journal} up to date. Without it, the {@link EffectRingBuffer} would overflow
 * whenever no client queries the journal. The constructor starts the thread.
 */
public final class JournalReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReader.class);

    private final Journal journal;
    private final Thread thread = new Thread(this::run, "flomd-journal");
    private volatile boolean closed;

    public JournalReader(Journal journal) {
        this.journal = journal;
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        while (!closed) {
            try {
                journal.read();
            } catch (RuntimeException e) {
                LOG.error("the journal failed; clients are still served", e);
            }
            journal.awaitWork();
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
