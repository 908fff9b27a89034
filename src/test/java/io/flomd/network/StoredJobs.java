package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the jobs in stored data of table level 6 or later. {@code src/test/resources/formats/README.md} describes
 * them.
 */
final class StoredJobs {
    private static final Duration OVERDUE_AFTER = Duration.ofDays(360);
    private static final Duration FORGOTTEN_AFTER = OVERDUE_AFTER.plusDays(90);
    private static final Duration RESTART_GRACE = Duration.ofMinutes(5);

    private final StoredNodes nodes;

    StoredJobs(StoredNodes nodes) {
        this.nodes = nodes;
    }

    /**
     * Checks that each node lists exactly the stored runs. A job is forgotten in time, unless it is running.
     *
     * @param month the period in which the data was made
     */
    void requireRuns(String month, Duration age) {
        List<String> expected = new ArrayList<>();
        if (age.compareTo(FORGOTTEN_AFTER) < 0) {
            expected.add("/job/good month " + month + " #1 succeeded 0");
            expected.add("/job/retried - batch-7 #2 succeeded 0");
            expected.add("/job/retried - batch-7 #1 failed 3");
        }
        expected.add("/job/running - batch-8 #1 running -");
        for (JsonNode page : get("/api/v1/jobs")) {
            List<String> runs = new ArrayList<>();
            for (JsonNode job : page.path("items")) {
                job.path("runs").forEach(run -> runs.add(describe(job, run)));
                if (job.has("lastSuccess")) {
                    assertThat(time(job, "overdueAt"))
                            .isEqualTo(time(job, "lastSuccess").plus(OVERDUE_AFTER));
                }
            }
            assertThat(runs).as("%s", page).isEqualTo(expected);
        }
    }

    /**
     * Checks the promises to a connection and to a lease. However old the data is, they keep the locks for the grace
     * time from the start of the nodes.
     *
     * @param startNanos the value of {@link System#nanoTime} before the nodes started
     */
    void requirePromises(long startNanos) {
        for (String name : List.of("/promised", "/job/running")) {
            for (JsonNode resource : get("/api/v1/resource?name=" + name)) {
                assertThat(resource.path("holders").size()).as("%s", resource).isEqualTo(1);
                Instant until = time(resource.at("/holders/0/client"), "promisedUntil");
                assertThat(Duration.between(time(resource, "at"), until))
                        .as("%s", resource)
                        .isBetween(RESTART_GRACE.minusNanos(System.nanoTime() - startNanos), RESTART_GRACE);
            }
            assertThat(nodes.sockets()).as(name).allMatch(node -> KnownResources.isBusy(node, name));
        }
    }

    /** Checks that the running job holds its lock by its lease alone, as it does after a crash. */
    void requireLeaseWithoutPromise() {
        for (JsonNode resource : get("/api/v1/resource?name=/job/running")) {
            assertThat(resource.at("/holders/0/client").propertyNames())
                    .as("%s", resource)
                    .contains("leaseUntil")
                    .doesNotContain("promisedUntil");
        }
    }

    private List<JsonNode> get(String path) {
        return nodes.get(path, "Accept: application/json").stream()
                .map(JsonMapper.shared()::readTree)
                .toList();
    }

    private static String describe(JsonNode job, JsonNode run) {
        return String.join(
                " ",
                job.path("name").asString(),
                job.path("period").asString("-"),
                run.path("id").asString(),
                "#" + run.path("attempt"),
                run.path("outcome").asString(),
                run.path("status").asString("-"));
    }

    private static Instant time(JsonNode object, String name) {
        assertThat(object.propertyNames()).as("%s", object).contains(name);
        return Instant.parse(object.get(name).asString());
    }
}
