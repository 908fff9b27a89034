package io.flomd.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a new cluster from the log of one node, after the majority was lost or from a backup. The node becomes the
 * only member, with a new member id and a new cluster id, so no disk of the old cluster has a vote.
 *
 * <p>The log is moved aside while the node looks for other members. Ratis can then answer on the port without opening
 * the log, so two survivors that start at the same time find each other. Storing the new record commits the recovery:
 * after a crash, {@link #moveLogBack} moves the log to the cluster that the record names.
 *
 * <p>The request counts for one start, so that a refused one has no later effect. The exception is a log with one
 * voter: after an ordinary start that node would lead without revoking leases, so its request stays until it succeeds.
 */
final class ClusterRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecovery.class);

    /** Folder for the log during the recovery. */
    private static final String STAGING_FOLDER = "recovery";

    private final NodeSettings settings;
    private final DataDirectory directory;
    private final Path log;
    private final List<RaftPeer> voters;
    private final NodeRecord recovered;

    /** @throws StartRefusedException if this node has no log to continue with */
    ClusterRecovery(NodeSettings settings, DataDirectory directory) throws IOException {
        this.settings = settings;
        this.directory = directory;
        NodeRecord own = directory.record();
        UUID cluster = own.cluster();
        if (own.state() != NodeRecord.State.MEMBER || cluster == null) {
            directory.deleteRecoveryRequest();
            throw refusal("it has no log to continue with");
        }
        log = directory.logOf(cluster);
        LogFolder folder = new LogFolder(log);
        voters = folder.voters();
        if (voters.size() > 1) {
            directory.deleteRecoveryRequest();
            LOG.warn("{} counts for this start only, and is deleted", DataDirectory.RECOVERY_REQUEST);
        }
        NodeAddress survivor = new NodeAddress(DataDirectory.newId(settings.node()), settings.address());
        recovered = own.recovered(survivor, UUID.randomUUID(), folder.term());
    }

    /** Returns the member id that this node has after the recovery. */
    String id() {
        return recovered.id();
    }

    /** Moves the log aside. Must be called before Ratis starts. */
    void prepare() throws IOException {
        Path staging = Files.createDirectories(directory.root().resolve(STAGING_FOLDER));
        DurableFiles.force(directory.root());
        DurableFiles.rename(log, staging.resolve(log.getFileName()));
    }

    /**
     * Makes this node the only member, and opens its log. This node must already answer handshakes.
     *
     * @throws StartRefusedException if another node runs with a log; nothing is changed then
     */
    void complete(MembershipManager membership, RatisNode node) throws IOException {
        try {
            requireNoOtherMember(membership);
            if (!membership.storeRecovered(recovered)) {
                throw refusal("it was removed by " + membership.record().removal());
            }
        } finally {
            moveLogBack(directory);
        }
        directory.deleteRecoveryRequest();
        node.openLog(recovered);
        LOG.warn(
                "this node, {}, continues as the only member; the cluster is {} from now on",
                id(),
                recovered.cluster());
    }

    private void requireNoOtherMember(MembershipManager membership) throws StartRefusedException {
        for (NodeAddress other : MembershipProbe.others(settings, voters)) {
            NodeHandshake answer = membership.tryHandshake(other.address());
            if (answer == null) {
                LOG.info("{} does not answer", other);
            } else if (answer.isMemberWith(membership.record())) {
                throw refusal(other + " still runs with the log of the cluster; stop that node first");
            } else if (answer.record().state() == NodeRecord.State.MEMBER) {
                throw refusal(
                        other + " runs in another cluster, " + answer.record().cluster()
                                + "; if that node has continued alone, empty this node's directory and add it there");
            }
        }
    }

    private StartRefusedException refusal(String why) {
        Path request = directory.root().resolve(DataDirectory.RECOVERY_REQUEST);
        return new StartRefusedException(request + " asks this node to continue alone, and " + why
                + (Files.exists(request)
                        ? ". The file stays, because this node is the only voter of its log"
                        : ". The file is deleted; create it again for another attempt"));
    }

    /**
     * Moves a log that was set aside to the cluster that the record names, which is the old one or the recovered one.
     */
    static void moveLogBack(DataDirectory directory) throws IOException {
        Path staging = directory.root().resolve(STAGING_FOLDER);
        NodeRecord record = directory.record();
        UUID cluster = record.cluster();
        if (cluster == null) {
            return;
        }
        Path target = directory.logOf(cluster);
        for (Path log : LogFolder.children(staging)) {
            if (!log.getFileName().equals(target.getFileName())) {
                new LogFolder(log)
                        .forceVoters(
                                record.founders().stream().map(RatisNode::peer).toList());
            }
            DurableFiles.rename(log, target);
        }
        Files.deleteIfExists(staging);
    }
}
