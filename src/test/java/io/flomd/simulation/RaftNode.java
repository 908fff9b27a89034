package io.flomd.simulation;

import io.flomd.cluster.LogStatus;
import io.flomd.cluster.ReplicatedLog;
import io.flomd.cluster.ReplicatedStateMachine;
import io.flomd.simulation.RaftDisk.Entry;
import io.flomd.simulation.RaftDisk.Snapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A simulated Raft node that provides Raft's guarantees and nothing more. Entries are committed by a majority, and
 * leaders are elected for terms. An entry that was proposed to a failed leader may or may not be committed. Everything
 * that Raft leaves open is randomized.
 */
final class RaftNode implements ReplicatedLog {
    private static final int ELECTION_MICROS = 300_000;
    private static final int TICK_MICROS = 50_000;
    private static final byte[] OWN = {};

    private final int id;
    private final RaftNode[] nodes;
    private final NodeTime time;
    private final RaftLinks links;
    private final Random random;
    private final LogWitness witness;
    private final RaftDisk disk;
    /** Whether this node may vote. A node that has lost its disk must not vote until it has caught up. */
    private boolean votes;

    private ReplicatedStateMachine machine;
    private LogStatus.Role role = LogStatus.Role.FOLLOWER;
    private int leader = -1;
    private long committed;
    private long applied;
    private long heardMicros;
    private long deadlineMicros;
    private int yes;
    private final long[] next;
    private final long[] match;
    /** When each node last answered while it had a vote. Only these answers count toward a majority. */
    private final long[] votedMicros;
    /** When each node last answered, with or without a vote. */
    private final long[] answeredMicros;

    private final Map<Long, CompletableFuture<Void>> proposals = new TreeMap<>();
    private boolean closed;
    private long diskResumesMicros;
    /** The action that runs when this node wins an election. */
    Consumer<RaftNode> onElected = RaftNode::lead;
    /** The mean number of ticks between snapshots, and the limit on the older entries that a snapshot leaves. */
    int snapshotSpacing = 100;

    /** @param votes false for a node with a new disk */
    RaftNode(
            int id,
            RaftNode[] nodes,
            NodeTime time,
            RaftLinks links,
            Random random,
            LogWitness witness,
            RaftDisk disk,
            boolean votes) {
        this.id = id;
        this.nodes = nodes;
        this.time = time;
        this.links = links;
        this.random = random;
        this.witness = witness;
        this.disk = disk;
        this.votes = votes;
        this.next = new long[nodes.length];
        this.match = new long[nodes.length];
        this.votedMicros = new long[nodes.length];
        this.answeredMicros = new long[nodes.length];
    }

    boolean hasVote() {
        return votes;
    }

    ReplicatedStateMachine machine() {
        return machine;
    }

    boolean leads() {
        return role == LogStatus.Role.LEADER;
    }

    /** Whether this node is the leader and has applied all entries that earlier leaders committed. */
    boolean isReady() {
        return leads() && disk.termAt(applied) == disk.term;
    }

    RaftDisk disk() {
        return disk;
    }

    private long now() {
        return time.monotonicNanos() / 1_000;
    }

    private boolean isMajority(int count) {
        return count > voters() / 2;
    }

    /** Returns how many nodes vote, counted from the first. The others only receive the log. */
    int voters() {
        return votersAt(disk.last());
    }

    private int votersAt(long index) {
        return Math.min(nodes.length, disk.votersAt(index));
    }

    /** Adds or removes one voter on the way to this number, if this node leads and no change is pending. */
    void changeVotersTowards(int wanted) {
        if (closed || !isReady() || voters() != votersAt(committed) || voters() == wanted) {
            return;
        }
        int count = voters() + Integer.signum(wanted - voters());
        if (id >= count) {
            handOver();
        } else {
            disk.append(new Entry(disk.term, OWN, count));
            replicate();
        }
    }

    @Override
    public boolean isSoleVoter() {
        return !closed && id == 0 && votersAt(applied) == 1 && votersAt(disk.last()) == 1;
    }

    /** Keeps this node from committing entries for a while, like a leader whose disk hangs. */
    void pauseDisk(long micros) {
        diskResumesMicros = now() + micros;
    }

    @Override
    public void start(ReplicatedStateMachine started) {
        machine = started;
        if (disk.snapshot.index() > 0) {
            machine.restore(disk.snapshot.index(), disk.snapshot.segments().iterator());
        }
        committed = disk.snapshot.index();
        applied = committed;
        waitForLeader();
        tick();
    }

