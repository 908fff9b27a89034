package io.flomd.testing;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * Generates random traces that mix lease clients with connection clients. They include duplicate, late, reordered and
 * reused request numbers, all kinds of timeouts, irregular advances of monotonic time, and revocations by operators.
 */
public final class LeaseTraces {
    private static final long SECOND = 1_000_000;
    private static final int[] LEASES = {20, 20, 20, 20, 3, 1, 0};
    private static final int[] TTLS_SECONDS = {1, 30, 30, 600, 600, 7_200};
    private static final int[] TIMES_SECONDS = {0, 0, 0, 1, 3, 10, 60};
    private static final List<String> SOURCES = List.of("192.0.2.7:4711", "[2001:db8:0:1:0:0:0:7]:4711", "unknown");

    private final Random random;
    private final long firstToken;
    private final List<ResourceName> names;
    /** The requests in the original trace that have options. The generated lease requests reuse these options. */
    private final List<AcquireRequest> withOptions;

    private final List<Client> clients = new ArrayList<>();
    private final List<LockCommand> steps = new ArrayList<>();
    private long nowMicros;
    private long monotonicMicros;

    /** A client with a lease, and the requests that it has made. */
    private static final class Client {
        final LeaseKey key;
        final List<LeaseCommand.Acquire> asked = new ArrayList<>();
        long lastNumber;
        /** When the lease expires, assuming the time to live that the client sent last. */
        long endsMicros;

        Client(long number) {
            this.key = new LeaseKey(number << 5, number);
        }
    }

    private LeaseTraces(Random random, Trace trace) {
        this.random = random;
        // Token 0 is reserved for requests that hold no lock.
        this.firstToken = 1 + trace.firstToken();
        this.names = trace.steps().stream()
                .map(LockCommand::resource)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        this.withOptions = trace.steps().stream()
                .filter(LockCommand.Acquire.class::isInstance)
                .map(step -> ((LockCommand.Acquire) step).request())
                .filter(request -> !request.options().equals(AcquireOptions.NONE))
                .toList();
        int count = 1 + random.nextInt(4);
        for (int number = 1; number <= count; number++) {
            clients.add(new Client(number));
        }
    }

    /** Returns a trace with two to four resource names of any type. */
    public static Trace mixed(Random random) {
        return among(Traces.mixed(random), random);
    }

    /** Returns a trace with long queues, in which half of the requests have options. */
    public static Trace withOptions(Random random) {
        return among(Traces.withOptions(random), random);
    }

    /** A trace in which the cluster has up to three recoveries and as many outages. */
    public static Trace withRecoveries(Random random) {
        Trace trace = mixed(random);
        List<LockCommand> steps = new ArrayList<>(trace.steps());
        for (int left = 1 + random.nextInt(3); left > 0 && !steps.isEmpty(); left--) {
            int index = random.nextInt(steps.size());
            steps.add(index, new LockCommand.Recover(steps.get(index).nowMicros()));
            index = random.nextInt(steps.size());
            steps.add(
                    index,
                    new LockCommand.CountOutage(
                            1L << random.nextInt(26), steps.get(index).nowMicros()));
        }
        return new Trace(trace.limits(), trace.zone(), trace.firstToken(), steps);
    }

    /** Returns the trace with attachments and crash reports, which may be late, repeated or premature. */
    public static Trace withCrashes(Trace trace, Random random) {
        List<LockCommand> steps = new ArrayList<>();
        for (LockCommand step : trace.steps()) {
            steps.add(step);
            while (step instanceof LeaseCommand of && random.nextInt(3) == 0) {
                int attachment = 1 + random.nextInt(3);
                steps.add(
                        random.nextBoolean()
                                ? new LeaseCommand.Attach(of.key(), attachment, of.nowMicros())
                                : new LeaseCommand.Abandon(
                                        of.key(), attachment, of.nowMicros(), random.nextInt(3) * SECOND));
            }
        }
        return new Trace(trace.limits(), trace.zone(), trace.firstToken(), steps);
    }

    /** Returns the trace with withdrawals, whose requests may be waiting, held, finished or unknown. */
    public static Trace withWithdrawals(Trace trace, Random random) {
        List<LockCommand> steps = new ArrayList<>();
        for (LockCommand step : trace.steps()) {
            steps.add(step);
            if (step instanceof LeaseCommand.Acquire of && random.nextInt(5) == 0) {
                List<Long> numbers = random.longs(random.nextInt(4), of.number() - 2, of.number() + 2)
                        .boxed()
                        .toList();
                steps.add(new LeaseCommand.Withdraw(of.key(), of.nowMicros(), numbers));
            }
        }
        return new Trace(trace.limits(), trace.zone(), trace.firstToken(), steps);
    }

