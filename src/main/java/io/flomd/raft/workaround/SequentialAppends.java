package io.flomd.raft.workaround;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.ProtoUtils;

/**
 * A proxy for the Ratis server that passes a leader's entries on only after all earlier entries have been written.
 * While Ratis 3.3.0 is writing entries, it mishandles other requests in two ways:
 *
 * <ul>
 *   <li>It treats entries with the same first index as duplicates, even if they come from a new leader. It then
 *       acknowledges an entry that it does not have, and the leader never resends that entry.
 *   <li>It answers heartbeats with the leader's commit index instead of its own. If this node crashed at that moment,
 *       its disk would later be mistaken for a stale copy.
 * </ul>
 */
final class SequentialAppends {
    private final RaftServer server;
    private final FollowerConfiguration configuration;
    /** Completed when all earlier entries are written or have failed. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    private SequentialAppends(RaftServer server) {
        this.server = server;
        this.configuration = new FollowerConfiguration(server);
    }

    static RaftServer of(RaftServer server) {
        SequentialAppends ordered = new SequentialAppends(server);
        return (RaftServer) Proxy.newProxyInstance(
                SequentialAppends.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("appendEntriesAsync")) {
                        return ordered.append((AppendEntriesRequestProto) arguments[0]);
                    }
                    if (method.getName().equals("installSnapshot")) {
                        return ordered.configuration.installSnapshot((InstallSnapshotRequestProto) arguments[0]);
                    }
                    try {
                        return method.invoke(server, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            // Pass heartbeats on immediately, without waiting for earlier entries to be written to disk.
            return server.appendEntriesAsync(request)
                    .thenApply(reply -> reply.toBuilder()
                            .setFollowerCommit(committedIndex(request))
                            .build());
        }
        synchronized (this) {
            CompletableFuture<AppendEntriesReplyProto> reply = last.handle((done, failure) -> request)
                    .thenCompose(next -> JavaUtils.callAsUnchecked(
                            () -> configuration.appendEntries(next), CompletionException::new));
            last = reply;
            return reply;
        }
    }

    private long committedIndex(AppendEntriesRequestProto request) {
        RaftGroupId log = ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
        return JavaUtils.callAsUnchecked(
                () -> server.getDivision(log).getRaftLog().getLastCommittedIndex(), CompletionException::new);
    }
}
