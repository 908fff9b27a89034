package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.LockLostException;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.spring.TransactionProgram.Call;
import io.flomd.spring.TransactionProgram.Lose;
import io.flomd.spring.TransactionProgram.Methods;
import io.flomd.spring.TransactionProgram.Simple;
import io.flomd.spring.TransactionProgram.Step;
import io.flomd.table.model.LockView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs one {@link TransactionProgram}, and checks it using only the state of the server and the database. */
final class TransactionRun {
    /** The violations that a run can detect. */
    enum Fault {
        WRITE_WITHOUT_LOCK,
        WAIT_FOR_ITSELF,
        KEEP_TIME_IGNORED,
        LOCK_HELD_TOO_LONG,
        UNEXPECTED_EXCEPTION
    }

    private record Need(String name, LockMode mode) {
        boolean covers(Need other) {
            return (other.name + "/").startsWith(name + "/") && (mode == LockMode.EX || mode == other.mode);
        }

        boolean blocks(Need other) {
            return ((other.name + "/").startsWith(name + "/") || name.startsWith(other.name + "/"))
                    && !mode.isCompatibleWith(other.mode);
        }
    }

    /** A description of the first occurrence of each fault. */
    final Map<Fault, String> faults = new EnumMap<>(Fault.class);

    int commits;
    int commitsRefused;

    private final TestServer server;
    private final FlomClient client;
    private final JdbcTemplate database;
    private final Function<Call, Methods> beans;

    private final List<Need> running = new ArrayList<>();
    private final List<Need> ofTransactions = new ArrayList<>();
    private final List<Need> kept = new ArrayList<>();
    /**
     * Maps each uncommitted row to the locks that the row needs, and each needed lock to the fencing tokens that
     * covered it when the row was written.
     */
    private final Map<Integer, Map<Need, Set<Long>>> uncommitted = new HashMap<>();

    private int rows;
    private boolean hasLost;

    TransactionRun(TestServer server, FlomClient client, JdbcTemplate database, Function<Call, Methods> beans) {
        this.server = server;
        this.client = client;
        this.database = database;
        this.beans = beans;
    }

    void run(List<Step> program) {
        try {
            run(program, false);
        } catch (Exception e) {
            judge(e);
        }
        Thread.interrupted();
        checkNothingElseIsHeld();
        holders().forEach(this::revoke);
        database.update("delete from writes");
    }