    /** Returns the trace with keep times that depend on deliveries, which may be missing, repeated or premature. */
    public static Trace withDeliveries(Trace trace, Random random) {
        List<LockCommand> steps = new ArrayList<>();
        List<LeaseCommand.Acquire> tracked = new ArrayList<>();
        for (LockCommand step : trace.steps()) {
            if (step instanceof LeaseCommand.Acquire of && of.times().keepMicros() > 0) {
                tracked.add(of);
                steps.add(new LeaseCommand.Acquire(
                        of.key(),
                        of.number(),
                        of.nowMicros(),
                        of.request(),
                        of.times().with(Delivery.PENDING)));
            } else {
                steps.add(step);
            }
            if (!tracked.isEmpty() && random.nextInt(4) == 0) {
                LeaseCommand.Acquire of = tracked.get(random.nextInt(tracked.size()));
                Delivery delivery = random.nextInt(3) == 0 ? Delivery.RECEIVED : Delivery.SENT;
                steps.add(new LeaseCommand.Deliver(of.key(), of.number(), step.nowMicros(), delivery));
            }
        }
        return new Trace(trace.limits(), trace.zone(), trace.firstToken(), steps);
    }

    /** Returns the given trace with lease commands mixed in. */
    static Trace among(Trace trace, Random random) {
        LeaseTraces traces = new LeaseTraces(random, trace);
        LockLimits limits = traces.limits(trace.limits());
        int most = 1 + random.nextInt(4);
        for (LockCommand step : trace.steps()) {
            traces.nowMicros = step.nowMicros();
            traces.steps.add(step instanceof LockCommand.Configure configure ? traces.configure(configure) : step);
            for (int i = random.nextInt(most + 1); i > 0 && !traces.names.isEmpty(); i--) {
                traces.passTime();
                traces.anything(traces.client());
            }
        }
        return new Trace(limits, trace.zone(), traces.firstToken, traces.steps);
    }

    /**
     * Returns a random client. If the client's lease has probably expired, this method usually gives it a new lease.
     */
    private Client client() {
        int place = random.nextInt(clients.size());
        Client client = clients.get(place);
        if (client.lastNumber > 0 && client.endsMicros <= monotonicMicros && random.nextInt(4) > 0) {
            client = new Client(100 + steps.size());
            clients.set(place, client);
        }
        return client;
    }

    private LockLimits limits(LockLimits limits) {
        return limits.with(TableLimit.LEASES, LEASES[random.nextInt(LEASES.length)])
                .with(TableLimit.LEASES_PER_SOURCE, Math.max(0, random.nextInt(8) - 5));
    }

    private LockCommand configure(LockCommand.Configure command) {
        return new LockCommand.Configure(
                command.version(), command.nowMicros(), limits(command.limits()), command.zone());
    }

    private void anything(Client client) {
        int dice = random.nextInt(100);
        if (client.lastNumber == 0 && dice < 80) {
            open(client);
            acquire(client);
        } else if (dice < 40) {
            acquire(client);
        } else if (dice < 55) {
            repeat(client);
        } else if (dice < 75) {
            release(client);
        } else if (dice < 83) {
            open(client);
        } else if (dice < 92) {
            steps.add(new LeaseCommand.Renew(client.key, nowMicros));
        } else if (dice < 93) {
            giveUpMany(client);
        } else if (dice < 94) {
            steps.add(new LeaseCommand.Retire(client.key, nowMicros));
        } else if (dice < 95) {
            steps.add(new LeaseCommand.End(client.key, nowMicros));
            client.endsMicros = 0;
        } else {
            revoke(client);
        }
    }

    private void open(Client client) {
        SessionInfo info = new SessionInfo("http", SOURCES.get(random.nextInt(SOURCES.size())), null, nowMicros);
        long ttl = TTLS_SECONDS[random.nextInt(TTLS_SECONDS.length)] * SECOND;
        client.endsMicros = monotonicMicros + ttl;
        steps.add(new LeaseCommand.Open(client.key, nowMicros, info, ttl));
    }

    /**
     * Adds a request, usually with the next request number. Sometimes numbers are skipped, to simulate requests that
     * arrive late.
     */
    private void acquire(Client client) {
        long number = random.nextInt(10) == 0
                ? 1 + random.nextLong(client.lastNumber + 3)
                : client.lastNumber + 1 + (random.nextInt(10) == 0 ? random.nextInt(4) : 0);
        acquire(client, number, names.get(random.nextInt(names.size())));
    }

