package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Operation;
import io.panal.api.request.Query;
import io.panal.core.access.Visibility;
import io.panal.core.engine.ApiResult.HttpResult;
import io.panal.core.health.AddressStatus;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.route.RouteStatuses;
import io.panal.core.store.View;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Responds to cluster API requests from the cluster state, or converts the requests to commands for the leader.
public final class ClusterApi {
    /// The API routes that are served from the cluster state, wholly or in part.
    private static final List<Operation> CLUSTER_OPERATIONS = Stream.of(Operation.values())
            .filter(operation ->
                    operation.place() == Operation.Place.CLUSTER || operation.place() == Operation.Place.BOTH)
            .toList();

    /// Generates unpredictable IDs for new swarm objects.
    private final Supplier<String> idGenerator;
    /// Generates key material for requests, because `core` has no source of randomness.
    private final KeyMaker keys;

    /// Creates the API with its sources of IDs and keys.
    ///
    /// @param idGenerator the supplier of new, unpredictable IDs: 25 characters of base 36
    public ClusterApi(Supplier<String> idGenerator, KeyMaker keys) {
        this.idGenerator = idGenerator;
        this.keys = keys;
    }

    /// Returns whether a request creates an object, and so cannot succeed without a Raft commit.
    public static boolean isCreation(ApiRequest request) {
        return request.method().equals("POST") && request.path().endsWith("/create");
    }

    /// Handles an administrator's request, without any visibility filter.
    ///
    /// @param view the cluster state, at least as new as any state that the client has seen
    /// @param standing this node's role in the swarm
    public ApiResult handle(ApiRequest request, View view, SwarmStanding standing) {
        return handle(request, view, standing, Optional.empty());
    }

    /// Routes a request to its handler, and converts validation failures to error responses. Cluster routes yield
    /// 503 unless this node is a manager.
    ///
    /// @param visibility the filter for a non-admin user; empty for an administrator
    public ApiResult handle(ApiRequest request, View view, SwarmStanding standing, Optional<Visibility> visibility) {
        String requestLine = request.method() + " " + request.path();
        Optional<Operation> operation = CLUSTER_OPERATIONS.stream()
                .filter(served -> served.match(requestLine).isPresent())
                .findFirst();
        if (operation.isEmpty() || !(standing instanceof SwarmStanding.Manager manager)) {
            return operation
                            .filter(matched -> matched.place() == Operation.Place.CLUSTER)
                            .isPresent()
                    ? HttpResult.error(503, standing.refusal().orElseThrow())
                    : new ApiResult.ForHost();
        }
        try {
            return dispatch(
                    operation.get(),
                    operation.get().match(requestLine).orElseThrow(),
                    new RequestContext(request, view, manager, idGenerator, keys, visibility));
        } catch (ApiRefusal refusal) {
            return ApiResult.HttpResult.error(refusal.status(), refusal.message());
        } catch (Codec.Malformed malformed) {
            return HttpResult.error(400, String.valueOf(malformed.getMessage()));
        }
    }

