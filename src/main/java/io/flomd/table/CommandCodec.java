package io.flomd.table;

import io.flomd.resource.JobMessage;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.Disconnect;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes commands. An encoded command consists of a format version, a command kind and the fields of the
 * command. Equal commands produce equal bytes. The kinds and fields of an existing version must never change.
 */
public final class CommandCodec {
    private static final int VERSION = 1;

    /** Legacy kind that is only read: opens a session without a principal or process name. */
    private static final int OPEN_SESSION_OF_ADDRESS = 1;
    /** Legacy kind that is only read: identifies a client without a process name. */
    private static final int IDENTIFY_MACHINE = 2;

    private static final int ACQUIRE = 3;
    private static final int RELEASE = 4;
    private static final int CLOSE_SESSION = 5;
    private static final int REVOKE_SESSION = 6;
    private static final int REVOKE_LOCK = 7;
    /**
     * Legacy kind that is only read: settings with exactly six limits. {@link #CONFIGURE_7} and {@link #CONFIGURE_8}
     * are similar.
     */
    private static final int CONFIGURE_6 = 8;

    private static final int TICK = 9;
    private static final int CONFIGURE_7 = 10;
    /** Legacy kind that is only read: opens a session with a principal but without a process name. */
    private static final int OPEN_SESSION_OF_PRINCIPAL = 11;

    private static final int RETIRE_SESSION = 12;
    private static final int LOSE_NODE = 13;
    private static final int CONFIGURE_8 = 14;
    private static final int RAISE_LEVEL = 15;
    private static final int CONFIGURE = 16;
    private static final int OPEN_SESSION = 17;
    private static final int IDENTIFY = 18;
    private static final int MONOTONIC_TICK = 19;
    private static final int OPEN_LEASE = 20;
    private static final int RENEW_LEASE = 21;
    private static final int ACQUIRE_BY_LEASE = 22;
    private static final int RELEASE_BY_LEASE = 23;
    private static final int END_LEASE = 24;
    private static final int RETIRE_LEASE = 25;
    /** Prefix that adds a task to the lock request that follows. */
    private static final int OF_TASK = 26;

    private static final int END_DEADLOCK = 27;
    /** Prefix that adds options to the lock request that follows. It is written after {@link #OF_TASK}. */
    private static final int WITH_OPTIONS = 28;

    private static final int RECOVER = 29;
    /** Prefix that adds compound parts to the lock request that follows. It is written before {@link #OF_TASK}. */
    private static final int COMPOUND = 30;

    private static final int OPEN_OR_SHORTEN_LEASE = 31;
    private static final int LOSE_SESSIONS = 32;
    private static final int COUNT_OUTAGE = 33;
    private static final int ATTACH_LEASE = 34;
    private static final int ABANDON_LEASE = 35;
    private static final int DELIVER_GRANT = 36;
    private static final int MAKE_PROMISE = 37;
    private static final int END_PROMISE = 38;
    private static final int RESUME = 39;

    private static final int TELL_JOB = 42;
    private static final int FORGET_JOB = 43;
    private static final int MAKE_PROMISE_WITH_BOOT = 44;
    private static final int END_PROMISE_OF_BOOT = 45;
    private static final int STATE_STOP_TIME = 46;
    private static final int END_STOP_TIME = 47;
    private static final int CLOSE_SESSION_WITH_CAUSE = 48;
    private static final int REVOKE_SESSION_IMMEDIATELY = 49;
    private static final int REVOKE_LOCK_IMMEDIATELY = 50;
    private static final int WITHDRAW_REQUESTS = 51;
    private static final int PAUSE_JOBS = 52;

    private CommandCodec() {}

    public static byte[] write(LockCommand command) {
        SnapshotWriter out = new SnapshotWriter();
        write(command, out);
        return out.toBytes();
    }

    public static void write(LockCommand command, SnapshotWriter out) {
        command.accept(new Writer(out));
    }

    /**
     * Decodes a command.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one command of a known version and kind
     */
    public static LockCommand read(byte[] bytes) {
        SnapshotReader in = new SnapshotReader(bytes, VERSION);
        LockCommand command = read(in, writtenMicros -> writtenMicros);
        in.expectEnd();
        return command;
    }

    /**
     * Decodes the next command and replaces its time with the given time, because the clocks of nodes differ.
     *
     * @throws IllegalArgumentException if the next bytes are not a command
     */
    public static LockCommand read(SnapshotReader in, long nowMicros) {
        return read(in, writtenMicros -> nowMicros);
    }

