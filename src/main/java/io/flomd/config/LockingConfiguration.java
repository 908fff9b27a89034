package io.flomd.config;

import io.flomd.config.settings.ClusterProperties;
import io.flomd.config.settings.EffectiveLimits;
import io.flomd.config.settings.FlomProperties;
import io.flomd.config.settings.LockingProperties;
import io.flomd.config.settings.ServerProperties;
import io.flomd.config.settings.Storage;
import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.DeadlockDetector;
import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineObserver;
import io.flomd.engine.EngineObservers;
import io.flomd.engine.EngineTimer;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.engine.LockEngine;
import io.flomd.engine.SlewingClock;
import io.flomd.engine.StandaloneEngine;
import io.flomd.engine.ZoneTables;
import io.flomd.journal.Journal;
import io.flomd.observability.BoundedLogging;
import io.flomd.observability.DeadlockReports;
import io.flomd.observability.Meters;
import io.flomd.table.LockTable;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

@Configuration(proxyBeanMethods = false)
@Import({DeadlineTimer.class, LockingConfiguration.HaltOnFatalError.class})
class LockingConfiguration {
    @Bean
    SlewingClock engineClock() {
        return new SlewingClock(EngineClock.WALL, System::nanoTime);
    }

    @Bean
    EffectiveLimits.FileDescriptorBudget descriptors(FlomProperties.Http http, FlomProperties.Lease leases) {
        return EffectiveLimits.FileDescriptorBudget.ofThisProcess(http, leases);
    }

    @Bean
    EffectiveLimits effectiveLimits(
            LockingProperties locking,
            ServerProperties server,
            EffectiveLimits.FileDescriptorBudget descriptors,
            Storage storage) {
        return EffectiveLimits.of(
                EffectiveLimits.Heap.ofThisProcess(),
                descriptors.forLocks(),
                locking,
                server,
                storage.isPersistent() ? 2 : 1);
    }

    @Bean
    MemoryRelease memoryRelease(LockEngine engine, @Nullable ClusterNode cluster) {
        return MemoryRelease.start(engine, () -> cluster == null || cluster.mayPause());
    }

    @Bean
    Storage storage(ClusterProperties cluster, FlomProperties.Daemon daemon, Environment environment) {
        Storage storage = Storage.of(cluster, daemon.unicastPort(), environment::getProperty);
        storage.prepare(() -> RestartAnnouncer.noteFor(daemon.unicastPort()));
        return storage;
    }

    /** Creates the cluster node, or returns null if the server keeps its locks in memory. */
    @Bean
    @Nullable
    ClusterNode clusterNode(Storage storage, AutowireCapableBeanFactory beans) {
        return storage.isPersistent()
                ? (ClusterNode)
                        beans.autowire(ClusterNode.class, AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false)
                : null;
    }

    @Bean
    SingleServerStart singleServerStart(ClusterProperties cluster, @Nullable ClusterNode node) {
        return new SingleServerStart(
                () -> node == null || !cluster.isSingleServer() || node.engine().hasEpoch());
    }

    /** Provides the lock engine. In a cluster, the engine belongs to {@link ClusterNode}, which also closes it. */
    @Bean
    LockEngine lockEngine(
            @Nullable ClusterNode cluster,
            LockingProperties locking,
            ServerProperties server,
            EffectiveLimits limits,
            EngineClock clock,
            EngineTimer timer,
            List<EngineObserver> observers,
            FatalErrorHandler fatalErrors) {
        if (cluster != null) {
            return cluster.engine();
        }
        LockTable table =
                new LockTable(limits.lockLimits(), ZoneTables.of(locking.zone()), StandaloneEngine.firstToken(clock));
        return new StandaloneEngine(table, clock, timer, server.nodeId(), EngineObservers.of(observers), fatalErrors);
    }

    @Bean
    DeadlockDetector deadlockDetector(LockingProperties locking) {
        return new DeadlockDetector(locking.onDeadlock());
    }

    /**
     * Starts the deadlock detector. The engine is passed here instead of to the detector's constructor, because the
     * engine itself needs the detector as one of its observers.
     */
    @Bean
    DeadlockReports deadlockReports(DeadlockDetector detector, LockEngine engine, Meters meters, Journal journal) {
        DeadlockReports reports = new DeadlockReports(meters, journal::note);
        detector.start(engine, reports);
        return reports;
    }

    /** Logs a fatal error and halts the process, without relying on components that may also have failed. */
    static final class HaltOnFatalError implements FatalErrorHandler {
        /** Exit code for an internal error, {@code EX_SOFTWARE} of sysexits.h. */
        static final int EXIT_CODE = 70;

        private static final Logger LOG = LoggerFactory.getLogger(HaltOnFatalError.class);
        private static final long MAX_SECONDS_TO_LOG = 3;

        private final BoundedLogging log;

        private final CountDownLatch failed = new CountDownLatch(1);
        private final CountDownLatch logged = new CountDownLatch(1);

        /**
         * Starts the watchdog thread in advance, because a process that has run out of memory can no longer create
         * threads.
         */
        HaltOnFatalError(BoundedLogging log) {
            this.log = log;
            Thread watchdog = new Thread(this::haltIfLoggingBlocks, "flom-fatal-error");
            watchdog.setDaemon(true);
            watchdog.start();
        }

        @Override
        public void onFatalError(String where, Throwable cause) {
            failed.countDown();
            try {
                LOG.error("fatal error, exiting with status {}: {} failed", EXIT_CODE, where, cause);
                log.awaitWritten(TimeUnit.SECONDS.toMillis(MAX_SECONDS_TO_LOG));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                logged.countDown();
                Runtime.getRuntime().halt(EXIT_CODE);
            }
        }

        /** Halts the process even if the log output blocks. */
        private void haltIfLoggingBlocks() {
            try {
                failed.await();
                logged.await(MAX_SECONDS_TO_LOG, TimeUnit.SECONDS);
                Runtime.getRuntime().halt(EXIT_CODE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
