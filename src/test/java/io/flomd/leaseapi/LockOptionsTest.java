package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Tests the options of HTTP lock requests, and how they affect other clients. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LockOptionsTest {
    private final ApiServer server = new ApiServer();
    private String anna = "";
    private String ben = "";
    private String carl = "";

    @BeforeEach
    void newClients() {
        anna = UUID.randomUUID().toString();
        ben = UUID.randomUUID().toString();
        carl = UUID.randomUUID().toString();
    }

    @AfterAll
    void close() {
        server.close();
    }

    private Answer put(String secret, String form) {
        return server.askLease(secret, "PUT", "/locks/1", "ttl=1m&" + form);
    }

    private JsonNode resource(String name) {
        return server.ask(ApiServer.LOOPBACK, "GET", "/api/v1/resource?name=" + name)
                .body();
    }

    @Test
    void grantsLockToHigherPriorityWaiterFirst() {
        put(anna, "resource=/first&reason=nightly+copy");
        put(ben, "resource=/first&wait=1h&poll=0");
        put(carl, "resource=/first&wait=1h&poll=0&priority=9&group=deploy&reason=hotfix");
        JsonNode state = resource("/first");
        assertThat(state.get("holders").get(0).get("reason").asString()).isEqualTo("nightly copy");
        JsonNode first = state.get("waiters").get(0);
        assertThat(first.get("reason").asString()).isEqualTo("hotfix");
        assertThat(first.get("priority").asInt()).isEqualTo(9);
        assertThat(first.get("group").asString()).isEqualTo("deploy");
        assertThat(first.get("position").asInt()).isEqualTo(1);
        JsonNode listed = server.ask(ApiServer.LOOPBACK, "GET", "/locks/%2Ffirst", "Accept", "application/json")
                .body();
        assertThat(listed.findValuesAsString("reason")).containsExactly("nightly copy", "hotfix");
        assertThat(listed.findValuesAsString("position")).containsExactly("1", "2");
        server.askLease(anna, "DELETE", "/locks/1", "");
        Answer held = put(carl, "resource=/first");
        assertThat(held.status()).isEqualTo(200);
        assertThat(held.body().get("priority").asInt()).isEqualTo(9);
        assertThat(put(ben, "resource=/first&wait=1h&poll=0").status()).isEqualTo(202);
    }

    @Test
    void replacesWaitingRequestWhenNewerOneHasSameGroupLabel() {
        put(anna, "resource=/group");
        put(ben, "resource=/group&wait=1h&poll=0&group=main&reason=build+1");
        put(carl, "resource=/group&wait=1h&poll=0&group=main&reason=build+2");
        Answer replaced = put(ben, "resource=/group&wait=1h&group=main");
        assertThat(replaced.status()).isEqualTo(409);
        assertThat(replaced.body().get("reason").asString()).isEqualTo("replaced");
        assertThat(replaced.body().get("detail").asString()).contains("a newer request in the same group");
        JsonNode events = resource("/group").get("history");
        assertThat(events.findValuesAsString("details"))
                .singleElement()
                .asString()
                .contains("replaced by", "build 2");
    }

    @Test
    void grantsRequestedElementsFromResourceSet() {
        assertThat(put(anna, "resource=red.green.blue&element=green")
                        .body()
                        .get("elements")
                        .toString())
                .isEqualTo("[\"green\"]");
        Answer others = put(ben, "resource=red.green.blue&quantity=2");
        assertThat(others.body().get("elements").toString()).isEqualTo("[\"blue\",\"red\"]");
        assertThat(others.body().get("element").asString()).isEqualTo("blue red");
        for (String wrong : new String[] {"red.green.blue&element=yellow", "/a&element=a"}) {
            assertThat(put(carl, "resource=" + wrong).body().get("allowed").asString())
                    .startsWith("an element of the requested set");
        }
        assertThat(server.askLease(carl, "PUT", "/locks/2", "ttl=1m&resource=red.green.blue&quantity=4")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void warnsWhenSemaphoreIsAlreadyHeldWithDifferentPermitCount() {
        assertThat(put(anna, "resource=licences[3]").body().has("warning")).isFalse();
        assertThat(put(ben, "resource=licences[2]").body().get("warning").asString())
                .contains("'licences[3]' is also in use");
    }

    @Test
    void refusesRequestWithPriorityOrGroupLabelWhenAccessRulesDenyThem() {
        for (String wrong : new String[] {"priority=1", "group=main"}) {
            Answer denied = put(anna, "resource=/calm&" + wrong);
            assertThat(denied.status()).isEqualTo(403);
            assertThat(denied.body().get("detail").asString()).endsWith(wrong.substring(0, wrong.indexOf('=')));
        }
        assertThat(put(anna, "resource=/calm&priority=0&reason=tea").status()).isEqualTo(200);
    }

    private Answer takeOver(String form) {
        return server.askAsOperator(ben, "PUT", "/locks/1/take-over", "ttl=1m&" + form);
    }

    @Test
    void operatorCanTakeLockByForceEvenWhenOtherClientsAreWaiting() {
        put(anna, "resource=/over/a");
        put(carl, "resource=/over&wait=1h&poll=0");
        assertThat(takeOver("resource=/over").body().get("parameter").asString())
                .isEqualTo("reason");
        Answer held = takeOver("resource=/over&reason=disks+are+full");
        assertThat(held.status()).as(held.body().toString()).isEqualTo(200);
        assertThat(held.body().get("reason").asString()).isEqualTo("disks are full (operator)");
        assertThat(server.askLease(anna, "PUT", "", "").body().get("lost").toString())
                .isEqualTo("[{\"number\":1,\"reason\":\"revoked\",\"detail\":\"disks are full (operator)\"}]");
        assertThat(put(carl, "resource=/over&wait=1h&poll=0").status()).isEqualTo(202);
        await().until(() -> server.seen.contains("changed lock"));
        assertThat(takeOver("resource=/over&reason=disks+are+full")).isEqualTo(held);
        assertThat(resource("/over").get("history").toString()).contains("disks are full (operator)", "revoked");
    }

    @Test
    void returns409WhenRequestToTakeLockByForceReusesRequestNumber() {
        put(anna, "resource=/turn");
        put(ben, "resource=/turn&wait=1h&poll=0");
        Answer refused = takeOver("resource=/turn&poll=5m&reason=urgent");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.body().get("detail").asString()).contains("use a higher request number");
    }
}