    private static LockCommand read(SnapshotReader in, LongUnaryOperator time) {
        int version = in.readByte();
        if (version != VERSION) {
            throw in.damaged("a command has version " + version + ", but this release supports version " + VERSION);
        }
        int kind = in.readByte();
        return switch (kind) {
            case OPEN_SESSION -> new LockCommand.OpenSession(in.readId(), readTime(in, time), in.readInfo());
            case OPEN_SESSION_OF_ADDRESS ->
                new LockCommand.OpenSession(in.readId(), readTime(in, time), in.readShortInfo());
            case OPEN_SESSION_OF_PRINCIPAL ->
                new LockCommand.OpenSession(
                        in.readId(), readTime(in, time), in.readShortInfo().withPrincipal(in.readText()));
            case IDENTIFY ->
                new LockCommand.Identify(
                        in.readId(), in.readLong(), readTime(in, time), in.readOptional(), in.readOptional());
            case IDENTIFY_MACHINE ->
                new LockCommand.Identify(in.readId(), in.readLong(), readTime(in, time), in.readText(), null);
            case ACQUIRE -> new LockCommand.Acquire(in.readId(), in.readLong(), readTime(in, time), in.readRequest());
            case RELEASE ->
                new LockCommand.Release(
                        in.readId(), in.readLong(), readTime(in, time), in.readName(), in.readBoolean());
            case CLOSE_SESSION -> new LockCommand.CloseSession(in.readId(), in.readLong(), readTime(in, time));
            case CLOSE_SESSION_WITH_CAUSE ->
                new LockCommand.CloseSession(
                        in.readId(), in.readLong(), readTime(in, time), Disconnect.valueOf(in.readText()));
            case STATE_STOP_TIME -> new LockCommand.StateStopTime(in.readId(), readTime(in, time), in.readStopTime());
            case END_STOP_TIME -> new LockCommand.EndStopTime(in.readId(), readTime(in, time));
            case RETIRE_SESSION -> new LockCommand.RetireSession(in.readId(), in.readLong(), readTime(in, time));
            case MAKE_PROMISE ->
                new LockCommand.MakePromise(in.readId(), readTime(in, time), in.readKey(), in.readLong());
            case END_PROMISE -> new LockCommand.EndPromise(in.readId(), readTime(in, time), in.readLong());
            case MAKE_PROMISE_WITH_BOOT ->
                new LockCommand.MakePromise(
                        in.readId(), readTime(in, time), in.readKey(), in.readLong(), in.readLong());
            case END_PROMISE_OF_BOOT ->
                new LockCommand.EndPromise(in.readId(), readTime(in, time), in.readLong(), in.readLong());
            case RESUME ->
                new LockCommand.Resume(
                        in.readId(), in.readLong(), readTime(in, time), in.readKey(), in.readLong(), in.readLong());
            case REVOKE_SESSION, REVOKE_SESSION_IMMEDIATELY ->
                new LockCommand.RevokeSession(in.readId(), readTime(in, time), in.readText(), kind != REVOKE_SESSION);
            case REVOKE_LOCK, REVOKE_LOCK_IMMEDIATELY ->
                new LockCommand.RevokeLock(
                        in.readId(),
                        in.readName(),
                        in.readLong(),
                        readTime(in, time),
                        in.readText(),
                        kind != REVOKE_LOCK);
            case END_DEADLOCK ->
                new LockCommand.EndDeadlock(in.readId(), in.readName(), in.readLong(), readTime(in, time));
            case TELL_JOB ->
                new LeaseCommand.TellJob(
                        in.readKey(), readTime(in, time), in.readLong(), JobMessage.decode(in.readText()));
            case FORGET_JOB -> new LockCommand.ForgetJob(in.readName(), readTime(in, time));
            case PAUSE_JOBS -> new LockCommand.PauseJobs(JobRecords.readPause(in), readTime(in, time), in.readLong());
            case OF_TASK -> readWithTask(in, time);
            case WITH_OPTIONS -> readWithOptions(in, time);
            case COMPOUND -> readWithParts(in, time);
            case LOSE_SESSIONS ->
                new LockCommand.LoseSessions(in.readInt(), in.readLong(), in.readLong(), readTime(in, time));
            case LOSE_NODE -> new LockCommand.LoseNode(in.readInt(), in.readLong(), readTime(in, time));
            case CONFIGURE, CONFIGURE_6, CONFIGURE_7, CONFIGURE_8 ->
                new LockCommand.Configure(in.readLong(), readTime(in, time), readLimits(in, kind), in.readZone());
            case RAISE_LEVEL -> new LockCommand.RaiseLevel(in.readLevel(), readTime(in, time));
            case COUNT_OUTAGE -> new LockCommand.CountOutage(in.readLong(), readTime(in, time));
            case RECOVER -> new LockCommand.Recover(readTime(in, time));
            case TICK -> new LockCommand.Tick(readTime(in, time));
            case MONOTONIC_TICK -> new LockCommand.Tick(readTime(in, time), in.readLong(), in.readBoolean());
            case OPEN_LEASE, OPEN_OR_SHORTEN_LEASE ->
                new LeaseCommand.Open(
                        in.readKey(), readTime(in, time), in.readInfo(), in.readLong(), kind != OPEN_LEASE);
            case RENEW_LEASE -> new LeaseCommand.Renew(in.readKey(), readTime(in, time));
            case ACQUIRE_BY_LEASE ->
                new LeaseCommand.Acquire(
                        in.readKey(), in.readLong(), readTime(in, time), in.readRequest(), in.readTimes());
            case RELEASE_BY_LEASE ->
                new LeaseCommand.Release(in.readKey(), in.readLong(), readTime(in, time), in.readBoolean());
            case END_LEASE -> new LeaseCommand.End(in.readKey(), readTime(in, time));
            case ATTACH_LEASE -> new LeaseCommand.Attach(in.readKey(), in.readLong(), readTime(in, time));
            case ABANDON_LEASE ->
                new LeaseCommand.Abandon(in.readKey(), in.readLong(), readTime(in, time), in.readLong());
            case WITHDRAW_REQUESTS -> new LeaseCommand.Withdraw(in.readKey(), readTime(in, time), in.readLongs());
            case DELIVER_GRANT ->
                new LeaseCommand.Deliver(
                        in.readKey(), in.readLong(), readTime(in, time), Delivery.valueOf(in.readText()));
            case RETIRE_LEASE -> new LeaseCommand.Retire(in.readKey(), readTime(in, time));
            default -> throw in.damaged("unknown command kind " + kind);
        };
    }

