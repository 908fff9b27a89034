package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Tests how operators see and revoke leases and kept locks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LeaseViewsTest {
    private final ApiServer server = new ApiServer();

    @AfterAll
    void close() {
        server.close();
    }

    @Test
    void showsNameAndExpiryTimeOfLease() {
        take("/seen", "ttl=1h&name=nightly");
        server.askLease(
                UUID.randomUUID().toString(), "PUT", "/locks/1", "ttl=2h&name=late&resource=/seen&wait=1h&poll=1ms");
        JsonNode resource = get("resources/%2Fseen");
        JsonNode holder = resource.get("holders").get(0);
        assertThat(holder.get("client").get("process").asString()).isEqualTo("nightly");
        assertLeft(holder.get("client"), "leaseUntil", Duration.ofHours(1));
        assertThat(holder.get("client").has("keptUntil")).isFalse();
        assertLeft(resource.get("waiters").get(0).get("client"), "leaseUntil", Duration.ofHours(2));
        String session = holder.get("session").asString();
        assertLeft(get("sessions/" + session).get("client"), "leaseUntil", Duration.ofHours(1));
        assertLeft(
                get("sessions?process=nightly&lease=true").get("items").get(0).get("client"),
                "leaseUntil",
                Duration.ofHours(1));
        assertThat(get("sessions?lease=false").get("items")).isEmpty();
        assertLeft(
                get("locks/" + holder.get("token").asString()).get("holder").get("client"),
                "leaseUntil",
                Duration.ofHours(1));
    }

    @Test
    void showsReleasedLockAsHeldDuringItsKeepTime() {
        String secret = take("/kept", "ttl=1m&name=hourly&keep=1h");
        server.askLease(secret, "DELETE", "/locks/1", "");
        JsonNode holder = get("resources/%2Fkept").get("holders").get(0);
        assertThat(holder.get("client").get("process").asString()).isEqualTo("hourly");
        assertThat(holder.get("client").has("leaseUntil")).isFalse();
        assertLeft(holder.get("client"), "keptUntil", Duration.ofHours(1));
        JsonNode row = get("resources?contains=kept").get("items").get(0);
        assertLeft(row.get("firstHolders").get(0).get("client"), "keptUntil", Duration.ofHours(1));
        JsonNode event = lastEvent("/kept", "kept");
        assertThat(event.get("client").get("process").asString()).isEqualTo("hourly");
        assertLeft(event.get("client"), "keptUntil", Duration.ofHours(1));

        Answer ended = server.askAsOperator(
                "DELETE", "/api/v1/locks/" + holder.get("token").asString() + "?reason=now");
        assertThat(ended.status()).isEqualTo(200);
        assertThat(get("resources/%2Fkept").get("holders").size()).isZero();
    }

    @Test
    void operatorCanRevokeOneLockOrWholeLease() {
        String secret = take("/one", "ttl=1h");
        server.askLease(secret, "PUT", "/locks/2", "resource=/two");
        String session =
                server.askLease(secret, "PUT", "", "").body().get("session").asString();
        String token =
                get("resources/%2Fone").get("holders").get(0).get("token").asString();
        assertThat(server.askAsOperator("DELETE", "/api/v1/locks/" + token + "?reason=now")
                        .status())
                .isEqualTo(200);
        assertThat(get("sessions/" + session).get("holds").size())
                .as("the other lock")
                .isEqualTo(1);
        Answer lost = server.askLease(secret, "PUT", "/locks/1", "resource=/one");
        assertThat(lost.status()).isEqualTo(410);
        Answer ended = server.askAsOperator("DELETE", "/api/v1/sessions/" + session + "?reason=now");
        assertThat(ended.body().get("released").asInt()).isEqualTo(1);
        assertThat(server.askLease(secret, "PUT", "", "").status()).isEqualTo(410);
    }

    @Test
    void recordsLeaseExpiryAsEvent() {
        server.clock.whilePaused(() -> take("/vanished", "ttl=100ms&name=gone"));
        awaitFree("/vanished");
        JsonNode lost = lastEvent("/vanished", "expired");
        assertThat(lost.get("client").get("process").asString()).isEqualTo("gone");
        assertThat(lost.get("reason").asString()).isEqualTo("not-renewed");
        assertThat(history("/vanished").stream().map(event -> event.get("kind").asString()))
                .as("the latest first")
                .containsSubsequence("released", "expired", "granted");
        assertThat(server.journal.eventsFrom(0, Integer.MAX_VALUE))
                .as("the lease itself")
                .map(ModelWriter::event)
                .anyMatch(event -> event.kind().equals("expired")
                        && event.resource() == null
                        && lost.get("session").asString().equals(event.session()));

        server.clock.whilePaused(() -> take("/short", "ttl=1h&hold=100ms"));
        awaitFree("/short");
        assertThat(lastEvent("/short", "expired").get("reason").asString()).isEqualTo("time-over");
    }

    private String take(String resource, String form) {
        String secret = UUID.randomUUID().toString();
        Answer answer = server.askLease(secret, "PUT", "/locks/1", form + "&resource=" + resource);
        assertThat(answer.status()).as(answer.body().toString()).isEqualTo(200);
        return secret;
    }

    private JsonNode get(String path) {
        Answer answer = server.ask(ApiServer.LOOPBACK, "GET", "/api/v1/" + path);
        assertThat(answer.status()).as(answer.body().toString()).isEqualTo(200);
        return answer.body();
    }

    private void awaitFree(String resource) {
        await().until(() ->
                get("resources/" + resource.replace("/", "%2F")).get("holders").isEmpty());
    }

    private JsonNode lastEvent(String resource, String kind) {
        return history(resource).stream()
                .filter(event -> event.get("kind").asString().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private List<JsonNode> history(String resource) {
        List<JsonNode> events = new ArrayList<>();
        get("resources/" + resource.replace("/", "%2F")).get("history").forEach(events::add);
        return events;
    }

    private static void assertLeft(JsonNode client, String member, Duration max) {
        Duration left =
                Duration.between(Instant.now(), Instant.parse(client.get(member).asString()));
        assertThat(left).isBetween(max.minusMinutes(2), max.plusSeconds(1));
    }
}
