package io.flomd.requests;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Performs each step of a script with real clients and with the reference, and waits until both agree. */
final class ScriptRun implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("script.timeout", 30));

    /**
     * The timeout that is used while a failing script is being shrunk. It is short, because shrinking produces many
     * mismatches and each is detected only when the timeout expires.
     */
    private static final Duration SHRINKING_TIMEOUT = Duration.ofSeconds(1);

    private final ReferenceClients reference = new ReferenceClients();
    private final Board board;
    private final ScriptServer server;
    private final Consumer<String> seen;
    private final List<Party> parties = new ArrayList<>();
    private final Map<Integer, Party> byClient = new HashMap<>();
    private final Map<Integer, Party> byRequest = new HashMap<>();

    private ScriptRun(Script script, HttpService http, Path longLeaseConfig, Consumer<String> seen) {
        this.board = new Board(script.isShrunk() ? SHRINKING_TIMEOUT : TIMEOUT);
        this.server = new ScriptServer(board, http, longLeaseConfig);
        this.seen = seen;
    }

    /**
     * @param seen receives the kind of each step that was performed and of each result that was verified
     * @throws AssertionError if the server or a client differs from the reference
     */
    static void check(Script script, HttpService http, Path longLeaseConfig, Consumer<String> seen) {
        try (ScriptRun run = new ScriptRun(script, http, longLeaseConfig, seen)) {
            boolean continues = script.steps().stream().allMatch(run::check);
            // Cancel the flom commands that are still waiting. Otherwise, each would get its lock and start its child
            // process when the other clients are closed.
            List<Integer> waiting = run.reference.waitingCommands();
            for (int i = waiting.size() - 1; i >= 0 && continues; i--) {
                continues = run.check(new Step.Release(waiting.get(i), false, 0));
            }
            seen.accept(continues ? "complete script" : "script ended by a race");
        }
    }

    /** Performs and verifies one step. Returns false if the script cannot continue. */
    private boolean check(Step step) {
        try {
            // Advance the clock by a minute before each step, so that all requests have different ages and the newest
            // request of a group is unambiguous.
            return advance(TableText.MINUTE_MICROS) && perform(step) && resolveDeadlocks();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("at " + step + ": " + e.getMessage(), e);
        }
    }

    /** Returns false if a request has stepped back, which the reference cannot follow. */
    private boolean resolveDeadlocks() {
        ScriptServer.Resolution resolution = server.resolveDeadlock();
        if (resolution == null || resolution.victim() < 0) {
            return resolution == null;
        }
        seen.accept("deadlock between clients");
        reference.refuseAsDeadlock(resolution.victim());
        return compare() && resolveDeadlocks();
    }

    private boolean advance(long micros) {
        reference.advance(micros);
        server.advance(micros);
        return compare();
    }

    private boolean perform(Step step) {
        if (!reference.isPossible(step)) {
            seen.accept("skipped");
            return true;
        }
        seen.accept(step.getClass().getSimpleName());
        if (step instanceof Step.Advance advance) {
            return advance(advance.hours() * TableText.HOUR_MICROS);
        } else if (step instanceof Ask ask) {
            ask(ask);
        } else if (step instanceof Step.Revoke revoke) {
            server.revoke(revoke, reference.claimOf(revoke));
            reference.perform(revoke);
        } else if (step instanceof Step.OfRequest about) {
            boolean expected = reference.perform(about);
            if (party(about.request()).perform(about) != expected) {
                throw new AssertionError("the step has to " + (expected ? "succeed" : "fail") + ", but has not");
            }
        } else {
            reference.drain(server.drain());
        }
        return compare();
    }

    private void ask(Ask ask) {
        if (reference.needsNewClient(ask)) {
            Party party = ask.via().isLibrary()
                    ? new LibraryParty(ask.via(), server, board)
                    : ask.via().isCommand() ? new CommandParty(server, board) : new HttpParty(server, board);
            parties.add(party);
            byClient.put(ask.client(), party);
        }
        byRequest.put(ask.id(), Objects.requireNonNull(byClient.get(ask.client())));
        int parent = ask.under() == null ? 0 : ask.under().request();
        Party.Relatives relatives = new Party.Relatives(
                reference.locks(parent),
                board.keys.getOrDefault(parent, ""),
                Stream.ofNullable(board.heldLocks.get(parent)).toList(),
                reference.beside(ask).stream()
                        .map(own -> Objects.requireNonNull(board.heldLocks.get(own)))
                        .toList());
        if (!relatives.beside().isEmpty()) {
            seen.accept("Ask beside");
        }
        reference.ask(ask);
        board.report(ask.id(), Result.WAITING);
        party(ask.id()).ask(ask, relatives);
    }

    private Party party(int request) {
        return Objects.requireNonNull(byRequest.get(request));
    }

    /**
     * Compares the server with the reference. Returns false if the reference cannot predict what the clients will do
     * next.
     */
    private boolean compare() {
        if (reference.hasRace()) {
            return false;
        }
        List<String> lines = reference.lines();
        board.await(() -> differenceInTable(lines));
        List<Integer> changed = reference.takeChanged();
        changed.forEach(request -> party(request).poll(request));
        Map<Integer, Result> results = reference.results();
        board.await(() -> {
            String difference = differenceInResults(results);
            return difference == null && !changed.isEmpty() ? differenceInTable(lines) : difference;
        });
        changed.forEach(request -> Objects.requireNonNull(results.get(request))
                .states()
                .forEach(state -> seen.accept(state.replaceFirst("^(held|taken) .*", "$1"))));
        return true;
    }

    private @Nullable String differenceInTable(List<String> expected) {
        List<String> lines = server.lines();
        if (lines.equals(expected)) {
            return null;
        }
        return "the server has\n    " + String.join("\n    ", lines) + "\nbut the reference has\n    "
                + String.join("\n    ", expected) + "\nand the clients have " + board.results;
    }

    private @Nullable String differenceInResults(Map<Integer, Result> expected) {
        for (Map.Entry<Integer, Result> one : expected.entrySet()) {
            Result result = Objects.requireNonNull(board.results.get(one.getKey()));
            if (!result.meets(one.getValue())) {
                return "the client of request " + one.getKey() + " has\n    " + result + "\nbut the reference has\n    "
                        + one.getValue();
            }
        }
        return null;
    }

    @Override
    public void close() {
        try (server) {
            parties.forEach(Party::close);
        }
    }
}
