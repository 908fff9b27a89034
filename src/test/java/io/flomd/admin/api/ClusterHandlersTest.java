package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.LockApi.ClusterPart;
import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.ClusterStatus;
import io.flomd.cluster.LogStatus;
import io.flomd.cluster.RefusedChangeException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ClusterHandlersTest {
    private final Log log = new Log();
    private final ApiServer api = new ApiServer(new ClusterPart(
            "n1",
            () -> new ClusterStatus(
                    null, 4_000_000, false, 0, 0, Set.of("n1"), new ClusterStatus.Levels(2, Map.of("n1", 2)), 1),
            log));

    @AfterEach
    void stop() {
        api.close();
    }

    private String events() {
        return api.journal.eventsFrom(0, 1_000).toString();
    }

    @Test
    void eventLogShowsWhoChangedClusterAndWhy() {
        ApiServer.Answer answer =
                api.askAsOperator("PUT", "/api/v1/cluster/members/n2?address=host2:28016&reason=new+disk");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body().path("members").path(1).path("address").asString())
                .isEqualTo("host2:28016");
        assertThat(api.seen).contains("changed cluster");
        assertThat(events()).contains("cluster-changed", "adds node n2 at host2:28016: new disk (operator)");
        assertThat(api.askAsOperator("PUT", "/api/v1/cluster/leader?node=n2&reason=upgrade")
                        .body()
                        .path("leader")
                        .asString())
                .isEqualTo("n2");
        assertThat(api.askAsOperator("DELETE", "/api/v1/cluster/members/n2?reason=gone")
                        .status())
                .isEqualTo(200);
        assertThat(events()).contains("transfers leadership to node n2: upgrade", "removes node n2: gone");
        assertThat(log.removal).isEqualTo("operator: gone");
    }

    @Test
    void completesMembershipChangeAfterOperatorDisconnects() throws Exception {
        CountDownLatch others = new CountDownLatch(1);
        log.others = others;
        try (Socket socket =
                api.beginToAskAsOperator("PUT", "/api/v1/cluster/members/n2?address=host2:28016&reason=new+disk")) {
            assertThat(log.begun.await(1, TimeUnit.MINUTES)).isTrue();
        }
        await().until(() -> api.disconnects.get() == 1);
        others.countDown();
        await().until(() -> events().contains("adds node n2 at host2:28016: new disk (operator)"));
    }

    @Test
    void showsLeaderAndNodeStatesToReaderRole() {
        log.members = List.of(
                new LogStatus.Member("n1", "host1:28016", true, null, 0L),
                new LogStatus.Member("n2@02", "host2:28016", true, false, 7L),
                new LogStatus.Member("n3", "host3:28016", true, null, null));
        JsonNode cluster = api.ask(ApiServer.LOOPBACK, "GET", "/api/v1/cluster").body();
        assertThat(cluster.get("members")
                        .valueStream()
                        .map(node -> String.join(
                                " ",
                                node.path("name").asString(),
                                node.path("address").asString(),
                                node.path("leads").toString(),
                                node.path("answers").toString(),
                                node.path("entriesBehind").toString())))
                .containsExactly("n1 host1:28016 true  0", "n2 host2:28016 false false 7", "n3 host3:28016 false  ");
        assertThat(cluster.has("leaseLeftMillis")).isTrue();
        assertThat(cluster.at("/members/1/id").asString()).isEqualTo("n2@02");
    }

    @Test
    void showsMemberIdClusterIdAndLastLogEntry() {
        JsonNode cluster = api.ask(ApiServer.LOOPBACK, "GET", "/api/v1/cluster").body();
        assertThat(cluster.path("id").asString()).isEqualTo("n1@01");
        assertThat(cluster.path("clusterId").asString()).isEqualTo(new UUID(1, 2).toString());
        assertThat(cluster.path("lastTerm").asLong()).isEqualTo(4);
        assertThat(cluster.path("lastIndex").asLong()).isEqualTo(711);
    }

    @Test
    void recordsNoClusterChangeEventWhenNodeRemovalIsRefused() {
        ApiServer.Answer answer = api.askAsOperator("DELETE", "/api/v1/cluster/members/n9?reason=gone");
        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.body().path("detail").asString()).isEqualTo("there is no node n9");
        assertThat(events()).doesNotContain("cluster-changed");
        assertThat(api.seen).doesNotContain("changed cluster");
    }

    @Test
    void rejectsNodeRemovalWhenOperatorGivesNoReason() {
        ApiServer.Answer answer = api.askAsOperator("DELETE", "/api/v1/cluster/members/n1");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body().path("detail").asString()).contains("reason");
        assertThat(log.members).hasSize(1);
    }

    /** A fake cluster that applies changes in memory. */
    private static final class Log implements ClusterAdmin {
        private List<LogStatus.Member> members = List.of(new LogStatus.Member("n1", "host1:28016", true, null, null));
        private String leader = "n1";
        private String removal = "";
        private final CountDownLatch begun = new CountDownLatch(1);
        /** The next change blocks until this latch is released. */
        private volatile CountDownLatch others = new CountDownLatch(0);

        @Override
        public Stalls stalls() {
            return new Stalls(0, 0);
        }

        @Override
        public LogStatus status() {
            return new LogStatus(LogStatus.Role.LEADER, 1, leader, 1, 1, members);
        }

        @Override
        public String problem() {
            return null;
        }

        @Override
        public Clock clock() {
            return new Clock(0, null);
        }

        @Override
        public Storage storage() {
            return new Storage(0, 0, 0, 0);
        }

        @Override
        public Disk disk() {
            return new Disk("n1@01", new UUID(1, 2), 4, 711);
        }

        @Override
        public void add(String name, String address) {
            begun.countDown();
            try {
                others.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException("the change was interrupted", e);
            }
            members = List.of(members.get(0), new LogStatus.Member(name, address, true, null, null));
        }

        @Override
        public void remove(String name, String why) throws RefusedChangeException {
            removal = why;
            if (members.stream().noneMatch(member -> member.name().equals(name))) {
                throw new RefusedChangeException("there is no node " + name);
            }
            members = members.stream()
                    .filter(member -> !member.name().equals(name))
                    .toList();
        }

        @Override
        public void lead(String name) {
            leader = name;
        }
    }
}
