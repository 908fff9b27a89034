package io.flomd.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.ReferenceLockTable;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that every short sequence of commands for one resource has the same effects on the table as on the reference
 * table.
 */
@Tag("slow")
class LockTableExhaustiveTest {
    private static final ResourceName RESOURCE = ResourceName.of("a");
    private static final LockMode[] MODES = {LockMode.PR, LockMode.EX, LockMode.CW};
    private static final long NOW_MICROS = 1_700_000_000_000_000L;

    /** An action of a session. */
    private interface Move {
        List<LockCommand> commands(Client client);
    }

    /** A client with its current session. */
    private static final class Client {
        private final SessionCommands commands;
        private final int node;
        private int sessions;

        Client(SessionCommands commands, int node) {
            this.commands = commands;
            this.node = node;
        }

        SessionId session() {
            return new SessionId(node, sessions);
        }

        LockCommand open() {
            sessions++;
            return SessionCommands.open(session(), NOW_MICROS);
        }
    }

    private record Step(int session, Move move) {}

    @ParameterizedTest
    @CsvSource({"2, 5, 16", "2, 4, 0", "3, 4, 1"})
    void matchesReferenceModelOnEveryShortCommandSequence(int sessions, int length, int maxOvertakes) {
        LockLimits limits = TestLimits.of(10, 10, 10, maxOvertakes, 10);
        extend(new ArrayList<>(), moves(), sessions, length, limits);
    }

    /**
     * Checks every sequence that begins with {@code steps} and has at most {@code length} steps. If a step does not
     * change the table, the sequence is not extended further.
     */
    private static void extend(List<Step> steps, List<Move> moves, int sessions, int length, LockLimits limits) {
        if (!steps.isEmpty() && !changesTheTable(steps, sessions, limits) || steps.size() == length) {
            return;
        }
        // Sessions are interchangeable, so skip sequences in which a session acts before all lower-numbered ones have
        // acted.
        int acting = steps.stream().mapToInt(Step::session).max().orElse(0);
        for (int session = 1; session <= Math.min(acting + 1, sessions); session++) {
            for (Move move : moves) {
                steps.add(new Step(session, move));
                extend(steps, moves, sessions, length, limits);
                steps.remove(steps.size() - 1);
            }
        }
    }

    private static List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        for (LockMode mode : MODES) {
            for (boolean mayWait : new boolean[] {true, false}) {
                AcquireRequest request = new AcquireRequest(RESOURCE, mode, 0, mayWait, true, 0);
                moves.add(client -> List.of(client.commands.acquire(client.session(), NOW_MICROS, request)));
            }
        }
        moves.add(client -> List.of(client.commands.release(client.session(), NOW_MICROS, RESOURCE, false)));
        moves.add(client -> List.of(client.commands.close(client.session(), NOW_MICROS), client.open()));
        return moves;
    }

    /**
     * Checks the last step against the reference table, and returns whether that step changed the table. The earlier
     * steps were already checked as shorter sequences.
     */
    private static boolean changesTheTable(List<Step> steps, int sessions, LockLimits limits) {
        LockTable table = new LockTable(limits, TableZone.UTC, 1);
        ReferenceLockTable reference = new ReferenceLockTable(limits, ZoneOffset.UTC, 1);
        List<LockCommand> before = commands(steps.subList(0, steps.size() - 1), sessions);
        List<LockCommand> all = commands(steps, sessions);
        for (LockCommand command : before) {
            reference.apply(command);
            table.apply(command);
        }
        LockView view = WholeTable.view(table);
        for (LockCommand command : all.subList(before.size(), all.size())) {
            assertEquals(reference.apply(command), table.apply(command), () -> "effects of " + command + " in " + all);
        }
        assertEquals(reference.view(), WholeTable.view(table), () -> "view after " + all);
        return !WholeTable.view(table).equals(view);
    }

    private static List<LockCommand> commands(List<Step> steps, int sessions) {
        SessionCommands numbered = new SessionCommands();
        List<LockCommand> commands = new ArrayList<>();
        List<Client> clients = new ArrayList<>();
        for (int node = 1; node <= sessions; node++) {
            Client client = new Client(numbered, node);
            clients.add(client);
            commands.add(client.open());
        }
        for (Step step : steps) {
            commands.addAll(step.move().commands(clients.get(step.session() - 1)));
        }
        return commands;
    }
}
