package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.ClientTls;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.ViewQuery;
import io.flomd.tls.TlsFiles;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/**
 * Checks that an application gets the beans for the libraries on its class path, and that its own beans take
 * precedence.
 */
class AutoConfigurationTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
            .withConfiguration(Starter.configurations());

    /** Spring Boot evaluates class conditions from this metadata file, without loading the auto-configuration. */
    @Test
    void springAutoConfigureMetadataMatchesAnnotationsOnClasses() throws IOException {
        Properties said = new Properties();
        try (Reader file = Files.newBufferedReader(Starter.FILES.resolve("spring-autoconfigure-metadata.properties"))) {
            said.load(file);
        }
        said.keySet().removeIf(key -> ((String) key).startsWith(Starter.FOR_BOOT_3));
        Properties expected = new Properties();
        for (Class<?> type : Starter.classes()) {
            expected.setProperty(type.getName(), "");
            ConditionalOnClass needed = type.getAnnotation(ConditionalOnClass.class);
            if (needed != null) {
                expected.setProperty(type.getName() + ".ConditionalOnClass", names(needed.value()));
            }
            AutoConfiguration order = type.getAnnotation(AutoConfiguration.class);
            if (order.beforeName().length > 0) {
                expected.setProperty(type.getName() + ".AutoConfigureBefore", String.join(",", order.beforeName()));
            }
            if (order.after().length > 0) {
                expected.setProperty(
                        type.getName() + ".AutoConfigureAfter",
                        Stream.concat(Stream.of(names(order.after())), Stream.of(order.afterName()))
                                .collect(Collectors.joining(",")));
            }
        }
        assertThat(said).isEqualTo(expected);
    }

    private static String names(Class<?>[] types) {
        return Stream.of(types).map(Class::getName).sorted().collect(Collectors.joining(","));
    }

    @Test
    void configuresAllBeansExceptLeaderElectionByDefault() {
        runner.run(context -> assertThat(context)
                .hasNotFailed()
                .hasSingleBean(FlomClient.class)
                .hasSingleBean(FlomLockRegistry.class)
                .hasSingleBean(FlomLockProvider.class)
                .hasBean("flomHealthIndicator")
                .doesNotHaveBean(LockRegistryLeaderInitiator.class));
    }

    /**
     * Uses a class loader that really lacks the library, because Spring introspects a class before it evaluates its
     * conditions.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {"spring-integration", "shedlock", "spring-boot-health|spring-boot-actuator", "micrometer-core"})
    void startsWhenOptionalLibraryIsMissing(String missing) throws Exception {
        Pattern left = Pattern.compile(missing);
        List<URL> classPath = new ArrayList<>();
        for (String part : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!left.matcher(Path.of(part).getFileName().toString()).find()) {
                classPath.add(Path.of(part).toUri().toURL());
            }
        }
        try (TestServer server = new TestServer(Instance.LEASES);
                URLClassLoader loader =
                        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread thread = Thread.currentThread();
            ClassLoader before = thread.getContextClassLoader();
            thread.setContextClassLoader(loader);
            try {
                Object ran = loader.loadClass("io.flomd.spring.SmallApplication")
                        .getMethod("run", String.class)
                        .invoke(null, "127.0.0.1:" + server.address().getPort());
                assertThat(ran).isEqualTo(true);
            } finally {
                thread.setContextClassLoader(before);
            }
        }
    }

    @Test
    void appliesPropertiesToClientAndRegistry() {
        runner.withPropertyValues(
                        "flom.client.server=locks1,locks2:28016",
                        "flom.client.lease=1m",
                        "flom.client.try-timeout=2",
                        "flom.client.connect-timeout=3s",
                        "flom.client.answer-timeout=4s",
                        "flom.client.reconnect-timeout=0",
                        "flom.client.registry=billing",
                        "flom.client.shedlock.at-most=lease")
                .run(context -> {
                    FlomClient client = context.getBean(FlomClient.class);
                    assertThat(client.settings().server()).hasToString("locks1:28015,locks2:28016");
                    assertThat(client.settings().lease()).isEqualTo(Duration.ofMinutes(1));
                    assertThat(client.settings().tryTimeout()).isEqualTo(Duration.ofSeconds(2));
                    assertThat(client.settings().connectTimeout()).isEqualTo(Duration.ofSeconds(3));
                    assertThat(client.settings().answerTimeout()).isEqualTo(Duration.ofSeconds(4));
                    assertThat(client.settings().reconnectTimeout()).isZero();
                    assertThat(context.getBean(FlomLockRegistry.class).obtain("key"))
                            .hasToString("the lock on resource '/spring/billing/key'");
                    assertThat(context.getBean(FlomClientProperties.class)
                                    .shedlock()
                                    .atMost())
                            .isEqualTo(JobEnd.LEASE);
                });
        runner.withPropertyValues("flom.client.server=multicast:239.255.0.1")
                .run(context -> assertThat(
                                context.getBean(FlomClient.class).settings().server())
                        .isEqualTo(new ServerAddress.Multicast("239.255.0.1", 28015)));
        runner.withPropertyValues("flom.client.server=multicast:239.255.0.1", "flom.client.service-name=production")
                .run(context -> assertThat(
                                context.getBean(FlomClient.class).settings().serviceName())
                        .isEqualTo("production"));
        runner.withPropertyValues("flom.client.server=/run/flomd.sock")
                .run(context -> assertThat(
                                context.getBean(FlomClient.class).settings().server())
                        .isInstanceOf(ServerAddress.Unix.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flom.client.sever=locks1",
                "flom.client.lease=soon",
                "flom.client.lease=0s",
                "flom.client.try-timeout=0s",
                "flom.client.server=",
                "flom.client.registry=",
                "flom.client.server=multicast:239.255.0.1,239.255.0.2",
                "flom.client.tls-bundle=missing",
                "flom.client.shedlock.at-most=never"
            })
    void failsStartupOnInvalidProperty(String property) {
        runner.withPropertyValues(property).run(context -> assertThat(context).hasFailed());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://locks1:8080",
                "locks1/",
                "locks1:x",
                "locks1:",
                "locks1:0",
                "locks1:65536",
                "locks1,,locks2",
                "locks1 locks2",
                "multicast:"
            })
    void failsStartupOnInvalidServerAddress(String server) {
        runner.withPropertyValues("flom.client.server=" + server)
                .run(
                        context -> assertThat(context)
                                .getFailure()
                                .rootCause()
                                .hasMessageStartingWith("flom.client.server '" + server + "': '")
                                .hasMessageEndingWith(
                                        "' is not a host with an optional port from 1 to 65535, such as locks1, locks1:28015 or [2001:db8::1]:28015"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "locks-1.example.com:65535 | locks-1.example.com:65535",
                "192.0.2.1 | 192.0.2.1:28015",
                "::1 | [::1]:28015",
                "[fe80::1%eth0]:1 | [fe80::1%eth0]:1",
                "::ffff:192.0.2.1, locks_2 | [::ffff:192.0.2.1]:28015,locks_2:28015"
            })
    void serverPropertyAcceptsHostNamesAndIpAddresses(String server, String meaning) {
        runner.withPropertyValues("flom.client.server=" + server)
                .run(context -> assertThat(
                                context.getBean(FlomClient.class).settings().server())
                        .hasToString(meaning));
    }

    @Test
    void configuresClientTlsFromPemFilesInSslBundle() {
        String bundle = "spring.ssl.bundle.pem.locks.";
        runner.withPropertyValues(
                        "flom.client.tls-bundle=locks",
                        bundle + "keystore.certificate=/etc/tls/tls.crt",
                        bundle + "keystore.private-key=file:/etc/tls/tls.key",
                        bundle + "truststore.certificate=/etc/tls/ca.crt")
                .run(context -> assertThat(
                                context.getBean(FlomClient.class).settings().tls())
                        .isEqualTo(ClientTls.of(new TlsFiles(
                                        Path.of("/etc/tls/tls.crt"),
                                        Path.of("/etc/tls/tls.key"),
                                        Path.of("/etc/tls/ca.crt")))
                                .checkingHostName()));
        runner.withPropertyValues(
                        "flom.client.tls-bundle=locks", bundle + "keystore.certificate=-----BEGIN CERTIFICATE-----")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("keystore.certificate has inline content"));
    }

    @Test
    void usesClientDefaultsUnlessCustomizerChangesThem() {
        // These two mean something else unless they are set, which ServerOutageTest and ScheduledCallTest check.
        runner.withPropertyValues("flom.client.max-outage-waiters=7", "flom.client.lease=30s")
                .run(context -> {
                    ClientSettings given = context.getBean(FlomClient.class).settings();
                    assertThat(given)
                            .isEqualTo(ClientSettings.builder(given.server())
                                    .lease(Duration.ofSeconds(30))
                                    .maxOutageWaiters(7)
                                    .build());
                });
        runner.run(context ->
                assertThat(context.getBean(FlomClient.class).settings().lease()).hasSeconds(30));
        runner.withBean(FlomClientCustomizer.class, () -> settings -> settings.program("billing"))
                .run(context -> assertThat(
                                context.getBean(FlomClient.class).settings().process())
                        .contains("billing"));
    }

    @Test
    void applicationBeansOverrideAutoConfiguredOnes() {
        runner.withBean(FlomConnectionDetails.class, () -> () -> new ServerAddress.Tcp("test", 1))
                .withBean(LockRegistry.class, DefaultLockRegistry::new)
                .withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .run(context -> {
                    assertThat(context.getBean(FlomClient.class).settings().server())
                            .hasToString("test:1");
                    assertThat(context).doesNotHaveBean(FlomLockRegistry.class).doesNotHaveBean(FlomLockProvider.class);
                });
    }

    @Test
    void healthIsUpOnlyWhileServerIsReachable() {
        TestServer server = new TestServer(Instance.LEASES);
        String address = "flom.client.server=127.0.0.1:" + server.address().getPort();
        assertHealth(address, Status.UP);
        server.close();
        assertHealth(address, Status.DOWN);
    }

    private void assertHealth(String address, Status status) {
        runner.withPropertyValues(address, "flom.client.lease=1s")
                .run(context -> assertThat(context.getBean("flomHealthIndicator", HealthIndicator.class)
                                .health())
                        .isNotNull()
                        .extracting(Health::getStatus)
                        .isEqualTo(status));
    }

    @Test
    void gaugeReportsRemainingLeaseTime() {
        MeterRegistry meters = new SimpleMeterRegistry();
        try (TestServer server = new TestServer(Instance.LEASES)) {
            runner.withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort())
                    .run(context -> {
                        context.getBean(MeterBinder.class).bindTo(meters);
                        TimeGauge left = meters.get("flom.client.lease.left").timeGauge();
                        assertThat(left.value(TimeUnit.SECONDS)).isNaN();
                        context.getBean(FlomClient.class).connect();
                        assertThat(left.value(TimeUnit.SECONDS)).isBetween(1.0, 24.0);
                    });
        }
    }

    @Test
    void createsNoClientWhenApplicationUsesNoLocks() {
        runner.withClassLoader(new FilteredClassLoader(LockProvider.class))
                .withPropertyValues("flom.client.server=")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBeanFactory().containsSingleton("flomClient"))
                            .isFalse();
                });
    }

    /** The client is created at startup, so that invalid settings do not go unnoticed until the first call. */
    @Test
    void createsClientEagerlyWhenABeanUsesLockedAnnotation() {
        runner.withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .withBean(Nightly.class)
                .run(context -> assertThat(context.getBeanFactory().containsSingleton("flomClient"))
                        .isTrue());
    }

    /** A bean in an application that has two clients, each for a different server. */
    static class TwoServers {
        @Locked(value = "/job", client = "second")
        public boolean run(FlomClient client) throws InterruptedException {
            return client.tryAcquire(LockRequest.of("/job").notWaiting()).isEmpty();
        }
    }

    @Test
    void lockedMethodSelectsClientByBeanName() {
        try (TestServer one = new TestServer(Instance.LEASES);
                TestServer other = new TestServer(Instance.LEASES)) {
            runner.withBean("first", FlomClient.class, () -> client(one))
                    .withBean("second", FlomClient.class, () -> client(other))
                    .withBean(TwoServers.class)
                    .run(context -> {
                        assertThat(context)
                                .doesNotHaveBean(FlomLockRegistry.class)
                                .doesNotHaveBean(FlomLockProvider.class);
                        TwoServers method = context.getBean(TwoServers.class);
                        assertThat(method.run(context.getBean("first", FlomClient.class)))
                                .isFalse();
                        assertThat(method.run(context.getBean("second", FlomClient.class)))
                                .isTrue();
                    });
            runner.withBean("first", FlomClient.class, () -> client(one))
                    .withBean("second", FlomClient.class, () -> client(other))
                    .withBean(Nightly.class)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasMessageContaining("expected single matching bean but found 2: first,second"));
        }
    }

    private static FlomClient client(TestServer server) {
        return new FlomClient(ClientSettings.builder(
                        new ServerAddress.Tcp("127.0.0.1", server.address().getPort()))
                .lease(Duration.ofSeconds(30))
                .build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.aop.auto=false", "spring.aop.auto=true"})
    void createsProxyForBeanWithLockedAnnotationEvenWhenSpringAopIsDisabled(String property) {
        runner.withPropertyValues(property)
                .withBean(Nightly.class)
                .run(context -> assertThat(AopUtils.isCglibProxy(context.getBean(Nightly.class)))
                        .isTrue());
    }

    /** A bean with a locked method that does not inject the client. */
    static class Nightly {
        @Locked("/nightly")
        public void run() {}
    }

    /** A bean whose locked method runs asynchronously. */
    @EnableAsync
    static class Background {
        @Async
        @Locked("/background")
        public CompletableFuture<Boolean> run(CompletableFuture<Boolean> work) {
            return work;
        }
    }

    @Test
    void asyncMethodHoldsLockUntilItsFutureCompletes() {
        try (TestServer server = new TestServer(Instance.LEASES);
                Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30))) {
            runner.withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort())
                    .withBean(Background.class)
                    .run(context -> {
                        CompletableFuture<Boolean> work = new CompletableFuture<>();
                        LockRequest request = LockRequest.of("/background");
                        CompletableFuture<Boolean> result =
                                context.getBean(Background.class).run(work);
                        await().atMost(Instance.LIMIT)
                                .until(() -> server.view().resources().stream()
                                        .anyMatch(
                                                resource -> !resource.holders().isEmpty()));
                        assertThat(other.client.tryAcquire(request.waitingAtMost(Duration.ofMillis(200))))
                                .isEmpty();
                        work.complete(true);
                        assertThat(result.get(60, TimeUnit.SECONDS)).isTrue();
                        assertThat(other.client.tryAcquire(request.waitingAtMost(Instance.LIMIT)))
                                .isPresent();
                    });
        }
    }

    @Test
    void recordsMetricsForAcquiringAndHoldingLock() {
        List<String> stopped = new ArrayList<>();
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                stopped.add(context.getName() + " " + context.getLowCardinalityKeyValues() + " "
                        + context.getHighCardinalityKeyValues());
            }
        });
        try (TestServer server = new TestServer(Instance.LEASES)) {
            runner.withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort())
                    .withBean(ObservationRegistry.class, () -> observations)
                    .withUserConfiguration(SmallApplication.class)
                    .run(context -> context.getBean(SmallApplication.Job.class).run());
        }
        String resource = " [keyValue(resource=/job)]";
        assertThat(stopped)
                .containsExactly(
                        "flom.client.wait [keyValue(kind=method),keyValue(mode=EX),keyValue(outcome=acquired)]"
                                + resource,
                        "flom.client.hold [keyValue(kind=method),keyValue(mode=EX),keyValue(outcome=released)]"
                                + resource);
    }

    @Test
    void startsLeaderElectionWhenLeaderRolePropertyIsSet() {
        try (TestServer server = new TestServer(Instance.LEASES)) {
            runner.withPropertyValues(
                            "flom.client.server=127.0.0.1:" + server.address().getPort(),
                            "flom.client.leader.role=reports")
                    .run(context -> {
                        LockRegistryLeaderInitiator initiator = context.getBean(LockRegistryLeaderInitiator.class);
                        await().atMost(Instance.LIMIT)
                                .until(() -> initiator.getContext().isLeader());
                        assertThat(server.engine
                                        .view(ViewQuery.all(10))
                                        .view()
                                        .resources()
                                        .get(0)
                                        .holders())
                                .extracting(holder -> holder.options().reason())
                                .containsExactly("leader election");
                        assertThat(context.getBean(FlomLockRegistry.class)
                                        .obtain("reports")
                                        .tryLock())
                                .isFalse();
                    });
        }
    }
}
