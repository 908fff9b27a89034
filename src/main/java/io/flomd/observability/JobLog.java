package io.flomd.observability;

import io.flomd.engine.EngineObserver;
import io.flomd.table.model.EndedRun;
import io.flomd.table.model.JobRun;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each attempt of a scheduled job that ends without success. In a cluster, every node logs it. */
public final class JobLog implements EngineObserver {
    private static final Logger LOG = LoggerFactory.getLogger(JobLog.class);

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {}

    @Override
    public void onRunsEnded(List<EndedRun> runs) {
        for (EndedRun ended : runs) {
            JobRun run = ended.run();
            if (run.outcome() != JobRun.Outcome.SUCCEEDED) {
                LOG.atWarn()
                        .addKeyValue("resource", ended.job().text())
                        .addKeyValue("outcome", run.outcome().word())
                        .log(
                                "job {}: {} ({})",
                                ended.job().text(),
                                run.describe(),
                                run.holder().name());
            }
        }
    }
}
