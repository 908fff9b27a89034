package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.DeadlockException;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.config.settings.FlomProperties;
import io.flomd.embedded.EmbeddedServer;
import io.flomd.embedded.EmbeddedServerAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.LockRegistry;

/** Checks that an application's tests can lock against an embedded server. */
class EmbeddedServerTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, EmbeddedServerAutoConfiguration.class))
            .withConfiguration(Starter.configurations());

    /** A bean of the application under test. */
    static class Job {
        @Locked("/job")
        public OptionalLong run() {
            return LockedScope.token();
        }

        @Locked(value = "/job", onBusy = Locked.OnBusy.SKIP)
        public String skipped() {
            return "ran";
        }
    }

    @Test
    void providesLocksAndFencingTokensToAnnotatedMethods() {
        runner.withBean(Job.class).run(context -> {
            Job job = context.getBean(Job.class);
            long first = job.run().orElseThrow();
            assertThat(job.run().orElseThrow()).isGreaterThan(first);
            HeldLock held = context.getBean(FlomClient.class).acquire(LockRequest.of("/job"));
            assertThat(job.skipped()).isNull();
            CompletableFuture<OptionalLong> waits = CompletableFuture.supplyAsync(job::run);
            assertThat(waits).isNotDone();
            held.release();
            assertThat(waits.join()).isPresent();
            assertThat(context.getBean(LockRegistry.class).obtain("key").tryLock())
                    .isTrue();
        });
    }

    @Test
    void isolatesLocksBetweenApplicationContexts() {
        LockRequest request = LockRequest.of("/job").keepFor(Duration.ofHours(1));
        for (int i = 0; i < 2; i++) {
            runner.run(context -> context.getBean(FlomClient.class)
                    .tryAcquire(request.notWaiting())
                    .orElseThrow()
                    .release());
        }
    }

    @Test
    void ignoresClientTlsBundleWhenServerIsEmbedded() {
        runner.withPropertyValues("flom.client.tls-bundle=locks")
                .withBean(Job.class)
                .run(context -> assertThat(context.getBean(Job.class).run()).isPresent());
    }

    @Test
    void hasSameLeaseLimitsAsStandaloneServer() {
        FlomProperties.Lease defaults = new Binder().bindOrCreate("flom.lease", FlomProperties.Lease.class);
        assertThat(List.of(
                        EmbeddedServer.DEFAULT_MIN_TTL,
                        EmbeddedServer.DEFAULT_MAX_TTL,
                        EmbeddedServer.DEFAULT_MAX_HOLD))
                .containsExactly(defaults.minTtl(), defaults.maxTtl(), defaults.maxHold());
        LockRequest tooLong = LockRequest.of("/job").keepFor(defaults.maxHold().plusMillis(1));
        runner.run(context -> {
            FlomClient client = context.getBean(FlomClient.class);
            assertThatThrownBy(() -> client.acquire(tooLong)).hasMessageContaining("flom.lease.max-hold");
            client.acquire(tooLong.keepFor(defaults.maxHold())).release();
        });
        runner.withPropertyValues("flom.test.lease.max-hold=30d")
                .run(context -> assertThat(context.getBean(FlomClient.class).tryAcquire(tooLong))
                        .isPresent());
    }

    @Test
    void stopsServerOnlyAfterBeansAndClientAreClosed() {
        AtomicReference<FlomClient> client = new AtomicReference<>();
        CompletableFuture<LockLoss> loss = new CompletableFuture<>();
        DisposableBean worker =
                () -> client.get().acquire(LockRequest.of("/last")).onLost(loss::complete);
        runner.withBean(DisposableBean.class, () -> worker)
                .run(context -> client.set(context.getBean(FlomClient.class)));
        assertThat(loss)
                .succeedsWithin(Instance.LIMIT)
                .extracting(LockLoss::kind)
                .isEqualTo(LockLoss.Kind.CLOSED_BY_CLIENT);
    }

    @Test
    void detectsDeadlocks() {
        runner.run(context -> {
            FlomClient client = context.getBean(FlomClient.class);
            Phaser bothHold = new Phaser(2);
            CompletableFuture<Boolean> other = CompletableFuture.supplyAsync(
                    () -> getsBoth(client, "/a", "/b", bothHold), work -> new Thread(work).start());
            assertThat(getsBoth(client, "/b", "/a", bothHold)).isNotEqualTo(other.join());
        });
    }

    private static boolean getsBoth(FlomClient client, String first, String second, Phaser bothHold) {
        HeldLock held = client.acquireUninterruptibly(LockRequest.of(first).ownedByThread());
        try (held) {
            bothHold.arriveAndAwaitAdvance();
            client.acquireUninterruptibly(LockRequest.of(second).ownedByThread().waitingAtMost(Instance.LIMIT))
                    .release();
            return true;
        } catch (DeadlockException e) {
            return false;
        }
    }

    @Test
    void startsNoEmbeddedServerWhenDisabledByProperty() {
        runner.withPropertyValues("flom.test.embedded=false")
                .run(context -> assertThat(context).doesNotHaveBean(FlomConnectionDetails.class));
    }
}
