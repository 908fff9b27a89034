package io.flomd.raft.workaround;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * Ensures that a follower always uses the last configuration in its log. Ratis 3.3.1 can forget a configuration even
 * though its entry is still in the log, and the leader does not send that entry again. The follower then uses outdated
 * voters and addresses until its next start. This happens in three cases:
 *
 * <ul>
 *   <li>The configuration arrives with entries that replace those of an earlier leader.
 *   <li>The leader repeats entries that precede the configuration.
 *   <li>An outdated snapshot arrives.
 * </ul>
 */
record FollowerConfiguration(RaftServer server) {

    /**
     * Passes entries to Ratis. If the log already contains them, passes a heartbeat with the same position instead,
     * because repeated entries would make Ratis forget later configurations.
     *
     * @param request a request with at least one entry; all earlier requests must have been answered
     */
    CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request) throws IOException {
        TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
        RaftServer.Division follower = division(request.getServerRequest());
        RaftLog log = follower.getRaftLog();
        if (!log.isOpened() || log.getNextIndex() <= request.getEntries(0).getIndex()) {
            return server.appendEntriesAsync(request);
        } else if (log.getFlushIndex() < last.getIndex() || !log.contains(last)) {
            return server.appendEntriesAsync(request).thenApply(reply -> {
                if (reply.getResult() == AppendResult.SUCCESS) {
                    request.getEntriesList().forEach(entry -> adopt(follower, entry));
                }
                return reply;
            });
        }
        AppendEntriesRequestProto heartbeat = request.toBuilder()
                .clearEntries()
                .setPreviousLog(last.toProto())
                .build();
        return server.appendEntriesAsync(heartbeat).thenApply(reply -> asReplyToEntries(reply, last));
    }

    /**
     * If the stored entry is a configuration, makes Ratis use it as the current configuration. Ratis has no public
     * method for this.
     */
    private static void adopt(RaftServer.Division follower, LogEntryProto entry) {
        if (entry.hasConfigurationEntry()) {
            callState(follower, "setRaftConf", LogEntryProto.class, entry);
        }
    }

    private static void callState(RaftServer.Division follower, String name, Class<?> type, Object argument) {
        try {
            Method getState = follower.getClass().getDeclaredMethod("getState");
            getState.setAccessible(true);
            Object state = getState.invoke(follower);
            Method method = state.getClass().getDeclaredMethod(name, type);
            method.setAccessible(true);
            method.invoke(state, argument);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Ratis did not accept the call " + name + "(" + argument + ")", e);
        }
    }

    private static AppendEntriesReplyProto asReplyToEntries(AppendEntriesReplyProto reply, TermIndex last) {
        AppendEntriesReplyProto.Builder converted = reply.toBuilder().setIsHearbeat(false);
        if (reply.getResult() == AppendResult.SUCCESS) {
            converted.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
        }
        return converted.build();
    }

    /**
     * Passes a snapshot chunk to Ratis, and adopts the configuration in the request unless it is outdated. Ratis would
     * store the configuration after the snapshot and ignore a failure, although the log no longer has its entry. Chunks
     * take turns, so that a former leader cannot overwrite the configuration of its successor's snapshot.
     */
    synchronized InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        RaftServer.Division follower = division(request.getServerRequest());
        boolean isFromFormerLeader =
                request.getLeaderTerm() < follower.getInfo().getCurrentTerm();
        long snapshotIndex = request.getSnapshotChunk().getTermIndex().getIndex();
        boolean isOvertaken = follower.getRaftLog().getLastCommittedIndex() >= snapshotIndex
                && follower.getRaftConf().getLogEntryIndex()
                        > request.getLastRaftConfigurationLogEntryProto().getIndex();
        boolean adopts = request.hasLastRaftConfigurationLogEntryProto() && !isFromFormerLeader && !isOvertaken;
        LogEntryProto configuration = request.getLastRaftConfigurationLogEntryProto();
        if (adopts) {
            DurableMetadata.of(follower.getRaftStorage()).storeReceived(configuration);
        }
        InstallSnapshotReplyProto reply = install(
                follower,
                request.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
        // A new leader may have called since the term was compared.
        if (adopts && reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
            callState(follower, "truncate", long.class, configuration.getIndex());
            adopt(follower, configuration);
            if (request.getSnapshotChunk().getDone() && reply.getResult() == InstallSnapshotResult.SUCCESS) {
                DurableMetadata.of(follower.getRaftStorage()).storeInstalled(configuration, snapshotIndex);
            }
        }
        return reply;
    }

    /**
     * Reports it as a failure of the log if the received snapshot cannot be moved into place. Ratis would leave the
     * state machine paused, and refuse every later snapshot.
     */
    private InstallSnapshotReplyProto install(RaftServer.Division follower, InstallSnapshotRequestProto request)
            throws IOException {
        try {
            return server.installSnapshot(request);
        } catch (IOException e) {
            boolean isOfDisk = e instanceof FileSystemException || e.getCause() instanceof FileSystemException;
            if (isOfDisk && follower.getStateMachine().getLifeCycleState() == LifeCycle.State.PAUSED) {
                follower.getStateMachine().event().notifyLogFailed(e, null);
            }
            throw e;
        }
    }

    private RaftServer.Division division(RaftRpcRequestProto header) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }
}
