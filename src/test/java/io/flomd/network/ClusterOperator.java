package io.flomd.network;

import io.flomd.cluster.LogStatus;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.raft.NodeAddress;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.util.FileSystemUtils;

/** Changes the members of a cluster of {@link EngineNode}s as cluster.md says, and sometimes not quite so. */
final class ClusterOperator implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 240;
    private static final int FEWEST_MEMBERS = 3;
    private static final int MAX_MEMBERS = 5;
    private static final String DONE = "done";
    /** The answer that names a node whose settings lack too many members. */
    private static final Pattern UNLISTED = Pattern.compile("flom.cluster.members of (\\S+) names only");

    private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);

    private final Path root;
    /** What was done, for the report of a failure. */
    private final List<String> done;

    private final List<NodeAddress> founders;
    /** The present list of members, which belongs into the settings of every node. */
    private final Map<String, NodeAddress> members = new TreeMap<>();

    private final Map<String, EngineNode> nodes = new ConcurrentSkipListMap<>();
    /** Nodes that run on though they were removed, or others have their names. */
    private final List<EngineNode> replaced = new ArrayList<>();

    private final Map<String, Integer> disks = new HashMap<>();

    ClusterOperator(Path root, int count, List<String> done) throws IOException {
        this.root = root;
        this.done = done;
        done.add(count + " nodes");
        for (int i = 1; i <= count; i++) {
            members.put("n" + i, elsewhere("n" + i));
        }
        founders = List.copyOf(members.values());
        for (NodeAddress founder : founders) {
            start(founder.name(), founders, 0);
        }
        await("all to take clients", () -> nodes.values().stream().allMatch(EngineNode::isReady));
    }

    private static NodeAddress elsewhere(String name) {
        return new NodeAddress(name, "127.0.0.1:" + FreePorts.one());
    }

    Collection<EngineNode> running() {
        return nodes.values();
    }

    private void start(String name, List<NodeAddress> list, long wallMicros) throws IOException {
        Path disk = root.resolve(name + "-" + disks.computeIfAbsent(name, any -> 0));
        nodes.put(name, new EngineNode(name, list, disk, wallMicros));
    }

    private void start(String name) throws IOException {
        start(name, List.copyOf(members.values()), 0);
    }

    private void stop(String name) {
        EngineNode node = nodes.remove(name);
        if (node != null) {
            node.close();
        }
    }

    private void loseDisk(String name) {
        disks.merge(name, 1, Integer::sum);
    }

    /** Makes one change that leaves a majority of the voters with their disks. */
    void change(Random random) throws IOException {
        if (spare().isEmpty()) {
            done.add("repair");
            repair();
        }
        List<String> others = spare();
        if (others.isEmpty()) {
            addOne();
            return;
        }
        String one = others.get(random.nextInt(others.size()));
        switch (random.nextInt(members.size() < MAX_MEMBERS ? 9 : 8)) {
            case 8 -> addOne();
            case 0 -> {
                done.add("remove " + one);
                if (delete(one)) {
                    members.remove(one);
                    // It runs on without clients.
                    replaced.add(nodes.remove(one));
                }
            }
            case 1 -> {
                done.add("replace " + one);
                stop(one);
                loseDisk(one);
                start(one);
                put(one);
            }
            case 2 -> {
                done.add("replace " + one + " elsewhere");
                stop(one);
                moveEmpty(one);
            }
            case 3 -> {
                done.add("replace " + one + " elsewhere while it runs");
                replaced.add(nodes.remove(one));
                moveEmpty(one);
            }
            case 4 -> {
                done.add("move " + one + " with its disk");
                stop(one);
                members.put(one, elsewhere(one));
                start(one);
            }
            case 5 -> {
                done.add(one + " loses its disk and starts with the first list");
                stop(one);
                loseDisk(one);
                boolean isFounder =
                        founders.stream().anyMatch(founder -> founder.name().equals(one));
                start(one, isFounder ? withAddress(founders, members.get(one)) : List.copyOf(members.values()), 0);
            }
            case 6 -> {
                done.add(one + " is dead");
                stop(one);
                if (random.nextBoolean() && delete(one)) {
                    members.remove(one);
                }
            }
            default -> {
                done.add("the clock of " + one + " is a day ahead");
                stop(one);
                start(one, List.copyOf(members.values()), DAY_MICROS);
            }
        }
    }

    /** Returns the nodes without which the others have a majority. The leader is not among them. */
    private List<String> spare() {
        await("a leader", () -> leader() != null);
        Set<String> voters = voters();
        long running = nodes.values().stream()
                .filter(node -> voters.contains(node.name) && node.isReady())
                .count();
        String leader = leader();
        return 2 * (running - 1) <= voters.size()
                ? List.of()
                : nodes.keySet().stream()
                        .filter(name -> !name.equals(leader) && voters.contains(name))
                        .toList();
    }

    private static List<NodeAddress> withAddress(List<NodeAddress> list, NodeAddress own) {
        return list.stream()
                .map(member -> member.name().equals(own.name()) ? own : member)
                .toList();
    }

    private void addOne() throws IOException {
        String added = "n"
                + (1
                        + members.keySet().stream()
                                .mapToInt(name -> Integer.parseInt(name.substring(1)))
                                .max()
                                .orElse(0));
        done.add("add " + added);
        if (disks.containsKey(added)) {
            // A removed node had that name.
            loseDisk(added);
        }
        members.put(added, elsewhere(added));
        start(added);
        put(added);
    }

    private void moveEmpty(String name) throws IOException {
        loseDisk(name);
        members.put(name, elsewhere(name));
        start(name);
        put(name);
    }

    /** Does what an operator has to do until every node of the list takes clients. */
    void repair() throws IOException {
        for (String name : List.copyOf(members.keySet())) {
            if (!nodes.containsKey(name)) {
                start(name);
            }
        }
        for (String name : List.copyOf(members.keySet())) {
            await(name + " to take clients", () -> {
                EngineNode node = nodes.get(name);
                if (node.broken() != null) {
                    restart(name);
                } else if (String.valueOf(node.log.problem()).contains("an administrator has to add it")) {
                    put(name);
                }
                return nodes.get(name).isReady();
            });
        }
    }

    private void restart(String name) {
        done.add(name + " restarts, broken: " + nodes.get(name).broken());
        stop(name);
        try {
            start(name);
        } catch (IOException e) {
            throw new AssertionError(done + ": " + name + " does not start again", e);
        }
    }

    /** Replaces a node that does not lead, which takes both kinds of change. Of two nodes none can be spared. */
    void replaceOne() throws IOException {
        while (members.size() < FEWEST_MEMBERS) {
            addOne();
        }
        await("a leader", () -> leader() != null);
        String leader = leader();
        String one = members.keySet().stream()
                .filter(name -> !name.equals(leader))
                .findFirst()
                .orElseThrow();
        done.add("at last replace " + one);
        stop(one);
        loseDisk(one);
        start(one);
        put(one);
        await(one + " to take clients again", nodes.get(one)::isReady);
    }

    private String leader() {
        return nodes.values().stream()
                .filter(node -> node.isReady() && node.log.status().role() == LogStatus.Role.LEADER)
                .map(node -> node.name)
                .findFirst()
                .orElse(null);
    }

    private Set<String> voters() {
        String leader = leader();
        return leader == null
                ? Set.of()
                : nodes.get(leader).log.status().members().stream()
                        .map(LogStatus.Member::name)
                        .collect(Collectors.toSet());
    }

    private interface Change {
        void make(EngineNode asked) throws RefusedChangeException;
    }

    private void put(String name) {
        make("PUT " + name, asked -> asked.log.add(name, members.get(name).address()), "is a member already");
    }

    private boolean delete(String name) {
        return make("DELETE " + name, asked -> asked.log.remove(name, "ada: a test"), "stays");
    }

    /** Asks for a change until it is made, or refused for good. @return whether it is made */
    private boolean make(String what, Change change, String refusal) {
        List<String> answers = new ArrayList<>();
        List<CompletableFuture<String>> asked = new ArrayList<>();
        await(what, () -> {
            // A service manager does so.
            nodes.values().stream().filter(node -> node.broken() != null).forEach(node -> restart(node.name));
            String leader = leader();
            if (asked.isEmpty() && leader != null) {
                EngineNode node = nodes.get(leader);
                asked.add(CompletableFuture.supplyAsync(() -> answer(change, node)));
            }
            if (asked.isEmpty() || !asked.get(0).isDone()) {
                return false;
            }
            String answer = asked.remove(0).join();
            if (!answers.contains(answer)) {
                answers.add(answer);
                done.add(what + ": " + answer);
            }
            Matcher unlisted = UNLISTED.matcher(answer);
            if (unlisted.find()) {
                restart(unlisted.group(1));
            }
            return answer.equals(DONE) || answer.contains(refusal);
        });
        return answers.contains(DONE);
    }

    private static String answer(Change change, EngineNode asked) {
        try {
            change.make(asked);
            return DONE;
        } catch (RefusedChangeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Waits for a condition, for a limited time. */
    void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("waiting for " + what + " after " + done + "; "
                        + nodes.values().stream()
                                .map(node ->
                                        node.name + " " + node.engine.status().unready() + " " + node.log.problem()
                                                + " " + node.broken() + " " + node.log.status())
                                .toList());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    @Override
    public void close() throws IOException {
        replaced.forEach(EngineNode::close);
        nodes.values().forEach(EngineNode::close);
        FileSystemUtils.deleteRecursively(root);
    }
}
