package io.flomd.client;

import io.flomd.client.connection.ServerCalls;
import io.flomd.client.lease.LeaseDriver;
import io.flomd.client.transport.SleepDetector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the lease of a request. Unless the application has stated a lease, a scheduled job and the locks that its
 * thread takes have a long one of their own. The job then survives a crash of the server, while the other locks still
 * pass on quickly after a crash of this client. So do those of a {@linkplain OncePer#isFrequent frequent} job.
 * Thread-safe.
 */
final class ClientLeases {
    /** Null if the client's locks belong to connections. */
    private final @Nullable LeaseDriver usual;

    private final ServerCalls calls;
    private final SleepDetector sleep;

    /** The field is not static, because a thread's job concerns only the client that runs it. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable LeaseDriver> ofRunningJob = new ThreadLocal<>();

    private @Nullable LeaseDriver ofJobs;

    ClientLeases(ServerCalls calls, SleepDetector sleep) {
        Duration ttl = calls.settings.lease();
        this.calls = calls;
        this.sleep = sleep;
        this.usual = ttl == null ? null : new LeaseDriver(calls, ttl, sleep);
    }

    /** Returns the lease of the current thread's next request, or null if that request belongs to a connection. */
    @Nullable
    LeaseDriver current() {
        LeaseDriver ofJob = ofRunningJob.get();
        return ofJob == null ? usual : ofJob;
    }

    /** @throws IllegalStateException if the client is closed */
    synchronized LeaseDriver ofJob(OncePer once) {
        calls.requireOpen();
        if (calls.settings.isLeaseStated() || once.isFrequent()) {
            return Objects.requireNonNull(current());
        } else if (ofJobs == null) {
            ofJobs = new LeaseDriver(calls, JobCall.DEFAULT_LEASE, sleep);
        }
        return ofJobs;
    }

    /** Gives the current thread's requests this lease until the scope is closed. */
    JobCall.Scope use(LeaseDriver lease) {
        return new Use(ofRunningJob, lease);
    }

    synchronized List<LeaseDriver> all() {
        if (usual == null) {
            return List.of();
        }
        return ofJobs == null ? List.of(usual) : List.of(usual, ofJobs);
    }

    private static final class Use implements JobCall.Scope {
        private final ThreadLocal<@Nullable LeaseDriver> ofThread;
        private final @Nullable LeaseDriver outer;

        Use(ThreadLocal<@Nullable LeaseDriver> ofThread, LeaseDriver lease) {
            this.ofThread = ofThread;
            this.outer = ofThread.get();
            ofThread.set(lease);
        }

        @Override
        public void close() {
            ofThread.set(outer);
        }
    }
}