    /// Calls the handler of a matched API route.
    ///
    /// @param name the object's name or ID from the request path
    private ApiResult dispatch(Operation operation, String name, RequestContext context) {
        View view = context.view();
        Query query = context.query();
        return switch (operation) {
            case SWARM_INSPECT -> HttpResult.json(200, ApiJson.clusterWithTokens(SwarmCalls.requireCluster(context)));
            case SWARM_UNLOCK_KEY ->
                HttpResult.json(
                        200,
                        ApiJson.singleFieldObject(
                                "UnlockKey",
                                SwarmCalls.requireCluster(context).unlockKey().orElse("")));
            case SWARM_UPDATE -> SwarmCalls.update(context);
            case NODE_LIST -> NodeCalls.list(context);
            case NODE_INSPECT -> NodeCalls.inspect(context, name);
            case NODE_UPDATE -> NodeCalls.update(context, name);
            case NODE_REMOVE -> NodeCalls.remove(context, name);
            case NODE_WHAT_IF -> WhatIfCalls.forecast(context, name);
            case REBALANCE_BEGIN ->
                submitWithNoContent(new Command.RebalanceServices(RebalanceCalls.requestedServices(context)));
            case REBALANCE_PLAN -> RebalanceCalls.previewPlan(context);
            case REBALANCE_LIST -> RebalanceCalls.list(context);
            case USER_LIST -> UserCalls.list(context);
            case USER_CREATE -> UserCalls.create(context, name);
            case USER_INSPECT -> HttpResult.json(200, UserCalls.toJson(UserCalls.require(context, name)));
            case USER_UPDATE -> UserCalls.update(context, name);
            case USER_REMOVE -> UserCalls.remove(context, name);
            case SERVICE_LIST -> ServiceCalls.list(context);
            case SERVICE_CHECK -> ServiceCalls.check(context);
            case SERVICE_CREATE -> ServiceCalls.create(context);
            case SERVICE_INSPECT -> ServiceCalls.inspect(context, name);
            case SERVICE_UPDATE -> ServiceCalls.update(context, name);
            case SERVICE_REMOVE -> ServiceCalls.remove(context, name);
            case SERVICE_RUN -> OneOffCalls.run(context, name);
            case SERVICE_NODES -> ServiceNodeCalls.listNodeSuitability(context, name);
            case MOUNT_CHECK -> MountCheck.respond(context);
            case STACK_CHECK -> StackCheck.respond(context, this);
            case STACK_RELEASES -> StackCalls.listReleases(context, name);
            case STACK_ROLLBACK -> StackCalls.rollBack(context, name);
            case TASK_LIST -> TaskCalls.list(context);
            case TASK_INSPECT -> HttpResult.json(200, ApiJson.task(view, Lookup.task(view, name)));
            case SECRET_LIST -> SecretCalls.listSecrets(context);
            case SECRET_CREATE -> SecretCalls.createSecret(context);
            case SECRET_INSPECT -> HttpResult.json(200, ApiJson.secret(Lookup.secret(view, name), view));
            case SECRET_UPDATE -> SecretCalls.updateSecret(context, name);
            case SECRET_REMOVE ->
                submitWithNoContent(new Command.RemoveSecret(
                        Lookup.secretOrPruned(view, name).id(),
                        query.first("deployment").isPresent(),
                        query.isSet("force")));
            case CONFIG_LIST -> SecretCalls.listConfigs(context);
            case CONFIG_CREATE -> SecretCalls.createConfig(context);
            case CONFIG_INSPECT -> HttpResult.json(200, ApiJson.config(Lookup.config(view, name)));
            case CONFIG_UPDATE -> SecretCalls.updateConfig(context, name);
            case CONFIG_REMOVE ->
                submitWithNoContent(new Command.RemoveConfig(
                        Lookup.configOrPruned(view, name).id(),
                        query.first("deployment").isPresent()));
            case NETWORK_LIST -> ClusterNetworkCalls.list(context);
            case NETWORK_CREATE -> ClusterNetworkCalls.create(context);
            case NETWORK_INSPECT -> HttpResult.json(200, ApiJson.network(Lookup.network(view, name)));
            case NETWORK_REMOVE ->
                submitWithNoContent(
                        new Command.RemoveNetwork(Lookup.network(view, name).id()));
            case VOLUME_LIST -> PinnedVolumeCalls.list(context);
            case VOLUME_INSPECT -> PinnedVolumeCalls.inspect(view, name);
            case VOLUME_REMOVE -> PinnedVolumeCalls.submit(name, new VolumeRequest.Remove());
            case VOLUME_MOVE ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.Move(
                                idGenerator.get(),
                                Lookup.node(view, query.text("node")).id(),
                                query.isSet("force")));
            case VOLUME_BACKUP ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.BackUp(
                                idGenerator.get(), query.text("repository"), query.isSet("acceptSize")));
            case VOLUME_VERIFY ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.Verify(idGenerator.get(), query.text("repository"), query.text("command")));
            case VOLUME_COPY ->
                PinnedVolumeCalls.submit(
                        name, new VolumeRequest.Copy(idGenerator.get(), query.text("source"), query.text("stack")));
            case VOLUME_CANCEL -> PinnedVolumeCalls.submit(name, new VolumeRequest.Cancel());
            case VOLUME_TAKEOVER ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.TakeOver(
                                idGenerator.get(), Bodies.parseVersion(context.request(), "volume")));
            case VOLUME_FORGET ->
                PinnedVolumeCalls.submit(
                        name, new VolumeRequest.Forget(Bodies.parseVersion(context.request(), "volume")));
            case DECISION_LIST -> DecisionCalls.list(context);
            case ADDRESS_LIST ->
                new ApiResult.StreamedList(AddressStatus.all(view).stream().map(Codec.JSON::tree));
            case ROUTE_LIST ->
                new ApiResult.StreamedList(RouteStatuses.all(view).stream().map(Codec.JSON::tree));
            case ROUTE_AUTHORITY -> RouteCalls.caCertificate(view);
            case ROUTE_RENEW -> RouteCalls.renewCertificate(name.toLowerCase(Locale.ROOT), view);
            case Operation other -> throw new IllegalStateException("the cluster does not respond " + other);
        };
    }

    /// Submits a command whose success yields 204 without a body.
    private static ApiResult submitWithNoContent(Command command) {
        return new ApiResult.Submit(command, _ -> HttpResult.empty(204));
    }
}
