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
 * Passes entries of a leader to Ratis only after earlier ones are written. While Ratis 3.3.0 writes entries, it makes
 * mistakes about others:
 *
 * <ul>
 *   <li>It takes entries with the same first index for repetitions, even from a new leader. It then confirms an entry
 *       that it does not have, and the leader never sends that again.
 *   <li>It answers heartbeats with the leader's commit index as that of this node. If the node crashed then, the others
 *       would take its disk for an old copy.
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
            // Heartbeats must not wait for the disk.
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