    private static LockCommand readWithTask(SnapshotReader in, LongUnaryOperator time) {
        String task = in.readText();
        return readRequest(
                in,
                time,
                request -> request.compound() == null && request.task() == null ? request.ofTask(task) : null);
    }

    private static LockCommand readWithOptions(SnapshotReader in, LongUnaryOperator time) {
        AcquireOptions options = in.readOptions();
        return readRequest(in, time, request -> {
            boolean isPlain = request.compound() == null
                    && request.task() == null
                    && request.options().equals(AcquireOptions.NONE);
            return isPlain ? request.with(options) : null;
        });
    }

    private static LockCommand readWithParts(SnapshotReader in, LongUnaryOperator time) {
        Compound compound = in.readCompound();
        return readRequest(
                in,
                time,
                request -> request.compound() == null
                        ? AcquireRequest.of(compound, request.mayWait(), request.task(), request.options())
                        : null);
    }

    /**
     * Reads the next command and changes its lock request. The prefixes must be in the order in which they are written:
     * parts, task, options. Any other order would bypass the validation of a compound request.
     *
     * @param change returns the changed request, or null if the prefix is not valid for this request
     */
    private static LockCommand readRequest(
            SnapshotReader in, LongUnaryOperator time, Function<AcquireRequest, @Nullable AcquireRequest> change) {
        LockCommand command = read(in, time);
        if (command instanceof LockCommand.Acquire of) {
            AcquireRequest request = change.apply(of.request());
            if (request != null) {
                return new LockCommand.Acquire(of.session(), of.number(), of.nowMicros(), request);
            }
        } else if (command instanceof LeaseCommand.Acquire of) {
            AcquireRequest request = change.apply(of.request());
            if (request != null) {
                return new LeaseCommand.Acquire(of.key(), of.number(), of.nowMicros(), request, of.times());
            }
        }
        throw in.damaged("a task, options or parts are not followed by a lock request");
    }

    private static LockLimits readLimits(SnapshotReader in, int kind) {
        return switch (kind) {
            case CONFIGURE_6 -> in.readLimits(6);
            case CONFIGURE_7 -> in.readLimits(7);
            case CONFIGURE_8 -> in.readLimits(8);
            default -> in.readLimits();
        };
    }

    private static long readTime(SnapshotReader in, LongUnaryOperator time) {
        return time.applyAsLong(in.readLong());
    }

    /** Writes the fields of each command in the order of its constructor's parameters. */
    private static final class Writer implements LockCommand.Handler, LeaseCommand.Handler<SnapshotWriter> {
        private final SnapshotWriter out;

        Writer(SnapshotWriter out) {
            this.out = out;
        }

