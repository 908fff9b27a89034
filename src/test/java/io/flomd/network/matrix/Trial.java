package io.flomd.network.matrix;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** One run of a plan. It deploys the servers, lines up the jobs of each cell, causes the fault and watches the jobs. */
final class Trial {
    /** The fault strikes within this time after a handover has begun. */
    private static final int HANDOVER_WINDOW_MILLIS = 200;

    private final List<Lineup> lineups = new ArrayList<>();
    private final List<Contest> contests = new ArrayList<>();
    private final Plan plan;
    private final Fault fault;
    private final String options;
    private final Random random;
    private final Programs programs;
    private final Cores cores;
    private Deployment site;
    private long struck;
    private long stopFrom;
    private long nextFrom;
    private boolean isServing = true;

    Trial(Plan plan, long seed, Programs programs, Cores cores) {
        this.plan = plan;
        this.programs = programs;
        this.cores = cores;
        fault = plan.fault();
        options = "'-Dmatrix=" + plan.selection() + "' -Dseed=" + seed;
        random = new Random(options.hashCode());
    }

    /** Runs the trial in an empty folder, and returns the verdict of each cell. */
    Map<Cell, Verdict> run(Path folder) throws IOException {
        try {
            cores.admit(() -> setUp(folder));
            strikeAtRandomTime();
            if (fault.isOrderlyDowntime()) {
                Pause.until(struck + Outage.downtime(fault));
                // The servers must be back within their grace time, so they cannot wait for all other trials.
                cores.useNext(this::endOutage);
            }
            Map<Contest, Timeline> timelines = watch();
            return lineups.stream()
                    .collect(Collectors.toMap(lineup -> lineup.cell, lineup -> judge(lineup, timelines)));
        } catch (IOException | RuntimeException | AssertionError e) {
            Verdict verdict = untested(e);
            return plan.cells().stream().collect(Collectors.toMap(cell -> cell, cell -> verdict));
        } finally {
            if (site != null) {
                site.close();
            }
        }
    }

    private void setUp(Path folder) throws IOException {
        cores.use(() -> site = new Deployment(plan.layout(), plan.launch(), fault, folder, programs));
        site.confineHolders(true);
        for (Cell cell : plan.cells()) {
            Lineup lineup = new Lineup(cell, site, programs, Files.createTempDirectory(folder, "jobs"));
            lineups.add(lineup);
            contests.addAll(lineup.contests);
            cores.use(lineup::start);
        }
        site.confineHolders(false);
    }

    private void strikeAtRandomTime() throws IOException {
        if (plan.has(Moment.HOLDING)) {
            Pause.until(System.currentTimeMillis() + random.nextLong(Timers.HEARTBEAT));
        }
        long deadline = System.currentTimeMillis() + Job.START_LIMIT.toMillis();
        while (struck == 0) {
            if (System.currentTimeMillis() > deadline) {
                throw new IllegalStateException("The cluster keeps changing its leader.");
            }
            site.restoreLeader();
            if (hasTimedStarts()) {
                site.awaitIdle();
                cores.useTimed(this::strikeUnderPlannedLeader);
            } else {
                cores.use(this::strikeUnderPlannedLeader);
            }
        }
    }

    /** Whether the time for the next job includes the start of its process, which needs the cores. */
    private boolean hasTimedStarts() {
        return plan.has(Moment.STARTING) && !fault.isOutage();
    }

    /** The cluster may have held an election while this trial waited for its turn. */
    private void strikeUnderPlannedLeader() throws IOException {
        if (site.hasPlannedLeader()) {
            strike();
        }
    }

    /** Causes the fault, and keeps the cores for a returning server, for immediate handovers and for timed starts. */
    private void strike() throws IOException {
        site.markTerm();
        if (fault == Fault.CLIENT_KILLED) {
            awaitGapBetweenHeartbeats();
        } else if (fault == Fault.FLOM_KILLED) {
            contests.forEach(contest -> contest.holder().findJvm());
        }
        lineups.forEach(Lineup::requireIntact);
        lineups.forEach(Lineup::beforeFault);
        Pause.until(System.currentTimeMillis() + random.nextInt(HANDOVER_WINDOW_MILLIS));
        struck = System.currentTimeMillis();
        fault.strike(site, contests);
        if (fault == Fault.DISK_FILLS) {
            // A full disk does no harm until a write fails.
            struck = System.currentTimeMillis();
        }
        cores.onFault(struck);
        stopFrom = struck;
        nextFrom = struck;
        lineups.forEach(Lineup::afterFault);
        if (fault.isOrderlyDowntime()) {
            return;
        }
        if (fault.isOutage()) {
            endOutage();
        }
        awaitDecisions(contests.stream()
                .filter(contest -> contest.isHandedOverAtOnce()
                        || (hasTimedStarts() && contest.cell().moment() == Moment.STARTING))
                .toList());
    }

