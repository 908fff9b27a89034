package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.ChangedSource;
import io.flomd.testing.ChangedSource.Change;
import io.flomd.testing.Seeds;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the {@link ClientSimulation}, and shows that it finds faults that are planted in the state machines. */
class ClientSimulationTest {
    private static final int RUNS = 300;
    private static final String SOURCES = "src/main/java/io/flomd/";
    private static final String SESSION = "client/connection/ConnectionSession";

    enum Fault {
        LEASE_COUNTED_FROM_THE_ANSWER(
                814, "client/lease/LeaseSession", "onConfirmed", "sentNanos", "nowNanos", "that has ended"),
        LEASE_ENDED_WHILE_HOLDERS_STOP(
                382, "client/lease/AbandonedLeases", "onWorkEnded", "allMatch", "true", "that has ended"),
        ONE_LONG_ATTEMPT(
                564, "client/failover/Failover", "leaseAnswerNanos", "max", "remainingNanos", "could have renewed"),
        LATE_ANSWERS_IGNORED(1587, "client/lease/LeaseLinks", "MAX_LINKS", "", "1", "could have renewed"),
        NO_WAIT_FOR_A_SERVER(0, "client/failover/Patience", "of", "mayWait", "false", "has given up"),
        PROMISE_CONFIRMED_BUT_STILL_TRUSTED(
                801,
                "client/lease/LeaseValidity",
                "untilNanos",
                "untilNanos",
                "(heard > 0 ? trust.confirmedNanos() + 90_000_000_000L : $)",
                "that has ended"),
        PROMISE_TO_LEASE_NOT_HONOURED(667, "table/Leases", "runDeadline", "prolongs", "false", "that has ended"),
        RESUMPTION_TAKEN_AS_CONFIRMATION(
                202, "table/SessionCleanup", "end", "keeps", "(session.promise = null) != null", "was released while"),
        LAST_NODE_PROMISES_NOTHING(
                327, "cluster/Departure", "update", "nodesAboutToLoseMajority", "List.of()", "has noticed a restart"),
        CONNECTION_COUNTED_FROM_THE_ANSWER(274, SESSION, "onAnswer", "sentNanos", "nowNanos", "was released while"),
        SOCKET_CLOSED_WHILE_HOLDERS_STOP(266, SESSION, "onTime", "LINGERING", "State.ENDED", "was released while"),
        PROMISE_TRUSTED_AFTER_RESUMPTION(866, SESSION, "resume", "clock", "SessionClock unused", "was released while"),
        RELEASES_NOT_REPEATED(216, SESSION, "resume", "takeAll", "List.of()", "stays taken"),
        SESSION_ENDED_WHILE_ONE_JOB_STOPS(8, SESSION, "onWorkEnded", "remove", "holders.clear()", "was released while"),
        LATE_RELEASE_DROPPED(23, SESSION, "claimSearch", "isSearching", "true", "stays taken"),
        STOP_TIME_IGNORED_AFTER_DEAD_PROXY(
                6, "table/SessionCleanup", "close", "appliesAfter", "false", "was released while"),
        STOP_TIME_IGNORED_AFTER_REVOCATION(
                1, "table/StoppingLocks", "wouldStop", "micros", "0", "was released while its job stops"),
        STOP_TIME_NOT_STATED(1, SESSION, "announcing", "stopTime", "null", "was released while"),
        NO_FAREWELL(10, SESSION, "takeFarewell", "FAREWELL", "null", "revoked holder has stopped"),
        SOCKET_CLOSED_BEFORE_THE_FAREWELL(
                43, SESSION, "lingersUntilNanos", "max", "clock.endNanos()", "revoked holder has stopped"),
        REQUESTS_NOT_SENT_AGAIN(
                222, "client/lease/SessionRequests", "attach", "resend", "request -> {}", "has not ended");

        /**
         * The seed at which the search begins. A change to the simulation makes the search longer, but does not fail
         * it.
         */
        private final long firstSeed;

        private final String type;
        private final String declaration;
        private final String used;
        private final String replacement;
        private final String violation;

        Fault(long firstSeed, String type, String declaration, String used, String replacement, String violation) {
            this.firstSeed = firstSeed;
            this.type = type;
            this.declaration = declaration;
            this.used = used;
            this.replacement = replacement;
            this.violation = violation;
        }
    }

    /** Maps a seed to its violation, or to an empty text. It is public for the class loader of the changed source. */
    public static final class Run implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            try {
                new ClientSimulation(new Random(seed * 0x9E3779B97F4A7C15L)).run();
                return "";
            } catch (AssertionError e) {
                return String.valueOf(e.getMessage());
            }
        }
    }

    @Test
    void clientsAreSafeKeepTheirLocksAndEndEveryRequest() {
        Map<SimulatedApplication.Outcome, Integer> seen = new EnumMap<>(SimulatedApplication.Outcome.class);
        Seeds.checkEach(
                RUNS,
                random -> new ClientSimulation(random).run().outcomes.forEach(one -> seen.merge(one, 1, Integer::sum)));
        System.out.println("outcomes of the jobs: " + seen);
        if (!Seeds.isSingle()) {
            assertThat(seen).containsOnlyKeys(SimulatedApplication.Outcome.values());
        }
    }

    @Test
    void sameSeedProducesSameOutcomes() {
        assertThat(new ClientSimulation(new Random(7)).run().outcomes)
                .isEqualTo(new ClientSimulation(new Random(7)).run().outcomes);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    @SuppressWarnings("unchecked") // the class is Run, from another class loader
    void findsPlantedFault(Fault fault) throws ReflectiveOperationException {
        Change change = new Change(SOURCES + fault.type + ".java", fault.declaration, fault.used, fault.replacement);
        LongFunction<String> run = (LongFunction<String>) new ChangedSource(List.of(change))
                .loadClass(Run.class.getName())
                .getConstructor()
                .newInstance();
        OptionalLong seed = LongStream.range(fault.firstSeed, 2_000)
                .filter(one -> run.apply(one).contains(fault.violation))
                .findFirst();
        assertThat(seed).as("a seed that finds %s", fault).isPresent();
        System.out.println(fault + " is found with seed " + seed.getAsLong() + ": " + run.apply(seed.getAsLong()));
        assertThat(new Run().apply(seed.getAsLong())).isEmpty();
    }
}
