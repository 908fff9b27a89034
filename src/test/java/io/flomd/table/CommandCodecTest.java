package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.resource.JobMessage;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.Disconnect;
import io.flomd.table.model.JobPause;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Parent;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.CompoundTraces;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Wish;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the binary encoding of commands, including corrupted input and the formats of earlier releases. */
class CommandCodecTest {
    private static final String UTC = "0655544302" + "ffffffffffffffffff01" + "0006555443";
    private static final int TRACES = 300;
    private static final SessionId ID = new SessionId(3, 1L << 40);
    private static final LeaseKey LEASE = new LeaseKey(Long.MIN_VALUE, -1);
    private static final ResourceName NAME = ResourceName.of("/a/ü");

    private static final AcquireOptions OPTIONS =
            new AcquireOptions(AcquireOptions.MAX_PRIORITY, "deploy", "phone1", "for a demo", true, 7);

    private final Occurrences seen = new Occurrences();

    /** Returns one command of each kind, with extreme values in its fields. */
    static List<LockCommand> oneOfEachKind() {
        SessionInfo info = new SessionInfo("tcp", "[2001:db8::7]:4711", null, Long.MAX_VALUE);
        TableZone zone = new TableZone(
                "Test/Zone",
                List.of(new TableZone.Period(Long.MIN_VALUE, -3600, "-01"), new TableZone.Period(-5, 19800, "IST")));
        AcquireRequest request = new AcquireRequest(NAME, LockMode.PW, Integer.MAX_VALUE, true, false, -1);
        return List.of(
                new LockCommand.OpenSession(ID, 7, info),
                new LockCommand.OpenSession(
                        ID, 7, info.withPrincipal("host.example").identifiedAs("m", "a job")),
                new LockCommand.Identify(ID, 1, 8, "machine \uD83D\uDD12", null),
                new LockCommand.Identify(ID, 1, 8, null, "anna@web1 job[7]"),
                new LockCommand.Acquire(ID, Long.MAX_VALUE, Long.MIN_VALUE, request),
                new LockCommand.Acquire(ID, 2, 8, request.ofTask("a").with(OPTIONS)),
                new LockCommand.Acquire(
                        ID,
                        2,
                        8,
                        Wish.of("a PR", "r.g g")
                                .beside(1, Long.MAX_VALUE)
                                .task("a")
                                .request()),
                new LockCommand.Acquire(ID, 2, 8, Wish.of("a PR").downgrading().request()),
                new LockCommand.Release(ID, 3, 9, NAME, true),
                new LockCommand.CloseSession(ID, 4, 10),
                new LockCommand.CloseSession(ID, 4, 10, Disconnect.PROCESS_ENDED),
                new LockCommand.StateStopTime(ID, 10, new StopTime(StopTime.MAX_MICROS, true)),
                new LockCommand.EndStopTime(ID, 10),
                new LockCommand.RevokeSession(ID, 11, "it is dead", true),
                new LockCommand.RevokeLock(ID, NAME, 2, 11, "it is dead", true),
                new LockCommand.RetireSession(ID, 5, 10),
                new LockCommand.RevokeSession(ID, 11, ""),
                new LockCommand.RevokeLock(ID, NAME, 3, 12, "why not"),
                new LockCommand.EndDeadlock(ID, NAME, 3, 12),
                new LockCommand.LoseNode(3, Long.MAX_VALUE, 12),
                new LockCommand.LoseSessions(3, 7, Long.MAX_VALUE, 12),
                new LockCommand.CountOutage(5, 12),
                new LockCommand.MakePromise(new SessionId(1, 2), 12, new LeaseKey(3, 4), 5),
                new LockCommand.EndPromise(new SessionId(1, 2), 12, 5),
                new LockCommand.EndPromise(new SessionId(1, 2), 12, 5, 77),
                new LockCommand.MakePromise(new SessionId(1, 2), 12, new LeaseKey(3, 4), 5, 77),
                new LockCommand.Resume(new SessionId(1, 2), 7, 12, new LeaseKey(3, 4), 5, 6),
                new LockCommand.Configure(5, 13, TestLimits.of(1, 0, 1, -1, 1, 2, 3), zone),
                new LockCommand.Configure(5, 13, TestLimits.of(1, 0, 1, -1, 1, 2, 3, Integer.MAX_VALUE), zone),
                new LockCommand.RaiseLevel(LockTable.NEWEST_LEVEL, 14),
                new LockCommand.Recover(14),
                new LockCommand.Tick(0),
                new LockCommand.Tick(0, Long.MAX_VALUE, false),
                new LockCommand.Tick(0, 0, true),
                new LeaseCommand.Open(LEASE, 15, info, Long.MAX_VALUE),
                new LeaseCommand.Open(LEASE, 15, info, 1, true),
                new LeaseCommand.Acquire(
                        LEASE,
                        1,
                        17,
                        Wish.of("/a/b", "n[3] 2")
                                .under(new Parent(0, LEASE, true))
                                .group("g")
                                .request(),
                        new LockTimes(1, 3, 2)),
                new LeaseCommand.Renew(LEASE, 16),
                new LeaseCommand.Acquire(
                        LEASE,
                        Long.MAX_VALUE,
                        17,
                        new AcquireRequest(NAME, LockMode.PW, Integer.MAX_VALUE, true, true, -1).ofTask("a:b"),
                        new LockTimes(Long.MAX_VALUE, 3, 2)),
                new LeaseCommand.Acquire(
                        LEASE, 1, 17, new AcquireRequest(NAME, LockMode.EX, 0, false, false, 0), LockTimes.NONE),
                new LeaseCommand.Release(LEASE, 1, 18, true),
                new LeaseCommand.TellJob(
                        LEASE, 18, 7, JobMessage.decode("!END day@23:00 1440 2880  5 6 2 9 3 /nightly")),
                new LeaseCommand.TellJob(
                        LEASE,
                        18,
                        7,
                        JobMessage.decode("!CHECK cron:0_3_*_*_1-5:60/60:120/Z:180/-1 0 0 a 5 6 2 9 0 /nightly")),
                new LockCommand.ForgetJob(ResourceName.of("/nightly"), 18),
                new LockCommand.PauseJobs(new JobPause(ResourceName.of("/db"), 9, "größere Platten"), 18, 7),
                new LeaseCommand.End(LEASE, 19),
                new LeaseCommand.Attach(LEASE, 3, 20),
                new LeaseCommand.Abandon(LEASE, 3, 20, 7),
                new LeaseCommand.Withdraw(LEASE, 20, List.of(5L, 3L)),
                new LeaseCommand.Deliver(LEASE, 3, 20, Delivery.SENT),
                new LeaseCommand.Retire(LEASE, 20));
    }