    /** The server cannot detect the crash of a process that dies with an unread heartbeat or during a renewal. */
    private void awaitGapBetweenHeartbeats() {
        Heartbeats.awaitGap(
                site.holderHost,
                contests.stream()
                        .filter(contest -> contest.client().endsWithItsProcess()
                                && contest.promise().nextMillis() < Timers.STOP_TIME)
                        .map(contest -> contest.holder().pid())
                        .toList());
    }

    private void endOutage() throws IOException {
        isServing = new Outage(site).end(fault, struck);
        nextFrom = System.currentTimeMillis();
    }

    /**
     * Waits until every promise has been kept or is overdue, and returns the times by which each contest is judged. The
     * lease of {@code --once-per} is far longer than the others, so the other clients finish first.
     */
    private Map<Contest, Timeline> watch() throws IOException {
        List<Contest> runs = contests.stream()
                .filter(contest -> contest.client() == Client.ONCE_PER)
                .toList();
        List<Contest> others =
                contests.stream().filter(contest -> !runs.contains(contest)).toList();
        if (!isServing) {
            return contests.stream().collect(Collectors.toMap(contest -> contest, contest -> timeline(contest, 0)));
        }
        boolean frozen = fault == Fault.CLIENT_FROZEN;
        // A fault that ends here must first have outlasted the longest lease.
        awaitDecisions(frozen || site.hasHangingDisk() ? contests : others);
        int elections = site.extraElections();
        if (frozen) {
            cores.useTimed(this::resumeHolders);
        } else {
            site.resume();
        }
        finish(others);

        awaitDecisions(runs);
        int electionsOfRuns = site.extraElections();
        finish(runs);
        runs.forEach(run -> run.latecomer().start());
        awaitEnd(runs);
        return contests.stream()
                .collect(Collectors.toMap(
                        contest -> contest,
                        contest -> timeline(contest, runs.contains(contest) ? electionsOfRuns : elections)));
    }

    /** Lets the frozen holders continue, and gives them their time to stop or to release their locks. */
    private void resumeHolders() throws IOException {
        site.resume();
        stopFrom = System.currentTimeMillis();
        Pause.until(stopFrom + Timers.KILL_AFTER);
    }

    /** Locks are revoked one after another, so the clock of each contest starts with the request for its own lock. */
    private Timeline timeline(Contest contest, int extraElections) {
        long delay = site.revocationDelay(contests.indexOf(contest));
        return new Timeline(stopFrom + delay, nextFrom + delay, extraElections);
    }

    private void awaitDecisions(List<Contest> group) {
        group.forEach(contest -> watchUntil(group, contest.nextDeadline(timeline(contest, 0)), contest::isDecided));
    }

    private void finish(List<Contest> group) throws IOException {
        for (Contest contest : group) {
            watchUntil(
                    group,
                    contest.holderDeadline(timeline(contest, 0)),
                    () -> !contest.holder().isRunning());
        }
        // Each handover is timed. If dozens began at once, the slowest would measure the CPU time of them all.
        cores.useTimed(() -> group.forEach(Contest::finish));
        awaitEnd(group);
    }

    private static void watchUntil(List<Contest> group, long deadline, BooleanSupplier condition) {
        Pause.until(deadline, () -> {
            group.forEach(Contest::replaceFailedWaiter);
            group.forEach(Contest::repeatCrontabLine);
            return condition.getAsBoolean();
        });
    }

    private static void awaitEnd(List<Contest> group) {
        Pause.until(System.currentTimeMillis() + Contest.KEEP_MILLIS, () -> {
            group.forEach(Contest::replaceFailedWaiter);
            return group.stream().allMatch(Contest::hasEnded);
        });
    }

    private Verdict judge(Lineup lineup, Map<Contest, Timeline> timelines) {
        Set<Violation> ofServer = Judge.outage(
                fault, isServing ? OptionalLong.of(nextFrom - struck - site.drainMillis()) : OptionalLong.empty());
        List<String> lines = new ArrayList<>(List.of(options));
        lines.add("  outage: %d ms; extra elections: %d %s"
                .formatted(nextFrom - struck, timelines.get(contests.get(0)).extraElections(), ofServer));
        boolean passed = ofServer.isEmpty();
        for (Contest contest : lineup.contests) {
            lines.add(contest.describe(struck, timelines.get(contest)));
            passed &= contest.violations(timelines.get(contest)).isEmpty();
        }
        if (!passed) {
            lines.add("The fault struck at " + Instant.ofEpochMilli(struck) + ".");
            lines.add(lineup.output());
            lines.add(site.logs());
        }
        return new Verdict(passed ? Verdict.Kind.PASSED : Verdict.Kind.VIOLATED, String.join("\n", lines));
    }

    private Verdict untested(Throwable cause) {
        StringWriter trace = new StringWriter();
        cause.printStackTrace(new PrintWriter(trace));
        String problem = struck == 0 ? "The setup failed before the fault." : "The trial broke off during the fault.";
        return new Verdict(
                Verdict.Kind.UNTESTED, problem + " " + options + "\n" + trace + (site == null ? "" : site.logs()));
    }
}