    private void waitForLeader() {
        deadlineMicros = now() + ELECTION_MICROS + random.nextInt(ELECTION_MICROS);
    }

    private void tick() {
        if (closed) {
            return;
        }
        if (leads()) {
            int reached = 1;
            for (int node = 0; node < voters(); node++) {
                reached += node != id && now() - votedMicros[node] < 2 * ELECTION_MICROS ? 1 : 0;
            }
            if (isMajority(reached)) {
                replicate();
            } else {
                follow(disk.term, -1);
            }
        } else if (!votes) {
            votes = mayVoteAgain();
            disk.vote = votes ? leader : -1;
        } else if (now() >= deadlineMicros && id < voters()) {
            askForVotes(true);
        }
        if (random.nextInt(snapshotSpacing) == 0) {
            takeSnapshot();
        }
        time.after(TICK_MICROS, this::tick);
    }

    /**
     * Whether this node may safely vote again after the loss of its disk. The node must have every committed entry, and
     * there must be no pending election in which a vote that it cast before the loss could count.
     */
    private boolean mayVoteAgain() {
        RaftNode first = leader < 0 ? this : nodes[leader];
        return first.leads()
                && Arrays.stream(nodes).allMatch(node -> node.disk.term <= first.disk.term)
                && first.disk.termAt(first.committed) == first.disk.term
                && disk.term == first.disk.term
                && disk.last() >= first.committed
                && disk.termAt(disk.last()) == first.disk.term;
    }

    /**
     * @param isPreVote whether to only ask if the other nodes would vote for this node, without starting an election;
     *     this keeps a partitioned node from disrupting a working leader
     */
    private void askForVotes(boolean isPreVote) {
        waitForLeader();
        yes = 1;
        long term = disk.term + 1;
        if (!isPreVote) {
            role = LogStatus.Role.CANDIDATE;
            leader = -1;
            disk.term = term;
            disk.vote = id;
        }
        long lastTerm = disk.termAt(disk.last());
        long last = disk.last();
        for (int node = 0; node < voters(); node++) {
            int voter = node;
            if (node != id) {
                links.send(id, voter, () -> nodes[voter].onAsked(isPreVote, id, term, lastTerm, last));
            }
        }
        countVotes(isPreVote);
    }

    private void onAsked(boolean isPreVote, int candidate, long term, long lastTerm, long last) {
        if (closed) {
            return;
        }
        long ownLastTerm = disk.termAt(disk.last());
        boolean isComplete = lastTerm > ownLastTerm || (lastTerm == ownLastTerm && last >= disk.last());
        boolean agrees;
        if (isPreVote) {
            agrees = term > disk.term && isComplete && !leads() && now() - heardMicros >= ELECTION_MICROS;
            long own = disk.term;
            if (term <= own) {
                // Send the current term to the candidate. The candidate may be the only node with a complete log, and
                // it can win only if it asks for votes in a later term.
                links.send(id, candidate, () -> nodes[candidate].onTerm(own));
            }
        } else {
            if (term > disk.term) {
                follow(term, -1);
            }
            agrees = term == disk.term && isComplete && (disk.vote < 0 || disk.vote == candidate) && votes;
            if (agrees) {
                disk.vote = candidate;
                waitForLeader();
            }
        }
        if (agrees && votes) {
            links.send(id, candidate, () -> nodes[candidate].onVote(isPreVote, term));
        }
    }

    private void onTerm(long term) {
        if (!closed && !leads() && term > disk.term) {
            follow(term, -1);
        }
    }

    private void onVote(boolean isPreVote, long term) {
        boolean counts =
                isPreVote ? !leads() && term == disk.term + 1 : role == LogStatus.Role.CANDIDATE && term == disk.term;
        if (counts && !closed) {
            yes++;
            countVotes(isPreVote);
        }
    }

    private void countVotes(boolean isPreVote) {
        if (!isMajority(yes)) {
            return;
        }
        if (isPreVote) {
            askForVotes(false);
            return;
        }
        role = LogStatus.Role.LEADER;
        leader = id;
        Arrays.fill(next, disk.last() + 1);
        Arrays.fill(match, 0);
        Arrays.fill(votedMicros, now());
        Arrays.fill(answeredMicros, now());
        disk.append(new Entry(disk.term, OWN, voters()));
        onElected.accept(this);
        replicate();
    }

