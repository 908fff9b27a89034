package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer.Answer;
import io.flomd.cli.CommandRun;
import io.flomd.engine.LockSession;
import io.flomd.resource.LockMode;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.StopTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.JsonNode;

/** Tests what operators see of a lock whose holder has time to stop, and how they revoke it. */
@ExtendWith(OutputCaptureExtension.class)
class StoppingLockTest {
    private static final long STOP_MILLIS = 600_000;

    private final ApiServer api = new ApiServer();

    @TempDir
    private Path home;

    @AfterEach
    void close() {
        api.close();
    }

    private void stateStopTime(SessionId session) {
        api.server.engine.stateStopTime(session, StopTime.ofMillis(STOP_MILLIS, false));
    }

    private LockSession client(String process, LockMode mode, String... names) {
        LockSession session = api.sessionOf(process);
        stateStopTime(session.id());
        for (String name : names) {
            ApiServer.lock(session, name, mode);
        }
        return session;
    }

    /** Returns the holder of /a, for which another client waits. */
    private LockSession holderWithWaiter() {
        LockSession holder = client("first", LockMode.EX, "/a");
        client("second", LockMode.EX, "/a");
        return holder;
    }

    private JsonNode get(String path) {
        return api.askAsOperator("GET", "/api/v1" + path).body();
    }

    private Answer delete(String path, String more) {
        return api.askAsOperator("DELETE", "/api/v1" + path + "?reason=why" + more);
    }

    private JsonNode holder() {
        return get("/resource?name=/a").at("/holders/0");
    }

    private String lock() {
        return "/locks/" + holder().get("token").asString();
    }

    private String pathOf(String kind) {
        return kind.equals("lock")
                ? lock()
                : "/sessions/" + holder().get("session").asString();
    }

    private CommandRun flom(String... words) {
        return CommandRun.in(home, Map.of("FLOM_SHOW_URL", api.origin(), "FLOM_TOKEN", ApiServer.OPERATOR), words);
    }

    @Test
    void everyListingSaysStoppingAndNeverKept() {
        holderWithWaiter().close();

        String session = holder().get("session").asString();
        for (String path : List.of("/resource?name=/a", "/resources", "/sessions", "/sessions/" + session, lock())) {
            assertThat(get(path).toString()).as(path).contains("stoppingUntil").doesNotContain("kept");
        }
        assertThat(flom("--show", "--json").out()).contains("stoppingUntil").doesNotContain("kept");
        CommandRun shown = flom("--show", "/a", "--status=held=2,kept=3,free=4");
        assertThat(shown.out())
                .containsPattern(" stopping .* first \\(free within \\d+ min\\)")
                .doesNotContain("kept");
        assertThat(shown.exitStatus()).isEqualTo(2);
    }

    @Test
    void previewNamesTheStopTimeAndWhoComesAfterIt() {
        LockSession holder = holderWithWaiter();
        ApiServer.lock(holder, "/b", LockMode.EX);

        JsonNode outcome = get(lock()).get("outcome");
        assertThat(outcome.get("stoppingMillis").asLong()).isEqualTo(STOP_MILLIS);
        assertThat(outcome.at("/granted/first/0/client/process").asString()).isEqualTo("second");
        assertThat(outcome.at("/alsoReleased/first/0/name").asString()).isEqualTo("/b");

        holder.close();

        JsonNode later = get(lock());
        assertThat(later.at("/outcome/stoppingMillis").asLong()).isBetween(1L, STOP_MILLIS);
        assertThat(later.at("/wouldBeNext/0/client/process").asString()).isEqualTo("second");
    }

    @Test
    void revocationReportsAndLogsTheStopTime(CapturedOutput output) {
        holderWithWaiter();

        JsonNode answer = delete(lock(), "").body();

        assertThat(answer.get("stoppingMillis").asLong()).isEqualTo(STOP_MILLIS);
        assertThat(answer.get("next")).isEmpty();
        await().untilAsserted(() -> assertThat(output).contains(": why (stopping for at most 600 s)"));
    }