    private void acquire(Client client, long number, ResourceName name) {
        boolean mayCreate = random.nextInt(5) > 0;
        AcquireRequest request = new AcquireRequest(
                name,
                LockMode.ofCode(random.nextInt(6)),
                random.nextInt(4),
                mayCreate && random.nextInt(4) > 0,
                mayCreate,
                random.nextInt(3) * 500);
        if (!withOptions.isEmpty() && random.nextBoolean()) {
            AcquireRequest like = withOptions.get(random.nextInt(withOptions.size()));
            request = request.with(like.options()).ofTask(like.task());
        }
        LeaseCommand.Acquire command = new LeaseCommand.Acquire(client.key, number, nowMicros, request, times(name));
        client.lastNumber = Math.max(client.lastNumber, number);
        client.asked.add(command);
        steps.add(command);
    }

    private LockTimes times(ResourceName name) {
        long hold = someTime();
        long keep = LeaseCommand.Acquire.canKeep(name) ? someTime() : 0;
        return new LockTimes(someTime(), hold, hold == 0 ? keep : Math.min(keep, hold));
    }

    private long someTime() {
        return TIMES_SECONDS[random.nextInt(TIMES_SECONDS.length)] * SECOND;
    }

    /** Repeats a request, either unchanged, with different timeouts, or as a different request with the same number. */
    private void repeat(Client client) {
        if (client.asked.isEmpty()) {
            return;
        }
        LeaseCommand.Acquire asked = anyOf(client);
        int dice = random.nextInt(5);
        if (dice == 0) {
            acquire(client, asked.number(), names.get(random.nextInt(names.size())));
        } else {
            LockTimes times = dice < 3 ? asked.times() : times(asked.resource());
            steps.add(new LeaseCommand.Acquire(asked.key(), asked.number(), nowMicros, asked.request(), times));
        }
    }

    /** Returns one of the client's requests, usually a recent one. */
    private LeaseCommand.Acquire anyOf(Client client) {
        int count = client.asked.size();
        int back = random.nextInt(random.nextInt(4) == 0 ? count : Math.min(count, 4));
        return client.asked.get(count - 1 - back);
    }

    /** Adds a release. Occasionally the release refers to a request that has not arrived yet and may never arrive. */
    private void release(Client client) {
        long number = client.asked.isEmpty() || random.nextInt(12) == 0
                ? client.lastNumber + 1 + random.nextInt(3)
                : anyOf(client).number();
        steps.add(new LeaseCommand.Release(client.key, number, nowMicros, random.nextBoolean()));
    }

    /** Releases more request numbers than a lease remembers, either consecutively or with gaps. */
    private void giveUpMany(Client client) {
        int step = random.nextInt(4) == 0 ? 2 : 1;
        for (int i = 0; i < 70; i++) {
            client.lastNumber += step;
            steps.add(new LeaseCommand.Release(client.key, client.lastNumber, nowMicros, false));
        }
    }

    private void revoke(Client client) {
        SessionId keeper = new SessionId(65_537, firstToken + random.nextInt(40));
        int dice = random.nextInt(6);
        if (dice == 0) {
            steps.add(new LockCommand.RevokeSession(client.key.session(), nowMicros, "a lease of the trace"));
            client.endsMicros = 0;
        } else if (dice == 1) {
            steps.add(new LockCommand.RevokeSession(keeper, nowMicros, "a kept lock of the trace"));
        } else if (!client.asked.isEmpty()) {
            LeaseCommand.Acquire asked = anyOf(client);
            boolean kept = dice == 2;
            steps.add(new LockCommand.RevokeLock(
                    kept ? keeper : client.key.session(),
                    asked.resource(),
                    kept ? keeper.counter() : asked.number(),
                    nowMicros,
                    "a lock of the trace"));
        }
    }

    /**
     * Occasionally advances the monotonic time. Some of the ticks do not allow leases to expire, which simulates the
     * period after a leader change.
     */
    private void passTime() {
        int dice = random.nextInt(100);
        if (dice < 70) {
            return;
        } else if (dice < 85) {
            monotonicMicros += random.nextInt(500_000);
        } else if (dice < 95) {
            monotonicMicros += random.nextLong(5 * SECOND);
        } else if (dice < 99) {
            monotonicMicros += random.nextInt(20) * SECOND;
        } else {
            monotonicMicros += random.nextLong(2 * 3_600 * SECOND);
        }
        long told = random.nextInt(20) == 0 ? random.nextLong(monotonicMicros + 1) : monotonicMicros;
        steps.add(new LockCommand.Tick(nowMicros, told, random.nextInt(5) > 0));
    }
}