    void lead() {
        machine.onLeader(true, disk.term);
    }

    /** Steps down, and waits long enough for another node to be elected. */
    void handOver() {
        follow(disk.term, -1);
        deadlineMicros = now() + 4 * ELECTION_MICROS;
    }

    /** Becomes a follower in this term. {@code whom} is the leader, or -1 if it is unknown. */
    private void follow(long term, int whom) {
        boolean led = leads();
        role = LogStatus.Role.FOLLOWER;
        leader = whom;
        if (term > disk.term) {
            disk.term = term;
            disk.vote = -1;
        }
        if (led) {
            machine.onLeader(false, disk.term);
            proposals.forEach(this::endProposal);
            proposals.clear();
        }
    }

    /**
     * Handles a proposal that is still pending when this node loses its leadership. Like real Raft libraries, it fails
     * the proposal, never completes it, or retries it on another node.
     */
    private void endProposal(long index, CompletableFuture<Void> proposal) {
        if (random.nextBoolean()) {
            time.after(0, () -> proposal.completeExceptionally(new IllegalStateException("no leader any more")));
        }
        if (random.nextBoolean() && index > committed && index <= disk.last()) {
            byte[] entry = disk.entry(index).bytes();
            time.after(1_000_000, () -> nodes[Math.max(0, leader)].propose(entry));
        }
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!leads() || closed || random.nextInt(500) == 0) {
            witness.onDropped();
            done.completeExceptionally(new IllegalStateException("not taken"));
            return done;
        }
        disk.append(new Entry(disk.term, entry, voters()));
        if (random.nextInt(300) > 0) {
            // In one of 300 cases the future is not stored, so that the caller never gets a result.
            proposals.put(disk.last(), done);
        } else {
            witness.onDropped();
        }
        replicate();
        return done;
    }

    private void replicate() {
        for (int node = 0; node < nodes.length; node++) {
            if (node != id) {
                replicateTo(node);
            }
        }
        commit();
    }

    private void replicateTo(int node) {
        long term = disk.term;
        if (next[node] <= disk.base()) {
            Snapshot snapshot = disk.snapshot;
            next[node] = snapshot.index() + 1;
            links.send(id, node, () -> nodes[node].onInstall(id, term, snapshot));
            return;
        }
        long before = next[node] - 1;
        long termBefore = disk.termAt(before);
        List<Entry> entries = disk.entriesAfter(before);
        long known = committed;
        next[node] = disk.last() + 1;
        links.send(id, node, () -> nodes[node].onAppend(id, term, before, termBefore, entries, known));
    }

    private boolean accepts(int from, long term) {
        if (closed || term < disk.term) {
            return false;
        }
        if (term > disk.term || leader != from) {
            follow(term, from);
        }
        heardMicros = now();
        waitForLeader();
        return true;
    }

    private void onAppend(int from, long term, long before, long termBefore, List<Entry> entries, long known) {
        if (closed) {
            // Do not respond. A rejection would make the leader resend immediately, in a loop, for as long as this node
            // is down.
            return;
        }
        if (!accepts(from, term)) {
            answer(from, disk.term, false, 0);
            return;
        }
        if (before > disk.last() || (before >= disk.base() && disk.termAt(before) != termBefore)) {
            answer(from, term, false, Math.max(committed, Math.min(before - 1, disk.last())));
            return;
        }
        long index = before;
        for (Entry entry : entries) {
            index++;
            if (index <= disk.base()) {
                continue;
            }
            if (index <= disk.last() && disk.termAt(index) != entry.term()) {
                if (index <= committed) {
                    throw new AssertionError("the played log loses what it has committed");
                }
                disk.truncateAfter(index - 1);
            }
            if (index > disk.last()) {
                disk.append(entry);
            }
        }
        committed = Math.max(committed, Math.min(known, index));
        answer(from, term, true, index);
        applyCommitted();
    }

    private void answer(int to, long term, boolean success, long last) {
        boolean counts = votes;
        links.send(id, to, () -> nodes[to].onAnswer(id, term, success, last, counts));
    }

    private void onAnswer(int from, long term, boolean success, long last, boolean counts) {
        if (term > disk.term) {
            follow(term, -1);
        }
        if (closed || !leads() || term != disk.term) {
            return;
        }
        answeredMicros[from] = now();
        votedMicros[from] = counts ? now() : votedMicros[from];
        if (success) {
            match[from] = counts ? Math.max(match[from], last) : 0;
            next[from] = Math.max(next[from], last + 1);
            commit();
        } else {
            next[from] = last + 1;
            replicateTo(from);
        }
    }

    private void commit() {
        if (now() < diskResumesMicros) {
            return;
        }
        for (long index = disk.last(); index > committed && disk.termAt(index) == disk.term; index--) {
            int count = 1;
            for (int node = 0; node < voters(); node++) {
                count += node != id && match[node] >= index ? 1 : 0;
            }
            if (isMajority(count)) {
                for (long all = committed + 1; all <= index; all++) {
                    Entry entry = disk.entry(all);
                    witness.onCommitted(all, entry.term(), entry.bytes());
                }
                committed = index;
                applyCommitted();
                // Send the new commit index to the followers.
                replicate();
                return;
            }
        }
    }

    private void applyCommitted() {
        while (applied < committed && !closed) {
            applied++;
            Entry entry = disk.entry(applied);
            if (entry.bytes().length > 0) {
                machine.apply(entry.term(), applied, entry.bytes());
                witness.onApplied(id, applied);
            }
            CompletableFuture<Void> proposal = proposals.remove(applied);
            if (proposal != null) {
                proposal.complete(null);
            }
        }
    }

    private void onInstall(int from, long term, Snapshot snapshot) {
        if (accepts(from, term)) {
            if (snapshot.index() > committed) {
                disk.install(snapshot);
                committed = snapshot.index();
                applied = committed;
                machine.restore(committed, snapshot.segments().iterator());
            }
            answer(from, term, true, snapshot.index());
        }
    }

    /** Takes a snapshot one segment at a time, while further entries are applied. */
    private void takeSnapshot() {
        long index = applied;
        if (index > disk.snapshot.index()) {
            long term = disk.termAt(index);
            continueSnapshot(index, term, machine.segments(), new ArrayList<>());
        }
    }

    private void continueSnapshot(long index, long term, Iterator<byte[]> rest, List<byte[]> segments) {
        if (closed || index <= disk.snapshot.index()) {
            return;
        }
        if (rest.hasNext()) {
            try {
                segments.add(rest.next());
            } catch (IllegalStateException e) {
                return;
            }
            time.after(random.nextInt(20_000), () -> continueSnapshot(index, term, rest, segments));
        } else {
            disk.keep(
                    new Snapshot(index, term, votersAt(index), List.copyOf(segments)), random.nextInt(snapshotSpacing));
        }
    }

    @Override
    public CompletionStage<Void> sendToLeader(byte[] message) {
        CompletableFuture<Void> told = new CompletableFuture<>();
        int to = leader;
        if (to < 0 || closed) {
            told.completeExceptionally(new IllegalStateException("no leader"));
            return told;
        }
        int fate = random.nextInt(100);
        if (fate > 1) {
            links.send(id, to, () -> {
                nodes[to].machine.onMessage(message);
                links.send(to, id, () -> told.complete(null));
            });
        } else {
            witness.onDropped();
        }
        if (fate > 96) {
            links.send(id, to, random.nextInt(8_000_000), () -> nodes[to].machine.onMessage(message));
        }
        time.after(1_000_000, () -> told.completeExceptionally(new IllegalStateException("no answer")));
        return told;
    }

    @Override
    public LogStatus status() {
        List<LogStatus.Member> members = IntStream.rangeClosed(1, nodes.length)
                .mapToObj(node -> new LogStatus.Member("n" + node, "", true, answers(node - 1), null))
                .toList();
        // Like Ratis, a follower forgets a leader that has been silent for the election timeout.
        boolean hasLeader = leads() || (leader >= 0 && now() - heardMicros < 2 * ELECTION_MICROS);
        return new LogStatus(role, disk.term, hasLeader ? "n" + (leader + 1) : null, committed, applied, members);
    }

    /**
     * Whether the given node has recently answered this leader. Returns null if this node is not the leader, or if the
     * given node is this node.
     */
    private Boolean answers(int node) {
        return leads() && node != id ? (Boolean) (now() - answeredMicros[node] < 2 * ELECTION_MICROS) : null;
    }

    @Override
    public int maxEntryBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void markUnusable(String why) {
        throw new AssertionError(why);
    }

    @Override
    public void close() {
        closed = true;
    }
}
