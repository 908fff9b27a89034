package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.ClusterNodes;
import io.flomd.network.RunningProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;

/** The faults in which an operator starts a copy of the data directory of a follower that has no holders. */
final class Mistakes {
    private static final String SPARE = "10.77.0.40";

    private final ClusterNodes nodes;
    private final String follower;
    private final Path copy;

    Mistakes(Deployment site) throws IOException {
        nodes = site.nodes;
        follower = nodes.others(site.holderNode, nodes.leader()).get(0);
        copy = nodes.directory("copy");
        nodes.freeze(follower);
        FileSystemUtils.copyRecursively(nodes.directory(follower), copy);
        nodes.thaw(follower);
    }

    /** Reverts the follower to the copy, as a snapshot of its virtual machine would. */
    void revertFollower() throws IOException {
        long copied = committed();
        await().atMost(Job.START_LIMIT).until(() -> committed() > copied + 5);
        nodes.kill(follower);
        FileSystemUtils.deleteRecursively(nodes.directory(follower));
        Files.move(copy, nodes.directory(follower));
        nodes.start(follower);
        await().atMost(Job.START_LIMIT).until(() -> nodes.log(follower).contains("it is an outdated copy"));
    }

    private long committed() {
        return JsonMapper.shared()
                .readTree(nodes.curl(follower, "/api/v1/cluster", "-m30"))
                .path("committed")
                .asLong();
    }

    /** Tries to restore the copy on another host, which has a different secret. */
    void restoreOnSpareHost() throws IOException {
        Files.createFile(copy.resolve("continue-alone"));
        RunningProcess spare = nodes.addHost("spare", SPARE)
                .start(nodes.command(follower).stream()
                        .map(word -> word.replace(nodes.directory(follower).toString(), copy.toString())
                                .replace(follower + ".test", SPARE)
                                .replace(nodes.address(follower), SPARE)
                                .replace("secret=", "secret=in"))
                        .toArray(String[]::new));
        assertThat(spare.awaitEnd(Job.START_LIMIT)).isEqualTo(1);
        assertThat(spare.text()).contains("is running, although it does not accept this node");
    }
}
