package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.engine.LeaseSecret;
import io.flomd.engine.LockEngine;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.LockTable;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect.LeaseReply;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Checks that, in a cluster below table level 4, a request for several locks acquires either all of them or none. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
class SeveralLocksTest {
    private final ApiServer server = new ApiServer(LockTable.LEVEL_3);
    private String anna = "";
    private String ben = "";

    @BeforeEach
    void newClients() {
        server.askLease(anna, "DELETE", "", "");
        server.askLease(ben, "DELETE", "", "");
        anna = UUID.randomUUID().toString();
        ben = UUID.randomUUID().toString();
    }

    @AfterAll
    void close() {
        server.close();
    }

    private Answer put(String secret, int number, String form) {
        return server.askLease(secret, "PUT", "/locks/" + number, "ttl=1m&" + form);
    }

    private long waiters() {
        return server.server.engine.counts().waiters(ResourceType.HIERARCHICAL, LockMode.EX);
    }

    private boolean isFree(String name) {
        String client = UUID.randomUUID().toString();
        int status = put(client, 1, "resource=" + name).status();
        server.askLease(client, "DELETE", "", "");
        return status == 200;
    }

    @Test
    void grantsSeveralLocksInOneRequest() {
        Answer held = put(anna, 7, "resource=/b&resource=x.y.z&resource=/a&reason=both");
        assertThat(held.status()).as(held.body().toString()).isEqualTo(200);
        JsonNode locks = held.body().get("locks");
        assertThat(locks.findValuesAsString("resource")).containsExactly("/a", "/b", "x.y.z");
        assertThat(locks.get(2).get("elements").get(0).asString()).isEqualTo("x");
        assertThat(held.body().get("token")).isEqualTo(locks.get(2).get("token"));
        assertThat(held.body().get("reason").asString()).isEqualTo("both");
        assertThat(put(anna, 7, "resource=/a&resource=/b&resource=x.y.z&reason=both"))
                .isEqualTo(held);
        assertThat(server.askLease(anna, "GET", "", "").body().get("locks").findValuesAsString("number"))
                .containsExactly("7", "7", "7");
        assertThat(server.askLease(anna, "DELETE", "/locks/7", "").body().toString())
                .isEqualTo("{\"state\":\"free\"}");
        assertThat(isFree("/a") && isFree("/b")).isTrue();
        assertThat(put(anna, 7, "resource=/a&resource=/b").body().get("type").asString())
                .isEqualTo("urn:flomd:problem:request-over");
    }

    @Test
    void acceptsResourcesAsJsonArray() {
        assertThat(server.askLease(anna, "PUT", "/locks/1", "{\"ttl\":\"1m\",\"resource\":[\"/a\",\"/b\"]}")
                        .body()
                        .get("locks"))
                .hasSize(2);
    }

    @Test
    void holdsNoneOfTheRequestedLocksWhenOneOfThemIsBusy() {
        put(ben, 1, "resource=/b");
        for (int i = 0; i < 2; i++) {
            Answer busy = put(anna, 1, "resource=/a&resource=/b&resource=/c&keep=1h");
            assertThat(busy.status()).isEqualTo(409);
            assertThat(busy.body().get("reason").asString()).isEqualTo("busy");
        }
        assertThat(isFree("/a") && isFree("/c")).isTrue();
        assertThat(put(anna, 2, "resource=/a&resource=/b&wait=100ms")
                        .body()
                        .get("reason")
                        .asString())
                .isEqualTo("timed-out");
        assertThat(isFree("/a")).isTrue();
    }

