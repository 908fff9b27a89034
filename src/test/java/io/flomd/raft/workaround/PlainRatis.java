package io.flomd.raft.workaround;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.TimeDuration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.slf4j.LoggerFactory;

/**
 * A Ratis server on the loopback address, with the stock gRPC transport and no workaround. By default the server
 * neither starts an election nor steps down, so the speed of the host does not change its role.
 */
final class PlainRatis implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TimeDuration NEVER = TimeDuration.valueOf(1, TimeUnit.HOURS);

    final RaftServer server;
    final RaftServer.Division division;
    private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

    /**
     * Starts a server for the first member in the list, as a follower. Servers with the same directory belong to one
     * Raft group.
     */
    PlainRatis(Path directory, List<RaftPeer> members) throws IOException {
        this(directory, members, settings -> {});
    }

    /** Starts a server for the first member in the list, after applying {@code changes} to the default settings. */
    PlainRatis(Path directory, List<RaftPeer> members, Consumer<RaftProperties> changes) throws IOException {
        ExitUtils.disableSystemExit();
        if (LoggerFactory.getLogger("org.apache.ratis") instanceof Logger log) {
            log.setLevel(Level.ERROR);
        }
        // Tests that run at the same time need different groups, because Ratis registers each member with JMX.
        RaftGroupId group =
                RaftGroupId.valueOf(UUID.nameUUIDFromBytes(directory.toString().getBytes(StandardCharsets.UTF_8)));
        RaftPeer self = members.get(0);
        RaftProperties settings = settings(directory, self);
        changes.accept(settings);
        server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(RaftGroup.valueOf(group, members))
                .setProperties(settings)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStateMachine(new BaseStateMachine() {
                    /** Ratis calls this method in the thread that writes the log, before it flushes the file. */
                    @Override
                    public CompletableFuture<Void> flush(long index) {
                        return CompletableFuture.completedFuture(disk.join());
                    }
                })
                .build();
        server.start();
        division = server.getDivision(group);
    }

    private static RaftProperties settings(Path directory, RaftPeer self) {
        RaftProperties settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                settings, List.of(directory.resolve(self.getId().toString()).toFile()));
        GrpcConfigKeys.Server.setHost(settings, HOST);
        GrpcConfigKeys.Server.setPort(
                settings, NetUtils.createSocketAddr(self.getAddress()).getPort());
        Rpc.setTimeoutMin(settings, NEVER);
        Rpc.setTimeoutMax(settings, NEVER.multiply(2));
        Rpc.setSlownessTimeout(settings, NEVER.multiply(4));
        Rpc.setRequestTimeout(settings, time(TIMEOUT));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(settings, NEVER);
        RaftServerConfigKeys.setCloseThreshold(settings, NEVER);
        // As in flomd, Ratis must not write a second entry for each commit.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
        return settings;
    }

    /** Makes a server start an election soon after its start. */
    static void campaign(RaftProperties settings) {
        Rpc.setFirstElectionTimeoutMin(settings, time(Duration.ofMillis(150)));
        Rpc.setFirstElectionTimeoutMax(settings, time(Duration.ofMillis(300)));
    }

    /** Returns a member with an unused port. */
    static RaftPeer member(String name) {
        return RaftPeer.newBuilder()
                .setId(name)
                .setAddress(HOST + ":" + FreePorts.one())
                .build();
    }

    RaftRpcRequestProto header(RaftPeer from, RaftPeer to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.getId().toByteString())
                .setReplyId(to.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(division.getGroup().getGroupId().toByteString()))
                .build();
    }

    /**
     * Returns a builder for an AppendEntries request to this server. The request says that the leader has not committed
     * anything yet.
     */
    AppendEntriesRequestProto.Builder requestFrom(RaftPeer leader, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(leader, division.getPeer()))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
    }

    /** Returns the message for an assertion that fails once the bug has been fixed in Ratis. */
    static String fixed(String behaviour, String workaround) {
        return "Ratis now " + behaviour + ". Delete " + workaround + " and this test.";
    }

    static ConditionFactory await(String description) {
        return Awaitility.await(description)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .dontCatchUncaughtExceptions();
    }

    static <T> T resultOf(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Blocks all writes of the log until {@link #resumeWrites} is called. */
    void blockWrites() {
        disk = new CompletableFuture<>();
    }

    void resumeWrites() {
        disk.complete(null);
    }

    @Override
    public void close() throws IOException {
        resumeWrites();
        server.close();
    }
}