    @Test
    void endOfSessionCountsTheLocksThatAreStopping() {
        LockSession holder = client("first", LockMode.EX, "/a", "/b");

        JsonNode answer = delete("/sessions/" + holder.id(), "").body();

        assertThat(answer.get("released").asInt()).isEqualTo(2);
        assertThat(answer.get("stoppingMillis").asLong()).isEqualTo(STOP_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "session"})
    void immediateRevocationSkipsTheStopTime(String kind, CapturedOutput output) {
        holderWithWaiter();

        Answer answer = delete(pathOf(kind), "&now=true");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body().has("stoppingMillis")).isFalse();
        assertThat(holder().at("/client/process").asString()).isEqualTo("second");
        await().untilAsserted(() -> assertThat(output).contains(": why (at once, without time to stop)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "session"})
    void onlyAnImmediateRevocationFreesAStoppingLock(String kind) {
        holderWithWaiter().close();

        Answer refused = delete(pathOf(kind), "");

        assertThat(refused.status()).isEqualTo(404);
        assertThat(refused.body().get("reason").asString()).isEqualTo("stopping");
        assertThat(refused.body().get("detail").asString()).contains("already stopping", "--now", "now=true");
        assertThat(api.seen).doesNotContain("changed " + kind);

        assertThat(delete(pathOf(kind), "&now=true").status()).isEqualTo(200);
        assertThat(holder().at("/client/process").asString()).isEqualTo("second");
    }

    @Test
    void revocationOfReservationReportsTheStopTimeOfItsJob() {
        String key = UUID.randomUUID().toString();
        api.askLease(key, "PUT", "/locks/1", "ttl=1h&resource=/a");
        String reservation = lock();
        Answer job = api.askLease(UUID.randomUUID().toString(), "PUT", "/locks/1", "ttl=1h&resource=/a&under=" + key);
        assertThat(job.status()).isEqualTo(200);
        JsonNode child =
                get("/resource?name=" + holder().at("/jobs/name").asString()).at("/holders/0");
        String session = child.get("session").asString();
        stateStopTime(new SessionId(SessionId.LEASES, Long.parseLong(session.substring(session.indexOf('-') + 1))));
        delete("/locks/" + child.get("token").asString(), "");

        assertThat(get(reservation).at("/outcome/stoppingMillis").asLong()).isBetween(1L, STOP_MILLIS);
        assertThat(delete(reservation, "").body().path("stoppingMillis").asLong())
                .isBetween(1L, STOP_MILLIS);
        assertThat(delete(pathOf("session"), "").body().path("stoppingMillis").asLong())
                .isBetween(1L, STOP_MILLIS);
        assertThat(delete(reservation, "&now=true").status()).isEqualTo(200);
        assertThat(get("/resources").findValues("token")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eventsAndTimelineReportTheLossOnceAndThenTheEndOfTheStopTime(boolean isFreedByOperator) {
        LockSession holder = client("first", LockMode.EX, "/a");
        holder.close();
        if (isFreedByOperator) {
            delete(lock(), "&now=true");
        } else {
            api.server.engine.submit(now -> new LockCommand.EndStopTime(holder.id(), now));
        }

        JsonNode history = get("/resource?name=/a").get("history");
        assertThat(history.findValuesAsString("cause")).containsExactly("disconnected");
        assertThat(history.findValuesAsString("kind"))
                .filteredOn(kind -> !kind.startsWith("resource-") && !kind.equals("revoked"))
                .containsExactly("stopped", "released", "granted");
        assertThat(history.findValues("stoppingUntil")).hasSize(1);
        assertThat(history.toString()).doesNotContain("kept");
        assertThat(get("/timeline?name=/a").get("spans"))
                .extracting(span ->
                        span.get("kind").asString() + " " + span.get("end").asString())
                .containsExactly(isFreedByOperator ? "stopping revoked" : "stopping released", "hold disconnected");
    }

    @Test
    void commandFreesAStoppingLockByNameOnlyWithNow() {
        holderWithWaiter().close();

        CommandRun refused = flom("--release=/a", "--reason=why");
        assertThat(refused.exitStatus()).isEqualTo(99);
        assertThat(refused.err()).contains("already stopping", "--now");

        assertThat(flom("--release=/a", "--reason=why", "--now").exitStatus()).isZero();
        assertThat(holder().at("/client/process").asString()).isEqualTo("second");
    }

    @Test
    void commandIgnoresAStoppingLockBesideTheOnlyHolderOfAName() {
        client("first", LockMode.PR, "/a").close();
        client("second", LockMode.PR, "/a");

        assertThat(flom("--release=/a", "--reason=why", "--now").err()).contains("has 2 holders");
        assertThat(flom("--release=/a", "--reason=why").out()).contains("second", "stoppingMillis");
    }
}