    @Test
    void holdsFirstLockWhileWaitingForSecondLock() {
        put(ben, 1, "resource=/b");
        assertThat(put(anna, 1, "resource=/b&resource=/a&wait=1h&hold=5s&poll=6s")
                        .status())
                .as("the time of the first one does not run out while the second is awaited")
                .isEqualTo(202);
        assertThat(isFree("/a")).isFalse();
        assertThat(server.ask(ApiServer.LOOPBACK, "GET", "/api/v1/resource?name=/b")
                        .body()
                        .get("waiters")
                        .findValuesAsString("request"))
                .containsExactly("1");
        CompletableFuture<Answer> waiting =
                CompletableFuture.supplyAsync(() -> put(anna, 1, "resource=/a&resource=/b&wait=1h&hold=5s"));
        server.askLease(ben, "DELETE", "/locks/1", "");
        assertThat(waiting.join().status()).isEqualTo(200);
    }

    @Test
    void avoidsDeadlockWhenClientsRequestLocksInDifferentOrders() {
        List<CompletableFuture<Answer>> all = IntStream.range(0, 10)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> {
                    String client = UUID.randomUUID().toString();
                    String names = i % 2 == 0 ? "resource=/x&resource=/y" : "resource=/y&resource=/x";
                    Answer held = put(client, 1, names + "&wait=1m");
                    server.askLease(client, "DELETE", "/locks/1", "");
                    return held;
                }))
                .toList();
        assertThat(all).allSatisfy(one -> assertThat(one.join().status()).isEqualTo(200));
    }

    @Test
    void cancelsWaitingRequestAndFreesItsLocksWhenClientDeletesIt() {
        put(ben, 1, "resource=/b");
        CompletableFuture<Answer> waiting =
                CompletableFuture.supplyAsync(() -> put(anna, 1, "resource=/a&resource=/b&resource=/c&wait=1h"));
        await().until(() -> waiters() == 1);
        server.askLease(anna, "DELETE", "/locks/1", "");
        assertThat(waiting.join().body().get("type").asString()).isEqualTo("urn:flomd:problem:request-over");
        assertThat(isFree("/a") && isFree("/c")).isTrue();
    }

    @Test
    void losesAllLocksOfRequestWhenOperatorRevokesOneOfThem() {
        String token = put(anna, 1, "resource=/a&resource=/b")
                .body()
                .get("locks")
                .get(0)
                .get("token")
                .asString();
        server.askAsOperator("DELETE", "/api/v1/locks/" + token + "?reason=urgent");
        assertThat(isFree("/b")).isTrue();
        assertThat(server.askLease(anna, "PUT", "", "").body().get("lost").toString())
                .isEqualTo("[{\"number\":1,\"reason\":\"revoked\"}]");
        assertThat(put(anna, 1, "resource=/a&resource=/b").body().get("reason").asString())
                .isEqualTo("revoked");
        assertThat(server.askLease(anna, "DELETE", "/locks/1", "").body().toString())
                .isEqualTo("{\"state\":\"free\",\"lost\":\"revoked\"}");
    }

    @Test
    void holderLosesAllLocksOfRequestWhenOperatorTakesOneByForce() {
        put(anna, 1, "resource=/a&resource=/b");
        assertThat(server.askAsOperator(ben, "PUT", "/locks/1/take-over", "ttl=1m&resource=/a&reason=urgent")
                        .status())
                .isEqualTo(200);
        await().until(() -> isFree("/b"));
    }

    @Test
    void multiLockRequestFailsWhenItsFirstLockIsRevoked() {
        put(ben, 1, "resource=/b");
        CompletableFuture<Answer> waiting =
                CompletableFuture.supplyAsync(() -> put(anna, 1, "resource=/a&resource=/b&wait=1h"));
        await().until(() -> waiters() == 1);
        LockEngine engine = server.server.engine;
        LeaseKey key = LeaseSecret.keyOf(anna);
        LeaseReply first = Objects.requireNonNull(engine.query(table -> table.lease(key)))
                .requests()
                .get(0);
        engine.revoke(key.session(), ResourceName.of("/a"), first.request(), "urgent");
        server.askLease(ben, "DELETE", "/locks/1", "");
        assertThat(waiting.join().body().get("reason").asString()).isEqualTo("revoked");
        assertThat(isFree("/b")).isTrue();
    }

    @Test
    void serverRetriesRequestForSeveralLocksToResolveDeadlock() throws InterruptedException {
        put(ben, 1, "resource=/b");
        try (FlomClient client = server.client()) {
            HeldLock last = client.acquire(LockRequest.of("/c").ownedByThread());
            CompletableFuture<Answer> several =
                    CompletableFuture.supplyAsync(() -> put(anna, 1, "resource=/a&resource=/b&resource=/c&wait=1m"));
            await().until(() -> waiters() == 1);
            CompletableFuture<Void> release = CompletableFuture.runAsync(() -> {
                await().until(() -> waiters() == 2);
                server.askLease(ben, "DELETE", "/locks/1", "");
            });
            client.acquire(LockRequest.of("/a").ownedByThread()).release();
            release.join();
            last.release();
            assertThat(several.join().status()).isEqualTo(200);
        }
        assertThat(put(anna, 1, "resource=/a&resource=/b&resource=/c").status()).isEqualTo(200);
        server.askLease(anna, "DELETE", "/locks/1", "");
        assertThat(isFree("/a") && isFree("/b") && isFree("/c")).isTrue();
    }

    @Test
    void doesNotExtendWaitTimeoutWhenRetryingAfterDeadlock() throws InterruptedException, IOException {
        String three = "resource=/a&resource=/b&resource=/c&wait=1h";
        put(ben, 1, "resource=/b");
        try (FlomClient client = server.client()) {
            HeldLock last = client.acquire(LockRequest.of("/c").ownedByThread());
            Socket first = server.beginToAskLease(anna, "PUT", "/locks/1", "ttl=1m&" + three);
            await().until(() -> waiters() == 1);
            long begun = System.nanoTime();
            CompletableFuture<Void> release = CompletableFuture.runAsync(() -> {
                await().until(() -> waiters() == 2);
                server.askLease(ben, "DELETE", "/locks/1", "");
            });
            HeldLock other = client.acquire(LockRequest.of("/a").ownedByThread());
            release.join();
            await("the next attempt").until(() -> waiters() == 1);
            first.close();
            await().until(() -> server.leases.open.isEmpty());
            other.release();
            await("the release, which has no answer").until(() -> waiters() == 0);
            long passedMillis = (System.nanoTime() - begun) / 1_000_000;
            assertThat(put(anna, 1, three + "&poll=0").status()).isEqualTo(202);
            assertThat(server.askLease(anna, "GET", "", "")
                            .body()
                            .get("locks")
                            .get(2)
                            .get("endsInMillis")
                            .asLong())
                    .isLessThanOrEqualTo(3_600_000 - passedMillis);
            last.release();
        }
    }

    @Test
    void completesPendingRequestWhileServerDrains() {
        try (ApiServer ending = new ApiServer(LockTable.LEVEL_3)) {
            String both = "ttl=1m&resource=/a&resource=/b&wait=1h&poll=0";
            ending.askLease(ben, "PUT", "/locks/1", "ttl=1m&resource=/a");
            assertThat(ending.askLease(anna, "PUT", "/locks/1", both).status()).isEqualTo(202);
            ending.askLease(ben, "DELETE", "/locks/1", "");
            ending.leases.drainLeases();
            assertThat(ending.askLease(anna, "PUT", "/locks/1", both).status()).isEqualTo(200);
            ending.askLease(anna, "DELETE", "", "");
        }
    }

    @Test
    void requestKeepsWaitingWhenTableLevelIsRaised() {
        try (ApiServer upgraded = new ApiServer(LockTable.LEVEL_3)) {
            String both = "ttl=1m&resource=/a&resource=/b&wait=1h&poll=0";
            upgraded.askLease(ben, "PUT", "/locks/1", "ttl=1m&resource=/b");
            assertThat(upgraded.askLease(anna, "PUT", "/locks/1", both).status())
                    .isEqualTo(202);

            upgraded.server.engine.submit(now -> new LockCommand.RaiseLevel(LockTable.LEVEL_4, now));
            upgraded.askLease(ben, "DELETE", "/locks/1", "");

            assertThat(upgraded.askLease(anna, "PUT", "/locks/1", both).status())
                    .isEqualTo(200);
            assertThat(upgraded.askLease(anna, "GET", "", "").body().get("locks"))
                    .hasSize(2);
            upgraded.askLease(anna, "DELETE", "/locks/1", "");
            assertThat(upgraded.askLease(anna, "PUT", "/locks/1", both).status())
                    .isEqualTo(410);
            assertThat(upgraded.askLease(anna, "PUT", "/locks/2", both).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void refusesChildLockWhileClusterIsBeingUpgraded() {
        String token = put(anna, 1, "resource=/a").body().get("token").asString();

        Answer child = put(ben, 1, "resource=/a/b&under=" + token);

        assertThat(child.status()).isEqualTo(503);
        assertThat(child.body().get("detail").asString()).contains("an upgrade is in progress");
    }

    @Test
    void acceptsLongSeriesOfSingleLockAndMultiLockRequests() {
        for (int number = 1; number < 400; number++) {
            String names = number % 2 == 0 ? "resource=/a&resource=/b" : "resource=/a";
            assertThat(put(anna, number, names).status()).as("number " + number).isEqualTo(200);
            server.askLease(anna, "DELETE", "/locks/" + number, "");
        }
    }

    @Test
    void stillRecognizesRetriedRequestAfterManyNewerRequests() {
        put(anna, 2, "resource=/a&resource=/b");
        for (String single : List.of("/b", "/z")) {
            assertThat(put(anna, 2, "resource=" + single).body().get("type").asString())
                    .as(single)
                    .isEqualTo("urn:flomd:problem:other-request");
        }
        for (int number = 3; number < 200; number++) {
            put(anna, number, "resource=/c&resource=/d");
            server.askLease(anna, "DELETE", "/locks/" + number, "");
        }
        assertThat(put(anna, 2, "resource=/a&resource=/b").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "resource=/a&resource=/b&resource=/a, is named twice: name it once",
        "resource=/a/b&resource=/a-b&resource=/a, includes '/a/b': name only '/a'",
    })
    void rejectsRequestThatListsSameResourceTwiceOrNestedPaths(String form, String detail) {
        Answer answer = put(anna, 1, form);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body().get("detail").asString()).contains(detail);
    }

    @Test
    void limitsNumberOfLocksPerRequest() {
        String most = IntStream.range(0, Compound.MAX_PARTS)
                .mapToObj(i -> "resource=/most" + i)
                .collect(Collectors.joining("&"));
        String last = "/locks/" + SeveralLocks.MAX_NUMBER;
        assertThat(server.askLease(anna, "PUT", last, "ttl=1m&" + most).status())
                .isEqualTo(200);
        assertThat(server.askLease(anna, "GET", "", "")
                        .body()
                        .get("locks")
                        .get(15)
                        .get("number")
                        .asLong())
                .isEqualTo(SeveralLocks.MAX_NUMBER);
        for (long single : new long[] {SeveralLocks.MAX_NUMBER + (1L << 58), Long.MAX_VALUE}) {
            server.askLease(anna, "PUT", "/locks/" + single, "resource=/single" + single);
            assertThat(server.askLease(anna, "GET", "", "").body().get("locks").findValuesAsString("number"))
                    .contains(Long.toString(single));
            server.askLease(anna, "DELETE", "/locks/" + single, "");
        }
        assertThat(server.askLease(anna, "GET", "", "").body().get("locks")).hasSize(Compound.MAX_PARTS);
        assertThat(put(anna, 1, most + "&resource=/one").body().get("allowed").asString())
                .isEqualTo("at most 16 values");
        assertThat(server.askLease(anna, "PUT", "/locks/" + (SeveralLocks.MAX_NUMBER + 1), most)
                        .body()
                        .get("parameter")
                        .asString())
                .isEqualTo("number");
    }
}
