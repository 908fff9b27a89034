package io.flomd.raft;

import io.flomd.cluster.RefusedChangeException;
import io.flomd.raft.workaround.PeerAddresses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;

/** Checks that a change of members leaves the cluster a majority, and that no second cluster can form. */
record ChangeChecks(PeerAddresses addresses, NodeLinks links, MembershipManager membership) {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Returns whether the voter runs and belongs to this cluster. A successor with an empty disk does not, nor does a
     * node that knows of its removal.
     */
    boolean takesPart(RaftPeer voter) {
        String name = voter.getId().toString();
        NodeHandshake answer = handshakes(List.of(voter)).get(name);
        return answer != null && membership.isOf(name, answer);
    }

    /** Checks that the remaining members have a majority, without which not even the removal can be committed. */
    void checkMajority(String going, List<RaftPeer> staying) throws RefusedChangeException {
        Map<String, NodeHandshake> answers = handshakes(staying);
        List<String> silent = staying.stream()
                .map(peer -> peer.getId().toString())
                .filter(name -> !answers.containsKey(name))
                .toList();
        if (2 * answers.size() <= staying.size()) {
            throw new RefusedChangeException(going + " stays: without it the others have no majority, because "
                    + String.join(", ", silent) + " does not answer; start or remove that node first");
        }
    }

    /** Checks that every member can follow a node to a new address. Release 3db6ca8 cannot. */
    void checkReleases(List<RaftPeer> others, NodeAddress moved) throws RefusedChangeException {
        for (NodeHandshake answer : handshakes(others).values()) {
            if (answer.settings().isEmpty()) {
                throw new RefusedChangeException(moved.name() + " cannot have another address while "
                        + answer.record().node() + " is of flomd " + answer.release()
                        + ", which would not find it at " + moved.address() + "; upgrade that node first");
            }
        }
    }

    /**
     * Checks that the settings of every node list more than half of the members. Otherwise a node that lost its disk
     * could form a second cluster with the few nodes that it lists.
     */
    void checkSettings(List<RaftPeer> others, NodeHandshake added) throws RefusedChangeException {
        Map<String, NodeHandshake> answers = handshakes(others);
        answers.put(added.record().node(), added);
        List<String> members = Stream.concat(
                        others.stream().map(peer -> peer.getId().toString()),
                        Stream.of(added.record().node()))
                .sorted()
                .toList();
        for (NodeHandshake answer : answers.values()) {
            List<String> listed =
                    answer.settings().stream().map(NodeAddress::name).toList();
            if (!listed.isEmpty()
                    && 2 * members.stream().filter(listed::contains).count() <= members.size()) {
                throw new RefusedChangeException(
                        "flom.cluster.members of "
                                + answer.record().node() + " names only " + listed + " of " + members
                                + ", so that node could found a second cluster; give it the same list as the others, restart it, and ask again");
            }
        }
    }

    /** Exchanges handshakes with all these nodes at once, and returns the answers by node name. */
    private Map<String, NodeHandshake> handshakes(List<RaftPeer> peers) {
        NodeHandshake own = membership.ownHandshake();
        Map<String, CompletableFuture<NodeHandshake>> questions = new TreeMap<>();
        for (RaftPeer peer : peers) {
            String name = peer.getId().toString();
            questions.put(
                    name,
                    name.equals(own.record().node())
                            ? CompletableFuture.completedFuture(own)
                            : links.to(addresses.of(peer))
                                    .askLater(NodeMessages.MEET, own.bytes(), ANSWER_TIMEOUT)
                                    .thenApply(NodeHandshake::of)
                                    .toCompletableFuture());
        }
        Map<String, NodeHandshake> answers = new TreeMap<>();
        questions.forEach((name, question) -> {
            NodeHandshake answer = question.exceptionally(failure -> null).join();
            if (answer != null && answer.record().node().equals(name)) {
                answers.put(name, answer);
            }
        });
        return answers;
    }
}
