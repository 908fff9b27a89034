package io.flomd.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cli.service.LockListing;
import io.flomd.json.JsonStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TerminalViewsTest {
    private static final String LOCKS = """
            {"at": "2026-01-01T12:00:00Z", "resources": [
              {"name": "/production",
               "holders": [{"name": "/production/web", "process": "ci@runner7 deploy[4711]", "mode": "EX",
                            "token": 1767268800000017, "reason": "release 42 of the shop", "since": "2026-01-01T11:56:48Z"}],
               "waiters": [{"name": "/production", "peerAddress": "192.0.2.7:4242", "mode": "PR",
                            "since": "2026-01-01T11:59:55Z"}]},
              {"name": "licences[5]",
               "holders": [{"name": "licences[5]", "process": "root@web1 nightly[99]", "quantity": 3, "token": 5,
                            "since": "2026-01-01T11:53:00Z", "keptUntil": "2026-01-01T12:43:00Z"}], "waiters": []},
              {"name": "_s_invoice[1]", "holders": [], "waiters": []}],
             "awaitingCreation": []}""";

    private static List<String> table(String json, int width) throws IOException {
        return TerminalViews.listing(
                LockListing.read(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8))), width);
    }

    private static String holding(String... claims) {
        return "{\"at\":\"2026-01-01T12:00:00Z\",\"resources\":[{\"holders\":[" + String.join(",", claims) + "]}]}";
    }

    private static String claim(String name, String reason) {
        return "{\"name\":\"" + name + "\",\"reason\":\"" + reason + "\",\"since\":\"2026-01-01T12:00:01Z\"}";
    }

    @Test
    void showsAllColumnsOnAWideTerminal() throws IOException {
        assertThat(table(LOCKS, 120))
                .containsExactly(
                        "RESOURCE         CLIENT                   STATUS       REASON                  MODE     TOKEN",
                        "/production/web  ci@runner7 deploy[4711]  held 3m12s   release 42 of the shop  EX       1767268800000017",
                        "/production      192.0.2.7:4242           waiting 5s   -                       PR       -",
                        "licences[5]      root@web1 nightly[99]    free in 43m  -                       3 units  5",
                        "_s_invoice[1]    -                        unused       -                       -        -");
    }

    @Test
    void dropsOptionalColumnsOnANarrowTerminal() throws IOException {
        assertThat(table(LOCKS, 80).get(1))
                .isEqualTo("/production/web  ci@runner7 deploy[4711]  held 3m12s   release 42 of the shop");
        assertThat(table(LOCKS, 53).get(1)).isEqualTo("/prod…on/web  ci@runner7 …  held 3m12s   release 42 …");
    }

    @Test
    void neverExceedsTerminalWidth() throws IOException {
        String json = holding(claim("/" + "夜間".repeat(40), "\\u001b[2J 🚀" + "x".repeat(200)));
        for (int width = 1; width < 300; width++) {
            int columns = width;
            assertThat(table(json, width))
                    .allMatch(line -> TextTable.width(line) <= columns && !line.contains("\u001b"));
        }
        assertThat(table(json, 80).get(1)).contains("held 0s", "\\u001b[2J 🚀");
    }

    @Test
    void truncatedLockListSaysHowManyEntriesAreNotShown() throws IOException {
        String[] claims = Collections.nCopies(LockListing.MAX_ENTRIES + 2, claim("/a", ""))
                .toArray(String[]::new);
        assertThat(table(holding(claims), 80))
                .hasSize(1 + LockListing.MAX_ENTRIES + 1)
                .last()
                .asString()
                .startsWith("2 more are not shown.");
    }

    @Test
    void warnsThatNodeIsCutOffFromClusterEvenWhenNoLocksAreListed() throws IOException {
        assertThat(table("{\"cutOffMillis\":90000,\"resources\":[],\"unknown\":[1]}", 80))
                .containsExactly(
                        "This node is cut off from its cluster. The list is 1m30s old.",
                        "No locks are held, and no clients are waiting.");
    }

    @Test
    void printsWhoHeldReleasedLockAndWhoHoldsItNow() throws IOException {
        String released =
                "\"released\":{\"name\":\"/a\",\"heldMillis\":61000,\"client\":{\"process\":\"ci@web1 job[7]\"}}";
        String waiter = "{\"client\":{\"address\":\"192.0.2.7\"}}";
        assertThat(TerminalViews.release(JsonStream.parseObject("{" + released + ",\"next\":[]}")))
                .containsExactly(
                        "Released /a, which ci@web1 job[7] had held for 1m1s.", "No waiting client has acquired it.");
        String five = String.join(",", Collections.nCopies(5, waiter));
        assertThat(TerminalViews.release(JsonStream.parseObject("{" + released + ",\"next\":[" + five + "]}")))
                .endsWith("It is now held by 192.0.2.7, 192.0.2.7, 192.0.2.7 and 2 more.");
    }

    @ParameterizedTest
    @CsvSource({"PT0.9S, 0s", "PT59S, 59s", "PT1M, 1m", "PT1H5M7S, 1h5m", "PT52H, 2d4h"})
    void formatsDurationsWithAtMostTwoTimeUnits(Duration time, String text) {
        assertThat(TerminalViews.brief(time)).isEqualTo(text);
    }

    @Test
    void showsTheTimeThatAStoppingLockHasLeft() throws IOException {
        String stopping = "{\"name\":\"/a\",\"stoppingUntil\":\"2026-01-01T12:00:04.2Z\"}";
        assertThat(table(holding(stopping), 80).get(1)).contains("stopping, 5s left");
    }

    @Test
    void printsWhenARevokedLockPassesOn() throws IOException {
        assertThat(TerminalViews.release(JsonStream.parseObject("""
                {"released": {"name": "/a", "heldMillis": 61000, "client": {"process": "job"}},
                 "next": [], "stoppingMillis": 7000}""")))
                .containsExactly(
                        "Revoked /a, which job had held for 1m1s.",
                        "It passes on once its holder has stopped, at the latest after 7s.");
        assertThat(TerminalViews.release(JsonStream.parseObject("""
                {"released": {"name": "/a", "client": {"process": "job", "stoppingUntil": "2026-01-01T12:00:04Z"}},
                 "next": []}""")))
                .startsWith("Released /a, which job had already lost.");
    }
}
