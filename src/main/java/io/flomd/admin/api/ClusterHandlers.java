package io.flomd.admin.api;

import io.flomd.admin.api.LockApi.ClusterPart;
import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.ClusterStatus;
import io.flomd.cluster.LogStatus;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.text.EscapedText;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Shows and changes the membership of the cluster. Any node accepts a change, and responds when it is complete. */
record ClusterHandlers(@Nullable ClusterPart part, AuditLog audit) {
    private static final int MAX_NAME = 63;
    private static final ApiParameter<String> NAME =
            ApiParameter.text("name", "Name of a node", MAX_NAME).asRequired();
    private static final ApiParameter<String> NODE =
            ApiParameter.text("node", "Name of the new leader", MAX_NAME).asRequired();
    private static final ApiParameter<String> ADDRESS = ApiParameter.text(
                    "address", "Host and port at which the other nodes reach it", 260)
            .asRequired();

    @FunctionalInterface
    private interface Change {
        void make(ClusterAdmin log, ApiRequest request) throws RefusedChangeException;
    }

    /**
     * A cluster, as one of its nodes sees it.
     *
     * @param node name of this node
     * @param id member id of this node, which belongs to its data directory
     * @param clusterId id of the cluster, which changes when the cluster is recovered; null until the node has joined
     * @param unready reason why this node does not accept clients
     * @param role role of this node in the replicated log
     * @param level table level, on which nodes of different releases agree
     * @param term number of the last election
     * @param committed index of the last entry that a majority of the nodes has stored
     * @param applied index of the last entry that this node has applied
     * @param lastTerm term of the last entry on this node's disk, committed or not; 0 if there is none
     * @param lastIndex index of that entry; -1 if there is none
     * @param leaseLeftMillis how much longer this node may serve its clients without another heartbeat from the cluster
     * @param spareNodes how many more nodes may be stopped without ending the majority
     * @param clockProblem set if this node refuses to lead because its clock differs too much from the other nodes'
     *     clocks
     */
    record Cluster(
            String node,
            String id,
            @Nullable String clusterId,
            boolean ready,
            @Nullable String unready,
            String role,
            int level,
            @Nullable String leader,
            long term,
            long committed,
            long applied,
            long lastTerm,
            long lastIndex,
            long leaseLeftMillis,
            List<Member> members,
            @Nullable String clockProblem,
            long logBytes,
            long freeBytes,
            int spareNodes) {}

    /**
     * A node of the cluster.
     *
     * @param id member id, which changes when the node gets an empty data directory
     * @param address host and port of the node's replicated log
     * @param level last table level that the node has announced; null if it never accepted clients
     * @param answers whether the node responds to this one; absent for this node itself
     * @param serves whether the cluster accepts clients through the node, which requires its heartbeats
     * @param entriesBehind number of entries that the node has yet to receive; the leader reports it for all nodes,
     *     others for themselves
     */
    record Member(
            String name,
            String id,
            String address,
            boolean votes,
            boolean leads,
            @Nullable Integer level,
            @Nullable Boolean answers,
            @Nullable Long entriesBehind,
            boolean serves) {}

    List<ApiRoute> routes() {
        return List.of(
                ApiRoute.get("/cluster", "getCluster", "The nodes of the cluster, as this node sees them")
                        .blocking()
                        .problems(ProblemType.NO_CLUSTER)
                        .role(Role.READER)
                        .answers(Cluster.class, request -> report(cluster())),
                changeRoute(
                        ApiRoute.put(
                                        "/cluster/members/{name}",
                                        "addClusterMember",
                                        "Adds a node with an empty disk, which may be a former member")
                                .takes(NAME, ADDRESS),
                        request -> "adds node " + request.get(NAME) + " at " + request.get(ADDRESS),
                        (log, request) -> log.add(request.get(NAME), request.get(ADDRESS))),
                changeRoute(
                        ApiRoute.delete(
                                        "/cluster/members/{name}",
                                        "removeClusterMember",
                                        "Removes a node from the cluster, after its clients have finished")
                                .takes(NAME),
                        request -> "removes node " + request.get(NAME),
                        // The removed node will show this text as the reason for its removal.
                        (log, request) -> log.remove(
                                request.get(NAME),
                                EscapedText.of(request.caller().name()) + ": "
                                        + EscapedText.of(request.get(ReleaseHandlers.REASON)))),
                changeRoute(
                        ApiRoute.put("/cluster/leader", "setClusterLeader", "Makes another node the leader")
                                .takes(NODE),
                        request -> "transfers leadership to node " + request.get(NODE),
                        (log, request) -> log.lead(request.get(NODE))));
    }

    /**
     * Completes the definition of a route that changes the cluster. A change may take minutes, because a new node first
     * receives the whole log. The change continues even if the operator disconnects, because a half-finished change
     * could leave a node unable to serve clients.
     *
     * @param description describes the change for the log; the text follows the operator's name
     */
    private ApiRoute changeRoute(ApiRoute route, Function<ApiRequest, String> description, Change change) {
        return route.blocking()
                .problems(ProblemType.NO_CLUSTER, ProblemType.NOT_CHANGED)
                .role(Role.OPERATOR)
                .takes(ReleaseHandlers.REASON)
                .answersLater(Cluster.class, request -> {
                    String what = description.apply(request);
                    ClusterPart changed = cluster();
                    String reason = request.get(ReleaseHandlers.REASON);
                    return Mono.fromCallable(() -> {
                                audit.logStart(request.caller(), what, reason);
                                change.make(changed.log(), request);
                                audit.clusterChanged(request.caller(), what, reason);
                                return report(changed);
                            })
                            .onErrorMap(
                                    RefusedChangeException.class,
                                    refusal -> ApiProblem.of(
                                            ProblemType.NOT_CHANGED, String.valueOf(refusal.getMessage())))
                            .subscribeOn(Schedulers.boundedElastic())
                            .cache();
                });
    }

    private ClusterPart cluster() {
        if (part == null) {
            throw ApiProblem.of(ProblemType.NO_CLUSTER, "this is a server in memory (flom.cluster.storage)");
        }
        return part;
    }

    private static Cluster report(ClusterPart part) {
        ClusterStatus status = part.engine().get();
        LogStatus known = part.log().status();
        ClusterAdmin.Storage storage = part.log().storage();
        ClusterAdmin.Disk disk = part.log().disk();
        String problem = part.log().problem();
        return new Cluster(
                part.node(),
                disk.id(),
                Objects.toString(disk.cluster(), null),
                status.isReady(),
                status.isReady() || problem == null ? status.unready() : problem,
                known.role().name().toLowerCase(Locale.ROOT),
                status.levels().table(),
                known.leader(),
                known.term(),
                known.committedIndex(),
                known.appliedIndex(),
                disk.lastTerm(),
                disk.lastIndex(),
                Math.max(0, status.leaseLeftMicros() / 1_000),
                known.members().stream()
                        .map(member -> new Member(
                                member.name(),
                                member.id(),
                                member.address(),
                                member.votes(),
                                member.name().equals(known.leader()),
                                status.levels().nodes().get(member.id()),
                                member.answers(),
                                member.entriesBehind(),
                                status.openNodes().contains(member.id())))
                        .toList(),
                part.log().clock().problem(),
                storage.logBytes(),
                storage.freeBytes(),
                status.spareNodes(known));
    }
}
