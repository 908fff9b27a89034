package io.flomd.engine;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.TaskName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reference model of the complete wait-for graph, rebuilt from commands and effects after each command. It compares all
 * pairs of requests, so it needs no assumptions about which events can form a cycle.
 */
final class WaitForGraph implements EngineObserver {
    private final long maxOvertakes;
    private final Map<Key, Request> requests = new LinkedHashMap<>();
    /**
     * The edges that certainly exist between waiting requests, each with the time in microseconds at which it appeared.
     */
    private Map<Edge, Long> certain = Map.of();

    private Map<Edge, Long> possible = Map.of();
    private long arrivals;
    /** For each task, the latest request that the task or one of its nested tasks has made. */
    private final Map<String, Key> latest = new HashMap<>();

    record Key(SessionId session, long number) {}

    /** An edge of the graph: request {@code from} cannot be granted until request {@code to} has stopped waiting. */
    private record Edge(Key from, Key to) {}

    private static final class Request {
        final Key key;
        final ResourceName name;
        final LockMode mode;
        final long arrival;
        final boolean isLeased;

        @Nullable
        String task;

        boolean holds;
        boolean waits;
        long overtakes;

        Request(Key key, AcquireRequest asked, boolean isLeased, long arrival) {
            this.key = key;
            this.name = asked.resource();
            this.mode = asked.mode();
            this.task = asked.task();
            this.arrival = arrival;
            this.isLeased = isLeased;
        }

        boolean isRelatedTo(Request other) {
            return name.isSameOrBelow(other.name) || other.name.isSameOrBelow(name);
        }

        boolean excludes(Request other) {
            return holds && !mode.isCompatibleWith(other.mode) && isRelatedTo(other);
        }
    }

    /** @param maxOvertakes overtaking limit of the table; -1 if there is none */
    WaitForGraph(long maxOvertakes) {
        this.maxOvertakes = maxOvertakes;
    }

    boolean isWaiting(Key key) {
        Request request = requests.get(key);
        return request != null && request.waits;
    }

    boolean isHeld(Key key) {
        Request request = requests.get(key);
        return request != null && request.holds;
    }

    /**
     * Whether a real flom command with this task name could make a request now. A nested command starts only after its
     * enclosing command holds its lock, and the enclosing command makes no further requests while the nested one runs.
     */
    boolean mayAsk(@Nullable String task) {
        return task == null
                || requests.values().stream()
                        .noneMatch(other -> other.task != null
                                && (other.task.startsWith(task + ":")
                                        || (other.waits && task.startsWith(other.task + ":"))));
    }

    boolean isInCycle(Key key, boolean isCertain) {
        return reaches(key, key, (isCertain ? certain : possible).keySet());
    }

    /** Whether there is a cycle, ignoring the given requests and any edges that appeared after the given time. */
    boolean hasCycle(boolean isCertain, long sinceMicros, Collection<Key> without) {
        Map<Edge, Long> old = new LinkedHashMap<>(isCertain ? certain : possible);
        old.entrySet()
                .removeIf(edge -> edge.getValue() > sinceMicros
                        || without.contains(edge.getKey().from)
                        || without.contains(edge.getKey().to));
        return old.keySet().stream().anyMatch(edge -> reaches(edge.to, edge.from, old.keySet()));
    }

