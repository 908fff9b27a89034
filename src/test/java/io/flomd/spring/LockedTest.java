package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.Async;
import org.springframework.web.context.request.async.DeferredResult;

/** Checks that a {@link Locked} method runs while its thread holds the lock that the annotation names. */
@MostlyWaits
class LockedTest {
    private final TestServer server = new TestServer(Instance.LEASES);
    private final Instance one = new Instance(server.address().getPort(), Duration.ofSeconds(30));
    private final Instance other = new Instance(server.address().getPort(), Duration.ofSeconds(30));
    private final DefaultListableBeanFactory beans = beans();
    private final Orders orders = proxy(new Orders());

    private DefaultListableBeanFactory beans() {
        DefaultListableBeanFactory made = new DefaultListableBeanFactory();
        made.addEmbeddedValueResolver(text -> text.replace("${time}", "50ms"));
        made.registerSingleton("one", one.client);
        made.registerSingleton(
                "clients", new ObservedClients(made, new RunningJobs(() -> Instance.LIMIT, () -> false)));
        return made;
    }

    @AfterEach
    void stop() {
        one.close();
        other.close();
        server.close();
    }

    private <T> T proxy(T target) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.setProxyTargetClass(true);
        factory.addAdvisor(new LockedAdvisor(beans));
        @SuppressWarnings("unchecked")
        T proxy = (T) factory.getProxy();
        return proxy;
    }

    /** A typical bean with locked methods. */
    static class Orders {
        @Locked("/orders/#{#id}")
        public String change(String id, Work work) throws Exception {
            return work.run();
        }

        @Locked("/shipments/#{#key}")
        public String ship(Object key) {
            return "shipped";
        }

        @Locked(value = "report", onBusy = Locked.OnBusy.SKIP, keepFor = "1s")
        public String report() {
            return "done";
        }

        @Locked(value = "/orders/7", waitFor = "${time}", mode = LockMode.PR)
        public void read() {}

        @Locked(value = "/orders/7", onLost = Locked.OnLost.REPORT)
        public void endure(Work work) throws Exception {
            work.run();
        }
    }

    /** The body of a locked method. */
    interface Work {
        String run() throws Exception;
    }

    /** A bean whose locked methods the tests call from within each other. */
    static class Nested {
        @Locked("/nested/a")
        public void a(Work work) throws Exception {
            work.run();
        }

        @Locked("/nested/b")
        public void b(Work work) throws Exception {
            work.run();
        }

        @Locked(value = "/nested/a", keepFor = "2s")
        public void kept() {}

        @Locked(value = "/nested/c", mode = LockMode.PR)
        public void read(Work work) throws Exception {
            work.run();
        }

        @Locked("/nested/c")
        public long write() {
            return LockedScope.token().orElseThrow();
        }

        @Locked(value = "/nested/c", onBusy = Locked.OnBusy.SKIP)
        public String writeOrSkip() {
            return "written";
        }

        @Locked(value = "/nested/a", onBusy = Locked.OnBusy.SKIP)
        public Optional<String> find() {
            return Optional.of("found");
        }
    }

    private final Nested nested = proxy(new Nested());

    /** A bean whose methods need two locks. */
    static class Accounts {
        @Locked(value = "/accounts/#{#from}", and = "/accounts/#{#to}", waitFor = "2m", reason = "a transfer")
        public String transfer(int from, int to, Work work) throws Exception {
            return work.run();
        }

        @Locked(value = "/accounts/#{#from}", and = "/accounts/#{#to}", waitFor = "${time}")
        public String transferImpatiently(int from, int to) {
            return "transferred";
        }

        @Locked("/accounts/#{#id}")
        public String read(int id) {
            return "read";
        }
    }

    @Test
    void acquiresAllLocksListedInAnnotation() throws Exception {
        Accounts accounts = proxy(new Accounts());
        assertThat(accounts.transfer(2, 1, () -> {
                    assertThat(isFree("/accounts/1") || isFree("/accounts/2")).isFalse();
                    return accounts.read(1) + accounts.transfer(1, 2, () -> " both");
                }))
                .isEqualTo("read both");
        await().atMost(Instance.LIMIT).until(() -> isFree("/accounts/1") && isFree("/accounts/2"));
        assertThat(accounts.transfer(1, 1, () -> "to itself")).isEqualTo("to itself");
        HeldLock busy = other.call(() -> other.client.acquire(LockRequest.of("/accounts/2")));
        assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> accounts.transferImpatiently(1, 2));
        await().atMost(Instance.LIMIT).until(() -> isFree("/accounts/1"));
        busy.release();
    }

    @Test
    void exposesFencingTokenOfInnermostLockedMethod() throws Exception {
        nested.a(() -> {
            OptionalLong ofA = LockedScope.token();
            nested.b(() -> {
                OptionalLong ofB = LockedScope.token();
                nested.a(() -> {
                    assertThat(LockedScope.token()).isEqualTo(ofA).isNotEqualTo(ofB);
                    return "";
                });
                assertThat(LockedScope.token()).isEqualTo(ofB);
                return "";
            });
            return "";
        });
    }

    @Test
    void honorsKeepTimeOfNestedCall() throws Exception {
        long begin = System.nanoTime();
        nested.a(() -> {
            nested.kept();
            return "";
        });
        await().atMost(Instance.LIMIT).until(() -> isFree("/nested/a"));
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(1900));
    }

    @Test
    void upgradesReadLockWhenNestedCallNeedsWriteLock() throws Exception {
        nested.read(() -> {
            OptionalLong ofReader = LockedScope.token();
            assertThat(nested.write()).isGreaterThan(ofReader.orElseThrow());
            assertThat(nested.writeOrSkip()).isEqualTo("written");
            HeldLock reader = other.client.acquire(LockRequest.of("/nested/c").withMode(LockMode.PR));
            assertThat(nested.writeOrSkip()).isNull();
            reader.release();
            return "";
        });
    }

    /** A method whose locks have a group. */
    interface Groups {
        @Locked(value = "x", and = "y", group = "main")
        void grouped();
    }

    @Test
    void passesGroupToTheRequest() throws NoSuchMethodException {
        LockedMethod method = new LockedMethods(beans).find(Groups.class.getMethod("grouped"), Groups.class);
        assertThat(method.request(null, new Object[0]).group()).isEqualTo("main");
    }

    @Test
    void skipsMethodAndReturnsEmptyOptionalWhenLockIsBusy() throws Exception {
        HeldLock held = other.call(() -> other.client.acquire(LockRequest.of("/nested/a")));
        assertThat(nested.find()).isEmpty();
        held.release();
        await().atMost(Instance.LIMIT).until(() -> nested.find().isPresent());
    }

    private boolean isFree(String name) throws Exception {
        return other.is(() -> {
            var lock = other.client.tryAcquire(LockRequest.of(name).notWaiting());
            lock.ifPresent(HeldLock::release);
            return lock.isPresent();
        });
    }

    @Test
    void derivesLockNameFromMethodArguments() throws Exception {
        String result = orders.change("7", () -> {
            assertThat(isFree("/orders/7")).isFalse();
            assertThat(isFree("/orders/8")).isTrue();
            assertThat(LockedScope.token()).isPresent();
            assertThat(LockedScope.isHeld()).isTrue();
            return "changed";
        });
        assertThat(result).isEqualTo("changed");
        await().atMost(Instance.LIMIT).until(() -> isFree("/orders/7"));
        assertThatIllegalStateException().isThrownBy(LockedScope::token);
    }

    @ParameterizedTest
    @CsvSource({"7/8, /orders/7%2F8", "a b, /orders/a b", "../.., /orders/..%2F.."})
    void escapesSlashesWhenMethodArgumentIsInsertedIntoLockName(String id, String name) throws Exception {
        orders.change(id, () -> {
            assertThat(isFree(name)).isFalse();
            return "";
        });
    }

    @Test
    void rejectsNullOrEmptyArgumentUsedInLockName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.change("", () -> ""))
                .withMessageContaining("name '/orders/#{#id}': '#id' evaluates to an empty string");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.change(null, () -> ""))
                .withMessageContaining("evaluates to null");
    }

    /**
     * A key class that does not override {@code toString()}. Spring's conversion service would still convert it to a
     * string, because the class has a factory method that takes a string.
     */
    static class Key {
        Key(String text) {}

        public static Key valueOf(String text) {
            return new Key(text);
        }
    }

    @Test
    void refusesToBuildLockNameFromArgumentWithoutToStringOverride() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.ship(new Key("7")))
                .withMessageContaining("name '/shipments/#{#key}'")
                .withMessageContaining("cannot convert from " + Key.class.getName());
        assertThatIllegalArgumentException().isThrownBy(() -> orders.ship(List.of(new Key("7"))));
        assertThat(orders.ship(7)).isEqualTo("shipped");
    }

    /** An application-defined value type. */
    record OrderId(long id) {}

    static Stream<Object> values() {
        return Stream.of(
                LocalDate.of(2026, 1, 2),
                Instant.EPOCH,
                Path.of("/tmp"),
                new OrderId(7),
                UUID.randomUUID(),
                Optional.of(LocalDate.EPOCH));
    }

    @ParameterizedTest
    @MethodSource("values")
    void buildsLockNameFromArgumentsWithCustomToString(Object value) {
        assertThat(orders.ship(value)).isEqualTo("shipped");
        assertThat(orders.ship(List.of(value))).isEqualTo("shipped");
    }

    /** A bean whose lock names use {@code #root} and a bean reference. */
    static class Named {
        @Locked("/named/#{#root.methodName}/#{#root.args[0]}")
        public void root(long id, Work work) throws Exception {
            work.run();
        }

        @Locked("/named/#{@tenants}")
        public void bean(Work work) throws Exception {
            work.run();
        }
    }

    /** The iteration order of {@code Set.of} and {@code Map.of} differs between JVMs. */
    @Test
    void sortsImmutableSetsAndMapsWhenBuildingLockName() {
        LockedName name = new LockedName("/shipments/#{#root}");
        assertThat(name.evaluate(context(Set.of("a", "b", "c", "d", "e", "f", "g", "h"))))
                .isEqualTo(name.evaluate(context(List.of("a", "b", "c", "d", "e", "f", "g", "h"))));
        assertThat(name.evaluate(context(Map.of(1, "a", 2, "b", 3, "c", 4, "d", 5, "e", 6, "f"))))
                .isEqualTo(name.evaluate(context("{1=a, 2=b, 3=c, 4=d, 5=e, 6=f}")));
    }

    private static EvaluationContext context(Object root) {
        StandardEvaluationContext context = new StandardEvaluationContext(root);
        context.setTypeConverter(LockedName.CONVERTER);
        return context;
    }

    /** A bean whose method returns before its work is done. */
    static class Later {
        @Async
        @Locked("/later")
        public CompletableFuture<String> run(CompletableFuture<String> work) {
            return work;
        }
    }

    @Test
    void keepsLockUntilAsyncWorkEndsEvenIfCallingThreadIsInterrupted() throws Exception {
        Later later = proxy(new Later());
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        Thread executor = new Thread(() -> {
            later.run(work);
            isInterrupted.complete(Thread.currentThread().isInterrupted());
        });
        executor.start();
        await().atMost(Instance.LIMIT).until(() -> !isFree("/later"));
        executor.interrupt();
        assertThat(other.client.tryAcquire(LockRequest.of("/later").waitingAtMost(Duration.ofMillis(500))))
                .isEmpty();
        work.complete("done");
        assertThat(isInterrupted.get(60, TimeUnit.SECONDS)).isTrue();
        await().atMost(Instance.LIMIT).until(() -> isFree("/later"));
    }

    @Test
    void evaluatesSpringExpressionsInLockName() throws Exception {
        beans.registerSingleton("tenants", "north");
        Named named = proxy(new Named());
        named.root(7, () -> {
            assertThat(isFree("/named/root/7")).isFalse();
            return "";
        });
        named.bean(() -> {
            assertThat(isFree("/named/north")).isFalse();
            return "";
        });
    }

    @Test
    void nestedCallReusesLockOfOuterCall() throws Exception {
        orders.change("7", () -> {
            orders.read();
            orders.change("7", () -> "");
            assertThat(isFree("/orders/7")).isFalse();
            return "";
        });
        await().atMost(Instance.LIMIT).until(() -> isFree("/orders/7"));
    }

    @Test
    void doesNotRunMethodWhenLockIsBusy() throws Exception {
        HeldLock held = other.call(() -> other.client.acquire(LockRequest.of("/orders/7")));
        assertThatExceptionOfType(LockNotAcquiredException.class)
                .isThrownBy(orders::read)
                .matches(e -> e.reason() == LockNotAcquiredException.Reason.TIMEOUT);
        held.release();
        assertThat(orders.report()).isEqualTo("done");
        assertThat(orders.report()).isNull();
        await().atMost(Instance.LIMIT).until(() -> "done".equals(orders.report()));
    }

    @Test
    void interruptsMethodAndThrowsWhenLockIsLost() throws Exception {
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.change("7", () -> {
                    Instance.revokeAll(server);
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException e) {
                        isInterrupted.complete(true);
                    }
                    return "";
                }));
        assertThat(isInterrupted).isCompletedWithValue(true);
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.endure(() -> {
                    Instance.revokeAll(server);
                    await().pollInSameThread().atMost(Instance.LIMIT).until(() -> !LockedScope.isHeld());
                    return "";
                }));
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void rethrowsMethodExceptionEvenWhenLockWasLost() {
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> orders.endure(() -> {
                    Instance.revokeAll(server);
                    await().pollInSameThread().atMost(Instance.LIMIT).until(() -> !LockedScope.isHeld());
                    throw new IOException("disk");
                }))
                .matches(e -> e.getSuppressed()[0] instanceof LockLostException);
    }

    /** Methods that return before their work is done. */
    interface LateResults {
        @Locked("x")
        CompletionStage<String> stage();

        @Locked("x")
        Callable<String> callable();

        @Locked("x")
        IntStream stream();

        @Locked("x")
        DeferredResult<String> deferred();

        @Locked("x")
        Flow.Publisher<String> publisher();

        @Locked("x")
        SubmissionPublisher<String> kindOfPublisher();

        /** This is the signature to which Kotlin compiles a suspend function. */
        @Locked("x")
        Object suspending(String id, Continuation<String> continuation);
    }

    @Test
    void rejectsInvalidAnnotationsWhenBeanIsCreated() {
        class Bad {
            @Locked(value = "x", waitFor = "soon")
            public void duration() {}
        }
        class NoUnit {
            @Locked(value = "x", keepFor = "10")
            public void number() {}
        }
        class Late {
            @Locked("x")
            public CompletableFuture<String> later() {
                return CompletableFuture.completedFuture("");
            }
        }
        class Wrapped {
            @Locked("x")
            public ResponseEntity<Flow.Publisher<String>> later() {
                return ResponseEntity.ok().build();
            }
        }
        assertRefused(Wrapped.class, "the lock would be released too early, because a Publisher does");
        class Number {
            @Locked(value = "x", onBusy = Locked.OnBusy.SKIP)
            public int number() {
                return 1;
            }
        }
        class Name {
            @Locked("/orders/#{")
            public void name() {}
        }
        assertRefused(Bad.class, "waitFor 'soon' is not a duration with a unit, such as 10s or PT10S");
        assertRefused(NoUnit.class, "keepFor '10' is not a duration with a unit");
        assertRefused(Late.class, "the lock would be released too early");
        for (Method method : LateResults.class.getDeclaredMethods()) {
            assertThatIllegalArgumentException()
                    .as(method.getName())
                    .isThrownBy(() -> new LockedMethods(beans).find(method, LateResults.class))
                    .withMessageContaining(
                            method.getName().equals("suspending")
                                    ? "a suspend function returns before its work is done"
                                    : "the lock would be released too early, because a "
                                            + method.getReturnType().getSimpleName() + " does");
        }
        assertRefused(Number.class, "may return null, so the return type cannot be int");
        assertRefused(Name.class, "name '/orders/#{'");
    }

    @Test
    void rejectsPrivateFinalAndStaticMethods() {
        class Private {
            @Locked("x")
            private void hidden() {}
        }
        class Final {
            @Locked("x")
            public final void fixed() {}
        }
        class Static {
            @Locked("x")
            public static void global() {}
        }
        for (Class<?> type : List.of(Private.class, Final.class, Static.class)) {
            assertRefused(type, "a private, static or final method would run without the lock");
        }
    }

    @Test
    void rejectsInvalidAnnotationAttributesAtStartup() {
        class NoTime {
            @Locked(value = "x", holdFor = "0s")
            public void never() {}
        }
        class NoLevel {
            @Locked("/orders/")
            public void nameless() {}
        }
        class Urgent {
            @Locked(value = "x", priority = 10)
            public void run() {}
        }
        class Twice {
            @Locked(value = "/a", and = "/a/b")
            public void run() {}
        }
        assertRefused(Urgent.class, "priority 10 is not between 0 and 9");
        assertRefused(Twice.class, "the lock on resource '/a' includes '/a/b'");
        assertRefused(NoTime.class, "hold time PT0S is less than a millisecond");
        assertRefused(NoLevel.class, "must not have an empty level");
    }

    @Test
    void rejectsLockNameWhenParameterReferenceLacksBraces() {
        class Text {
            @Locked("/orders/#id")
            public void change(String id) {}
        }
        class Number {
            @Locked("/orders/#idle")
            public void change(String id) {}
        }
        assertRefused(
                Text.class,
                "name '/orders/#id' has #id as literal text, which is the same for every call; write #{#id}");
        assertThat(new LockedMethods(beans).find(Number.class.getDeclaredMethods()[0], Number.class))
                .isNotNull();
    }

    @Test
    void rejectsBeanWhenAnyOfItsLockedMethodsIsInvalid() {
        class Mixed {
            @Locked("x")
            public void good() {}

            @Locked("/orders/")
            public void nameless() {}

            @Locked("y")
            public void goodAsWell() {}
        }
        LockedAdvisor advisor = new LockedAdvisor(beans);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AopUtils.canApply(advisor.getPointcut(), Mixed.class))
                .withMessageContaining("nameless(): the path of [orders, ] must not have an empty level");
    }

    @Test
    void refusesUnknownJpaRefresh() {
        class Unknown {
            @Locked(value = "x", jpaRefresh = "sometimes")
            public void unknown() {}
        }
        assertRefused(Unknown.class, "jpaRefresh 'sometimes' is not safe, adopt or off");
    }

    private void assertRefused(Class<?> type, String why) {
        LockedMethods methods = new LockedMethods(beans);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> methods.find(type.getDeclaredMethods()[0], type))
                .withMessageContaining(why)
                .withMessageContaining(type.getDeclaredMethods()[0].getName());
    }

    @Test
    void throwsCancellationExceptionWhenWaitIsInterrupted() throws Exception {
        HeldLock held = other.call(() -> other.client.acquire(LockRequest.of("/orders/7")));
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            try {
                orders.change("7", () -> "");
            } catch (CancellationException e) {
                wasInterrupted.complete(Thread.currentThread().isInterrupted());
            } catch (Exception e) {
                wasInterrupted.completeExceptionally(e);
            }
        });
        waiter.start();
        await().atMost(Instance.LIMIT)
                .until(() -> server.view().resources().stream()
                        .anyMatch(resource -> !resource.waiters().isEmpty()));
        waiter.interrupt();
        assertThat(wasInterrupted.get(60, TimeUnit.SECONDS)).isTrue();
        held.release();
    }
}