        @Override
        public void onOpenSession(LockCommand.OpenSession command) {
            begin(OPEN_SESSION);
            out.writeId(command.session());
            out.writeLong(command.nowMicros());
            out.writeInfo(command.info());
        }

        @Override
        public void onIdentify(LockCommand.Identify command) {
            begin(IDENTIFY, command);
            out.writeOptional(command.peerId());
            out.writeOptional(command.process());
        }

        @Override
        public void onAcquire(LockCommand.Acquire command) {
            writeExtensions(command.request());
            begin(ACQUIRE, command);
            out.writeRequest(command.request());
        }

        @Override
        public void onRelease(LockCommand.Release command) {
            begin(RELEASE, command);
            out.writeName(command.resource());
            out.writeBoolean(command.rollback());
        }

        @Override
        public void onCloseSession(LockCommand.CloseSession command) {
            boolean hasCause = command.how() != Disconnect.BROKEN;
            begin(hasCause ? CLOSE_SESSION_WITH_CAUSE : CLOSE_SESSION, command);
            if (hasCause) {
                out.writeText(command.how().name());
            }
        }

        @Override
        public void onStateStopTime(LockCommand.StateStopTime command) {
            begin(STATE_STOP_TIME);
            out.writeId(command.session());
            out.writeLong(command.nowMicros());
            out.writeStopTime(command.stopTime());
        }