    private static boolean reaches(Key from, Key to, Set<Edge> edges) {
        Set<Key> seen = new HashSet<>();
        Deque<Key> left = new ArrayDeque<>(List.of(from));
        while (!left.isEmpty()) {
            Key next = left.remove();
            for (Edge edge : edges) {
                if (edge.from.equals(next) && seen.add(edge.to)) {
                    left.add(edge.to);
                }
            }
        }
        return seen.contains(to) || (from.equals(to) && edges.contains(new Edge(from, to)));
    }

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        if (command instanceof LockCommand.Acquire asked) {
            ask(new Key(asked.session(), asked.number()), asked.request(), false);
        } else if (command instanceof LeaseCommand.Acquire asked) {
            ask(new Key(asked.key().session(), asked.number()), asked.request(), true);
        }
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.Enqueued waits) {
                get(waits.session(), waits.request()).waits = true;
            } else if (effect instanceof LockEffect.Granted granted) {
                grant(get(granted.session(), granted.request()));
            } else if (effect instanceof LockEffect.Refused refused) {
                requests.remove(new Key(refused.session(), refused.request()));
            } else if (effect instanceof LockEffect.WaitEnded ended) {
                requests.remove(new Key(ended.session(), ended.request()));
            } else if (effect instanceof LockEffect.Released released) {
                requests.remove(new Key(released.session(), released.request()));
            }
        }
        certain = edges(certain, command.nowMicros(), true);
        possible = edges(possible, command.nowMicros(), false);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("edges " + possible.keySet());
        for (Request request : requests.values()) {
            text.append('\n').append(request.holds ? "held: " : "awaited: ").append(request.key);
            text.append(' ').append(request.name).append(' ').append(request.mode);
            text.append(" by ").append(request.task).append(", overtaken ").append(request.overtakes);
        }
        return text.toString();
    }

    private Request get(SessionId session, long number) {
        Request request = requests.get(new Key(session, number));
        if (request == null) {
            // Throw an AssertionError, because the engine would swallow a runtime exception from an observer.
            throw new AssertionError("request " + number + " of " + session + " is unknown");
        }
        return request;
    }

    private void ask(Key key, AcquireRequest asked, boolean isLeased) {
        for (Request earlier : requests.values()) {
            if (earlier.waits && asked.task() != null && asked.task().equals(earlier.task)) {
                // A task makes one request at a time, so a new request means that the task has abandoned its earlier
                // one.
                earlier.task = null;
            }
        }
        for (String task = asked.task(); task != null; task = TaskName.outerOf(task)) {
            latest.put(task, key);
        }
        requests.put(key, new Request(key, asked, isLeased, arrivals++));
    }

    private void grant(Request granted) {
        granted.waits = false;
        granted.holds = true;
        for (Request waiter : requests.values()) {
            if (waiter.waits && waiter.arrival < granted.arrival && waiter.isRelatedTo(granted)) {
                waiter.overtakes++;
            }
        }
    }

    private Map<Edge, Long> edges(Map<Edge, Long> before, long nowMicros, boolean isCertain) {
        Map<Edge, Long> edges = new LinkedHashMap<>();
        List<Request> waiters = new ArrayList<>(requests.values());
        waiters.removeIf(request -> !request.waits || !request.name.type().hasModes());
        for (Request waiter : waiters) {
            for (Request other : requests.values()) {
                boolean isExcluded = other.excludes(waiter);
                for (Request next : waiters) {
                    if (isExcluded
                            ? keeps(next, other, waiter, isCertain)
                            : next == other && comesFirst(next, waiter)) {
                        Edge edge = new Edge(waiter.key, next.key);
                        edges.put(edge, before.getOrDefault(edge, nowMicros));
                    }
                }
            }
        }
        return edges;
    }

    private boolean comesFirst(Request earlier, Request waiter) {
        return maxOvertakes >= 0
                && earlier.overtakes >= maxOvertakes
                && earlier.arrival < waiter.arrival
                && earlier.isRelatedTo(waiter);
    }

    /**
     * Whether {@code holder}, which blocks {@code waiter}, keeps its lock for as long as the request {@code other} is
     * waiting.
     */
    private boolean keeps(Request other, Request holder, Request waiter, boolean isCertain) {
        String task = holder.task;
        if (task != null && other.task != null) {
            boolean isWithin = other.task.startsWith(task + ":") && (!isCertain || other.key.equals(latest.get(task)));
            return (isWithin || other.task.equals(task)) && !(isCertain && task.equals(waiter.task));
        }
        return !isCertain
                && other.arrival > holder.arrival
                && other.key.session.equals(holder.key.session)
                && !other.isLeased;
    }
}