    private void run(List<Step> steps, boolean isBody) throws Exception {
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (step instanceof Call call) {
                int end = endOfBody(steps, i);
                call(call, steps.subList(i + 1, end));
                i = end;
            } else if (step instanceof Lose lose) {
                lose(lose.choice());
            } else if (step == Simple.INSERT) {
                insert();
            } else if (step == Simple.THROW && isBody) {
                throw new ArithmeticException("a step of the program");
            } else if (step == Simple.THROW_CHECKED && isBody) {
                throw new IOException("a step of the program");
            }
        }
    }

    private static int endOfBody(List<Step> steps, int call) {
        int depth = 0;
        for (int i = call; i < steps.size(); i++) {
            depth += steps.get(i) instanceof Call ? 1 : steps.get(i) == Simple.RETURN ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return steps.size();
    }

    private void call(Call call, List<Step> body) throws Exception {
        List<Need> needs = call.names().stream()
                .map(name -> new Need(name, call.form().mode))
                .toList();
        boolean mayBeKept = hasLost ? !kept.isEmpty() : needs.stream().anyMatch(this::isKept);
        boolean isReentrant = !hasLost && needs.stream().allMatch(this::isRunning);
        if (mayBeKept && !isReentrant && !call.form().skips() && !needs.isEmpty()) {
            // Skip this call. A lock that it needs may still be kept for its keep time, so the call would
            // legitimately wait for an hour.
            return;
        }
        boolean mustSkip = !hasLost && needs.stream().anyMatch(need -> isKept(need) && !isRunning(need));
        boolean[] hasRun = {false};
        try {
            TransactionProgram.invoke(beans.apply(call), call, () -> {
                hasRun[0] = true;
                if (mustSkip) {
                    faults.putIfAbsent(Fault.KEEP_TIME_IGNORED, call + " ran although " + kept + " are kept");
                }
                runBody(call, needs, body);
            });
            if (!hasRun[0] && (isReentrant || !mayBeKept)) {
                faults.putIfAbsent(Fault.WAIT_FOR_ITSELF, call + " was skipped");
            }
        } catch (Exception e) {
            if (!hasRun[0] && !(e instanceof LockNotAcquiredException)) {
                // The method did not run because Spring rejected its transaction propagation, but the method's lock had
                // already been acquired.
                holdUntilTransactionEnds(needs);
                keep(call, needs);
            }
            judge(e);
            if (!call.catches()) {
                throw e;
            }
        }
        checkNothingElseIsHeld();
    }

    private void runBody(Call call, List<Need> needs, List<Step> body) throws Exception {
        holdUntilTransactionEnds(needs);
        running.addAll(needs);
        try {
            run(body, true);
        } finally {
            running.subList(running.size() - needs.size(), running.size()).clear();
            keep(call, needs);
        }
    }

    private void keep(Call call, List<Need> needs) {
        if (call.form().keeps()) {
            kept.addAll(needs);
        }
    }

    private void holdUntilTransactionEnds(List<Need> needs) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return;
        }
        ofTransactions.addAll(needs);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                needs.forEach(ofTransactions::remove);
            }
        });
    }

    private boolean isKept(Need need) {
        return kept.stream().anyMatch(need::blocks);
    }

    private boolean isRunning(Need need) {
        return running.stream().anyMatch(outer -> outer.covers(need));
    }

    private void judge(Exception e) {
        if (e instanceof LockNotAcquiredException refusal) {
            // After a lock is lost, the thread uses a new task name, so the server may legitimately refuse to upgrade
            // the locks that the thread acquired earlier.
            if (!hasLost || refusal.reason() != LockNotAcquiredException.Reason.IMPOSSIBLE) {
                faults.putIfAbsent(Fault.WAIT_FOR_ITSELF, e.toString());
            }
        } else if (hasLost
                && (e instanceof LockLostException
                        || e instanceof LockLostAfterCommitException
                        || e instanceof CancellationException)) {
            commitsRefused += uncommitted.isEmpty() ? 0 : 1;
        } else if (!(e instanceof ArithmeticException
                || e instanceof IOException
                || e instanceof CannotCreateTransactionException
                || e instanceof IllegalTransactionStateException
                || e instanceof UnexpectedRollbackException)) {
            faults.putIfAbsent(Fault.UNEXPECTED_EXCEPTION, e.toString());
        }
    }

    private void insert() {
        int row = rows++;
        List<LockView.Holder> holders = holders();
        Map<Need, Set<Long>> tokens = new HashMap<>();
        running.forEach(need -> tokens.put(need, tokens(holders, need)));
        database.update("insert into writes values (?)", row);
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            uncommitted.put(row, tokens);
        } else if (!hasLost && tokens.containsValue(Set.of())) {
            // An auto-committed write without a lock is a fault only if no lock has been lost, because nothing can
            // prevent such a write after a loss.
            faults.putIfAbsent(Fault.WRITE_WITHOUT_LOCK, "row " + row + " was written with " + tokens);
        }
    }

    /** Checks that each newly committed row was covered by the same locks from its write to its commit. */
    void onCommitted(List<Integer> visible) {
        List<LockView.Holder> holders = holders();
        for (Integer row : visible) {
            Map<Need, Set<Long>> before = uncommitted.remove(row);
            if (before != null) {
                commits += before.isEmpty() ? 0 : 1;
                before.forEach((need, tokens) -> {
                    if (tokens(holders, need).stream().noneMatch(tokens::contains)) {
                        faults.putIfAbsent(Fault.WRITE_WITHOUT_LOCK, "row " + row + " was committed without " + need);
                    }
                });
            }
        }
    }

    private static Set<Long> tokens(List<LockView.Holder> holders, Need need) {
        return holders.stream()
                .filter(holder -> new Need(holder.name().text(), holder.mode()).covers(need))
                .map(LockView.Holder::token)
                .collect(Collectors.toSet());
    }

    private void checkNothingElseIsHeld() {
        for (LockView.Holder holder : holders()) {
            Need held = new Need(holder.name().text(), holder.mode());
            boolean isExcused = hasLost && !kept.isEmpty();
            if (!isExcused && !running.contains(held) && !ofTransactions.contains(held) && !kept.contains(held)) {
                faults.putIfAbsent(Fault.LOCK_HELD_TOO_LONG, held.toString());
            }
        }
    }

    private void lose(int choice) {
        List<LockView.Holder> holders = holders();
        if (!holders.isEmpty()) {
            hasLost = true;
            revoke(holders.get(choice % holders.size()));
            awaitMessages();
        }
    }

    private void revoke(LockView.Holder holder) {
        server.engine.revoke(holder.session(), holder.name(), holder.request(), "taken by a test");
    }

    private List<LockView.Holder> holders() {
        awaitMessages();
        return server.view().resources().stream()
                .flatMap(resource -> resource.holders().stream())
                .filter(holder -> holder.name().text().startsWith("/r"))
                .sorted(Comparator.comparingLong(LockView.Holder::token))
                .toList();
    }

    /**
     * Makes a round trip to the server, so that all earlier releases and loss notices on the connection have been
     * processed.
     */
    private void awaitMessages() {
        client.acquireUninterruptibly(LockRequest.of("/probe").withMode(LockMode.NL))
                .release();
    }
}