    @Test
    void sampleDataIncludesEveryCommandType() {
        Stream<Class<?>> kinds = Arrays.stream(LockCommand.class.getPermittedSubclasses())
                .flatMap(kind -> kind.isRecord() ? Stream.of(kind) : Arrays.stream(kind.getPermittedSubclasses()));
        assertThat(oneOfEachKind()).extracting(Object::getClass).containsAll(kinds.toList());
    }

    @ParameterizedTest
    @MethodSource("oneOfEachKind")
    void everyCommandSurvivesRoundTrip(LockCommand command) {
        assertThat(CommandCodec.read(CommandCodec.write(command))).isEqualTo(command);
    }

    @ParameterizedTest
    @MethodSource("oneOfEachKind")
    void rejectsTruncatedCommandAndTrailingBytes(LockCommand command) {
        byte[] bytes = CommandCodec.write(command);
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> CommandCodec.read(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> CommandCodec.read(Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("damaged at byte " + bytes.length);
    }

    /** Commands are stored in logs that later releases must read, so their encoding must not change. */
    @Test
    void encodingOfVersion1IsUnchanged() {
        Stream<String> hex = Stream.of(
                        new LockCommand.OpenSession(new SessionId(1, 2), 3, new SessionInfo("tcp", "h", "m", 4)),
                        new LockCommand.Acquire(
                                new SessionId(1, 2),
                                5,
                                300,
                                new AcquireRequest(ResourceName.of("a"), LockMode.EX, 7, true, true, 0)),
                        new LockCommand.Release(new SessionId(1, 2), 6, 301, ResourceName.of("a"), false),
                        new LockCommand.CloseSession(new SessionId(1, 2), 7, 302),
                        new LockCommand.Tick(-1),
                        new LockCommand.Configure(1, 2, TestLimits.of(3, 4, 5, 6, 7, 8, 9, 10), TableZone.UTC),
                        new LockCommand.Tick(300, 5, true),
                        new LeaseCommand.Open(LEASE, 300, new SessionInfo("http", "h", null, 4), 6),
                        new LeaseCommand.Renew(LEASE, 300),
                        new LeaseCommand.Acquire(
                                LEASE,
                                5,
                                300,
                                new AcquireRequest(ResourceName.of("a"), LockMode.EX, 7, true, true, 0),
                                new LockTimes(1, 3, 2)),
                        new LeaseCommand.Release(LEASE, 5, 300, true),
                        new LeaseCommand.End(LEASE, 300),
                        new LeaseCommand.Retire(LEASE, 300))
                .map(command -> HexFormat.of().formatHex(CommandCodec.write(command)));
        String key = "ffffffffffffffffff0101";
        assertThat(hex)
                .containsExactly(
                        "01110204060674637002680102" + "6d000008",
                        "010302040ad80402610a0e010100",
                        "010402040cda04026100",
                        "010502040edc04",
                        "010901",
                        "0110020410" + "06080a0c0e101214" + UTC,
                        "0113d8040a01",
                        "0114" + key + "d80408687474700268000000080c",
                        "0115" + key + "d804",
                        "0116" + key + "0ad80402610a0e010100020604",
                        "0117" + key + "0ad80401",
                        "0118" + key + "d804",
                        "0119" + key + "d804");
    }

    /** Earlier releases had other kinds of commands for sessions. */
    @Test
    void decodesSessionCommandsOfEarlierReleases() {
        SessionInfo info = new SessionInfo("tcp", "h", "m", 4);
        String session = "0204060674637002680102" + "6d08";
        assertThat(CommandCodec.read(HexFormat.of().parseHex("0101" + session)))
                .isEqualTo(new LockCommand.OpenSession(new SessionId(1, 2), 3, info));
        assertThat(CommandCodec.read(HexFormat.of().parseHex("010b" + session + "0270")))
                .isEqualTo(new LockCommand.OpenSession(new SessionId(1, 2), 3, info.withPrincipal("p")));
        assertThat(CommandCodec.read(HexFormat.of().parseHex("0102" + "02040a06" + "026d")))
                .isEqualTo(new LockCommand.Identify(new SessionId(1, 2), 5, 3, "m", null));
    }

    /**
     * Whenever an earlier release added a limit, it introduced a new kind of settings command. All these kinds must
     * still be decoded.
     */
    @ParameterizedTest
    @CsvSource({"08, 06080a0c0e10", "0a, 06080a0c0e1012", "0e, 06080a0c0e101214"})
    void decodesSettingsCommandsWrittenByOlderServerVersions(String kind, String limits) {
        long[] numbers = LongStream.rangeClosed(3, 2 + limits.length() / 2).toArray();
        assertThat(CommandCodec.read(HexFormat.of().parseHex("01" + kind + "0204" + limits + UTC)))
                .isEqualTo(new LockCommand.Configure(1, 2, TestLimits.of(numbers), TableZone.UTC));
    }

    @Test
    void reportsWhichFormatVersionOrCommandKindIsUnknown() {
        assertThatThrownBy(() -> CommandCodec.read(new byte[] {2, 9, 0})).hasMessageContaining("version 2");
        assertThatThrownBy(() -> CommandCodec.read(new byte[] {1, 99, 0})).hasMessageContaining("kind 99");
    }

    /** A table that was raised to an unknown level could not be restored from its own snapshot. */
    @Test
    void rejectsUnknownLockTableVersion() {
        byte[] newest = CommandCodec.write(new LockCommand.RaiseLevel(LockTable.NEWEST_LEVEL, 5));
        assertThat(CommandCodec.read(newest)).isEqualTo(new LockCommand.RaiseLevel(LockTable.NEWEST_LEVEL, 5));
        for (int level : new int[] {Integer.MIN_VALUE, LockTable.FIRST_LEVEL - 1, LockTable.NEWEST_LEVEL + 1}) {
            assertThatThrownBy(() -> CommandCodec.read(CommandCodec.write(new LockCommand.RaiseLevel(level, 5))))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("level " + level + ", but this release supports levels up to");
        }
    }

    @Test
    void randomCommandsSurviveRoundTrip() {
        Seeds.check(
                TRACES,
                random -> LeaseTraces.withCrashes(LeaseTraces.mixed(random), random),
                trace -> trace.commands()
                        .forEach(command -> assertThat(CommandCodec.read(CommandCodec.write(command)))
                                .isEqualTo(command)));
    }

    @Test
    void encodesAndDecodesRandomMultiLockRequestsWithoutLoss() {
        Seeds.check(
                TRACES / 10,
                CompoundTraces::of,
                trace -> trace.commands()
                        .forEach(command -> assertThat(CommandCodec.read(CommandCodec.write(command)))
                                .isEqualTo(command)));
    }

    /**
     * A corrupt length field, even with a value of two billion, must cause nothing worse than an
     * {@link IllegalArgumentException}.
     */
    @Test
    void decodesOrCleanlyRejectsCorruptedBytes() {
        Seeds.checkEach(20_000, random -> {
            List<LockCommand> commands = oneOfEachKind();
            byte[] bytes = CommandCodec.write(commands.get(random.nextInt(commands.size())));
            for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? 0xff : random.nextInt());
            }
            try {
                LockCommand read = CommandCodec.read(bytes);
                assertThat(CommandCodec.read(CommandCodec.write(read))).isEqualTo(read);
                seen.note("decoded");
            } catch (IllegalArgumentException refused) {
                assertThat(refused).hasMessageMatching("(?s).+");
                seen.note("rejected");
            }
        });
        seen.require("decoded", "rejected");
    }
}