        @Override
        public void onEndStopTime(LockCommand.EndStopTime command) {
            begin(END_STOP_TIME);
            out.writeId(command.session());
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onRetireSession(LockCommand.RetireSession command) {
            begin(RETIRE_SESSION, command);
        }

        @Override
        public void onMakePromise(LockCommand.MakePromise command) {
            begin(command.boot() == 0 ? MAKE_PROMISE : MAKE_PROMISE_WITH_BOOT);
            out.writeId(command.session());
            out.writeLong(command.nowMicros());
            out.writeKey(command.key());
            out.writeLong(command.graceMicros());
            if (command.boot() != 0) {
                out.writeLong(command.boot());
            }
        }

        @Override
        public void onEndPromise(LockCommand.EndPromise command) {
            begin(command.endedBoot() == 0 ? END_PROMISE : END_PROMISE_OF_BOOT);
            out.writeId(command.session());
            out.writeLong(command.nowMicros());
            out.writeLong(command.promise());
            if (command.endedBoot() != 0) {
                out.writeLong(command.endedBoot());
            }
        }

        @Override
        public void onResume(LockCommand.Resume command) {
            begin(RESUME, command);
            out.writeKey(command.key());
            out.writeLong(command.promise());
            out.writeLong(command.attempt());
        }

        @Override
        public void onRevokeSession(LockCommand.RevokeSession command) {
            begin(command.immediately() ? REVOKE_SESSION_IMMEDIATELY : REVOKE_SESSION);
            out.writeId(command.session());
            out.writeLong(command.nowMicros());
            out.writeText(command.reason());
        }

        @Override
        public void onRevokeLock(LockCommand.RevokeLock command) {
            begin(command.immediately() ? REVOKE_LOCK_IMMEDIATELY : REVOKE_LOCK);
            out.writeId(command.session());
            out.writeName(command.resource());
            out.writeLong(command.request());
            out.writeLong(command.nowMicros());
            out.writeText(command.reason());
        }

        @Override
        public void onForgetJob(LockCommand.ForgetJob command) {
            begin(FORGET_JOB);
            out.writeName(command.job());
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onPauseJobs(LockCommand.PauseJobs command) {
            begin(PAUSE_JOBS);
            JobRecords.writePause(command.pause(), out);
            out.writeLong(command.nowMicros());
            out.writeLong(command.wallMillis());
        }

        @Override
        public SnapshotWriter onTellJob(LeaseCommand.TellJob command) {
            begin(TELL_JOB, command.key());
            out.writeLong(command.nowMicros());
            out.writeLong(command.wallMillis());
            out.writeText(command.message().encode());
            return out;
        }

        @Override
        public void onEndDeadlock(LockCommand.EndDeadlock command) {
            begin(END_DEADLOCK);
            out.writeId(command.session());
            out.writeName(command.resource());
            out.writeLong(command.request());
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onLoseNode(LockCommand.LoseNode command) {
            begin(LOSE_NODE);
            out.writeInt(command.nodeId());
            out.writeLong(command.lastCounter());
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onLoseSessions(LockCommand.LoseSessions command) {
            begin(LOSE_SESSIONS);
            out.writeInt(command.nodeId());
            out.writeLong(command.firstCounter());
            out.writeLong(command.lastCounter());

            out.writeLong(command.nowMicros());
        }

        @Override
        public void onConfigure(LockCommand.Configure command) {
            begin(CONFIGURE);
            out.writeLong(command.version());
            out.writeLong(command.nowMicros());
            out.writeLimits(command.limits());
            out.writeZone(command.zone());
        }

        @Override
        public void onRaiseLevel(LockCommand.RaiseLevel command) {
            begin(RAISE_LEVEL);
            out.writeInt(command.level());
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onCountOutage(LockCommand.CountOutage command) {
            begin(COUNT_OUTAGE);
            out.writeLong(command.outageMicros());
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onRecover(LockCommand.Recover command) {
            begin(RECOVER);
            out.writeLong(command.nowMicros());
        }

        @Override
        public void onTick(LockCommand.Tick command) {
            boolean isPlain = command.monotonicMicros() == 0 && !command.endsLeases();
            begin(isPlain ? TICK : MONOTONIC_TICK);
            out.writeLong(command.nowMicros());
            if (!isPlain) {
                out.writeLong(command.monotonicMicros());
                out.writeBoolean(command.endsLeases());
            }
        }

        @Override
        public void onLease(LeaseCommand command) {
            command.acceptLease(this);
        }

        @Override
        public SnapshotWriter onOpen(LeaseCommand.Open command) {
            begin(command.shortens() ? OPEN_OR_SHORTEN_LEASE : OPEN_LEASE, command.key());
            out.writeLong(command.nowMicros());
            out.writeInfo(command.info());
            out.writeLong(command.ttlMicros());
            return out;
        }

        @Override
        public SnapshotWriter onRenew(LeaseCommand.Renew command) {
            begin(RENEW_LEASE, command.key());
            out.writeLong(command.nowMicros());
            return out;
        }

        @Override
        public SnapshotWriter onAcquire(LeaseCommand.Acquire command) {
            writeExtensions(command.request());
            begin(ACQUIRE_BY_LEASE, command.key());
            out.writeLong(command.number());
            out.writeLong(command.nowMicros());
            out.writeRequest(command.request());
            out.writeTimes(command.times());
            return out;
        }

        @Override
        public SnapshotWriter onRelease(LeaseCommand.Release command) {
            begin(RELEASE_BY_LEASE, command.key());
            out.writeLong(command.number());
            out.writeLong(command.nowMicros());
            out.writeBoolean(command.rollback());
            return out;
        }

        @Override
        public SnapshotWriter onAttach(LeaseCommand.Attach command) {
            begin(ATTACH_LEASE, command.key());
            out.writeLong(command.attachment());
            out.writeLong(command.nowMicros());
            return out;
        }

        @Override
        public SnapshotWriter onWithdraw(LeaseCommand.Withdraw command) {
            begin(WITHDRAW_REQUESTS, command.key());
            out.writeLong(command.nowMicros());
            out.writeLongs(command.numbers());
            return out;
        }

        @Override
        public SnapshotWriter onAbandon(LeaseCommand.Abandon command) {
            begin(ABANDON_LEASE, command.key());
            out.writeLong(command.attachment());
            out.writeLong(command.nowMicros());
            out.writeLong(command.delayMicros());
            return out;
        }

        @Override
        public SnapshotWriter onDeliver(LeaseCommand.Deliver command) {
            begin(DELIVER_GRANT, command.key());
            out.writeLong(command.number());
            out.writeLong(command.nowMicros());
            out.writeText(command.delivery().name());
            return out;
        }

        @Override
        public SnapshotWriter onRetire(LeaseCommand.Retire command) {
            begin(RETIRE_LEASE, command.key());
            out.writeLong(command.nowMicros());
            return out;
        }

        @Override
        public SnapshotWriter onEnd(LeaseCommand.End command) {
            begin(END_LEASE, command.key());
            out.writeLong(command.nowMicros());
            return out;
        }

        private void writeExtensions(AcquireRequest request) {
            if (request.compound() != null) {
                begin(COMPOUND);
                out.writeCompound(request.compound());
            }
            if (request.task() != null) {
                begin(OF_TASK);
                out.writeText(request.task());
            }
            if (!request.options().equals(AcquireOptions.NONE)) {
                begin(WITH_OPTIONS);
                out.writeOptions(request.options());
            }
        }

        private void begin(int kind) {
            out.writeByte(VERSION);
            out.writeByte(kind);
        }

        private void begin(int kind, LeaseKey key) {
            begin(kind);
            out.writeKey(key);
        }

        private void begin(int kind, LockCommand.SessionCommand command) {
            begin(kind);
            out.writeId(command.session());
            out.writeLong(command.number());
            out.writeLong(command.nowMicros());
        }
    }
}
