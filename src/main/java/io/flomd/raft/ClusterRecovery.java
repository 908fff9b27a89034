package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import io.flomd.raft.storage.DurableFiles;
import io.flomd.raft.storage.LogFolder;
import io.flomd.raft.storage.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a new cluster from the log of one node, after the loss of the majority or from a backup. An operator requests
 * this by creating the file {@code continue-alone} in the data directory. The node becomes the only member and gets a
 * new member id and a new cluster id, so no data directory of the old cluster can vote in the new one.
 *
 * <p>While the node checks that no other member is running, its log is kept in a staging folder. Ratis can then answer
 * handshakes without opening the log, so two survivors that start at the same time detect each other. The recovery is
 * committed when the new {@link NodeRecord} is stored. After a crash, {@link #moveLogBack} moves the log to the folder
 * of the cluster that the stored record names.
 *
 * <p>The request file is normally valid for one start only, so that a refused request cannot take effect later. If this
 * node is the only voter in its log, the file stays until the recovery succeeds, because an ordinary start would make
 * the node the leader without revoking the clients' leases.
 */
final class ClusterRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterRecovery.class);

    /** The folder that holds the log during the recovery. */
    private static final String STAGING_FOLDER = "recovery";

    private final NodeSettings settings;
    private final DataDirectory directory;
    private final Path log;
    private final List<RaftPeer> voters;
    private final NodeRecord recovered;

    /** @throws StartRefusedException if this node has no log from which to recover */
    ClusterRecovery(NodeSettings settings, DataDirectory directory) throws IOException {
        this.settings = settings;
        this.directory = directory;
        NodeRecord own = directory.record();
        UUID cluster = own.cluster();
        if (own.state() != NodeRecord.State.MEMBER || cluster == null) {
            if (settings.isSingleServer()) {
                // Without the request, the restart by systemd would begin with no data.
                throw new StartRefusedException(directory.root().resolve(DataDirectory.RECOVERY_REQUEST)
                        + " requests a restore, but its directory contains no backup; unpack the backup there, or"
                        + " delete that file to start without data");
            }
            directory.deleteRecoveryRequest();
            throw refusal("it has no log to recover from");
        }
        log = directory.logOf(cluster);
        LogFolder folder = new LogFolder(log);
        voters = folder.voters();
        if (voters.size() > 1) {
            directory.deleteRecoveryRequest();
            LOG.warn("deleting {}, which applies to this start only", DataDirectory.RECOVERY_REQUEST);
        }
        NodeAddress survivor = new NodeAddress(DataDirectory.newId(settings.node()), settings.address());
        recovered = own.recovered(survivor, UUID.randomUUID(), folder.term(), System.currentTimeMillis());
    }

    /** Returns the member id that this node has after the recovery. */
    String id() {
        return recovered.id();
    }

    /** Moves the log to the staging folder. Must be called before Ratis starts. */
    void prepare() throws IOException {
        Path staging = Files.createDirectories(directory.root().resolve(STAGING_FOLDER));
        DurableFiles.force(directory.root());
        DurableFiles.rename(log, staging.resolve(log.getFileName()));
    }

    /**
     * Makes this node the only member and opens its log. The node must already be answering handshakes.
     *
     * @throws StartRefusedException if another node is running as a member of a cluster, in which case nothing is
     *     changed
     */
    void complete(MembershipManager membership, RatisNode node) throws IOException {
        try {
            requireNoOtherMember(membership);
            membership.storeRecovered(recovered);
        } finally {
            moveLogBack(directory);
        }
        directory.deleteRecoveryRequest();
        directory.restoreLostVote();
        node.openLog(recovered);
        if (settings.isSingleServer()) {
            LOG.warn("restored the backup in {}; its leases are revoked", directory.root());
            return;
        }
        LOG.warn("this node, {}, continues as the only member; the new cluster ID is {}", id(), recovered.cluster());
    }

    private void requireNoOtherMember(MembershipManager membership) throws StartRefusedException {
        for (NodeAddress other : placesToAsk()) {
            NodeHandshake answer = membership.tryHandshake(other.address());
            if (answer == null && PortProbe.answers(other)) {
                throw refusal(
                        other
                                + " is running, although it does not accept this node; stop it first, or check flom.cluster.secret and the certificates");
            } else if (answer == null) {
                LOG.info("{} is not responding", other);
            } else if (answer.equals(membership.ownHandshake())) {
                LOG.info("{} is this node", other);
            } else if (answer.isMemberWith(membership.record())) {
                throw refusal(other + " is still running with the cluster's log; stop that node first");
            } else if (answer.record().state() == NodeRecord.State.MEMBER) {
                throw refusal(other + " is running in another cluster, "
                        + answer.record().cluster()
                        + "; if the cluster was recovered on that node, empty this node's data directory and"
                        + " add it to that cluster");
            }
        }
    }

    /** Returns the other nodes, and the former address of this one, where the original of a backup may be running. */
    private List<NodeAddress> placesToAsk() {
        Stream<NodeAddress> former = voters.stream()
                .map(voter -> new NodeAddress(MemberIds.nameOf(voter.getId().toString()), voter.getAddress()))
                .filter(voter -> !voter.address().equals(settings.address()));
        return Stream.concat(MembershipProbe.others(settings, voters).stream(), former)
                .distinct()
                .toList();
    }

    private StartRefusedException refusal(String why) {
        Path request = directory.root().resolve(DataDirectory.RECOVERY_REQUEST);
        return new StartRefusedException(request + " requests a recovery with this node as the only member, but " + why
                + (Files.exists(request)
                        ? ". The file was kept, because this node is the only voter in its log"
                        : ". The file was deleted; create it again to retry"));
    }

    /**
     * Moves the log out of the staging folder, if it is there. The stored record decides whether the log returns to the
     * old cluster or goes to the recovered one.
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
