package io.panal.core.api;

import io.panal.core.codec.Codec;
import io.panal.core.store.View;
import java.util.List;
import java.util.function.Supplier;

/// Answers requests about the cluster from its state, or converts them to commands for the leader.
public final class ClusterApi {
    private static final List<String> CLUSTER_ROOTS =
            List.of("swarm", "nodes", "services", "tasks", "secrets", "configs");
    private static final List<String> HOST_SWARM_CALLS = List.of("init", "join", "leave", "unlock");

    private final Supplier<String> freshName;
    private final KeyMaker keys;

    /// @param freshName returns a new id: 25 characters of base 36 from an unpredictable source
    public ClusterApi(Supplier<String> freshName, KeyMaker keys) {
        this.freshName = freshName;
        this.keys = keys;
    }

    /// Whether only managers can answer the request. Other nodes must refuse it.
    public static boolean isClusters(ApiRequest request) {
        List<String> path = request.segments();
        boolean hosts = path.size() == 2 && path.getFirst().equals("swarm") && HOST_SWARM_CALLS.contains(path.get(1));
        return (CLUSTER_ROOTS.contains(path.getFirst()) && !hosts)
                || OwnCalls.isOwn(path)
                || PinnedVolumeCalls.isOwn(path)
                || RebalanceCalls.isOwn(path)
                || RouteCalls.isOwn(path);
    }

    /// Whether the request asks for a new object, so that it cannot succeed without a commit.
    public static boolean isCreation(ApiRequest request) {
        return request.method().equals("POST") && request.path().endsWith("/create");
    }

    /// @param view the state, at least as new as everything that the client has seen
    /// @param standing this node's role in the swarm
    public ApiResult handle(ApiRequest request, View view, Standing standing) {
        return switch (standing) {
            case Standing.Manager manager -> answered(new Ask(request, view, manager, freshName, keys));
            case Standing.Outside _, Standing.Worker _, Standing.Locked _, Standing.Unusable _ ->
                isClusters(request)
                        ? ApiResult.Answered.refused(503, standing.refusal().orElseThrow())
                        : new ApiResult.NotMine();
        };
    }

    private static ApiResult answered(Ask ask) {
        List<String> path = ask.request().segments();
        try {
            return switch (path.getFirst()) {
                case "swarm" -> SwarmCalls.handle(ask, path);
                case "nodes" -> NodeCalls.handle(ask, path);
                case "services" -> ServiceCalls.handle(ask, path);
                case "tasks" -> TaskCalls.handle(ask, path);
                case "secrets" -> SecretCalls.secrets(ask, path);
                case "configs" -> SecretCalls.configs(ask, path);
                case "networks" -> ClusterNetworkCalls.handle(ask, path);
                case "panal" -> own(ask, path);
                default -> ask.notMine();
            };
        } catch (ApiRefusal refusal) {
            return refusal.answer();
        } catch (Codec.Malformed malformed) {
            return ApiResult.Answered.refused(400, String.valueOf(malformed.getMessage()));
        }
    }

    /// The requests that Docker does not have.
    private static ApiResult own(Ask ask, List<String> path) {
        if (PinnedVolumeCalls.isOwn(path)) {
            return PinnedVolumeCalls.handle(ask, path);
        }
        if (RouteCalls.isOwn(path)) {
            return RouteCalls.handle(ask, path);
        }
        return RebalanceCalls.isOwn(path) ? RebalanceCalls.handle(ask, path) : OwnCalls.handle(ask, path);
    }
}
