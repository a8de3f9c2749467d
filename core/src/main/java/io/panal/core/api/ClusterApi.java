package io.panal.core.api;

import io.panal.core.access.Operation;
import io.panal.core.access.Visibility;
import io.panal.core.api.ApiResult.HttpResult;
import io.panal.core.codec.Codec;
import io.panal.core.health.AddressStatus;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.route.RouteStatus;
import io.panal.core.store.View;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Answers requests about the cluster from its state, or converts them to commands for the leader.
public final class ClusterApi {
    private static final List<Operation> SERVED = Stream.of(Operation.values())
            .filter(operation ->
                    operation.place() == Operation.Place.CLUSTER || operation.place() == Operation.Place.BOTH)
            .toList();

    private final Supplier<String> freshName;
    private final KeyMaker keys;

    /// @param freshName returns a new id: 25 characters of base 36 from an unpredictable source
    public ClusterApi(Supplier<String> freshName, KeyMaker keys) {
        this.freshName = freshName;
        this.keys = keys;
    }

    /// Whether the request asks for a new object, so that it cannot succeed without a commit.
    public static boolean isCreation(ApiRequest request) {
        return request.method().equals("POST") && request.path().endsWith("/create");
    }

    /// @param view the state, at least as new as everything that the client has seen
    /// @param standing this node's role in the swarm
    public ApiResult handle(ApiRequest request, View view, SwarmStanding standing) {
        return handle(request, view, standing, Optional.empty());
    }

    /// @param visibility the visibility of a user who is no administrator
    public ApiResult handle(ApiRequest request, View view, SwarmStanding standing, Optional<Visibility> visibility) {
        String asked = request.method() + " " + request.path();
        Optional<Operation> operation = SERVED.stream()
                .filter(served -> served.match(asked).isPresent())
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
                    operation.get().match(asked).orElseThrow(),
                    new RequestContext(request, view, manager, freshName, keys, visibility));
        } catch (ApiRefusal refusal) {
            return refusal.response();
        } catch (Codec.Malformed malformed) {
            return HttpResult.error(400, String.valueOf(malformed.getMessage()));
        }
    }

    private ApiResult dispatch(Operation operation, String name, RequestContext ask) {
        View view = ask.view();
        Query query = ask.query();
        return switch (operation) {
            case SWARM_INSPECT -> HttpResult.json(200, ApiJson.clusterWithTokens(SwarmCalls.requireCluster(ask)));
            case SWARM_UNLOCK_KEY ->
                HttpResult.json(
                        200,
                        ApiJson.singleFieldObject(
                                "UnlockKey", SwarmCalls.requireCluster(ask).unlockKey().orElse("")));
            case SWARM_UPDATE -> SwarmCalls.update(ask);
            case NODE_LIST -> NodeCalls.list(ask);
            case NODE_INSPECT -> NodeCalls.inspect(ask, name);
            case NODE_UPDATE -> NodeCalls.update(ask, name);
            case NODE_REMOVE -> NodeCalls.remove(ask, name);
            case NODE_WHAT_IF -> WhatIfCalls.forecast(ask, name);
            case REBALANCE_BEGIN -> submitWithNoContent(new Command.RebalanceServices(RebalanceCalls.requestedServices(ask)));
            case REBALANCE_PLAN -> RebalanceCalls.previewPlan(ask);
            case REBALANCE_LIST -> RebalanceCalls.list(ask);
            case USER_LIST -> UserCalls.list(ask);
            case USER_CREATE -> UserCalls.create(ask, name);
            case USER_INSPECT -> HttpResult.json(200, UserCalls.toJson(UserCalls.require(ask, name)));
            case USER_UPDATE -> UserCalls.update(ask, name);
            case USER_REMOVE -> UserCalls.remove(ask, name);
            case SERVICE_LIST -> ServiceCalls.list(ask);
            case SERVICE_CHECK -> ServiceCalls.check(ask);
            case SERVICE_CREATE -> ServiceCalls.create(ask);
            case SERVICE_INSPECT -> ServiceCalls.inspect(ask, name);
            case SERVICE_UPDATE -> ServiceCalls.update(ask, name);
            case SERVICE_REMOVE -> ServiceCalls.remove(ask, name);
            case SERVICE_NODES -> ServiceNodeCalls.listNodeSuitability(ask, name);
            case STACK_RELEASES -> StackCalls.listReleases(ask, name);
            case STACK_ROLLBACK -> StackCalls.rollBack(ask, name);
            case TASK_LIST -> TaskCalls.list(ask);
            case TASK_INSPECT -> HttpResult.json(200, ApiJson.task(view, Lookup.task(view, name)));
            case SECRET_LIST -> SecretCalls.listSecrets(ask);
            case SECRET_CREATE -> SecretCalls.createSecret(ask);
            case SECRET_INSPECT -> HttpResult.json(200, ApiJson.secret(Lookup.secret(view, name)));
            case SECRET_UPDATE -> SecretCalls.updateSecret(ask, name);
            case SECRET_REMOVE ->
                submitWithNoContent(new Command.RemoveSecret(
                        Lookup.secretOrPruned(view, name).id(),
                        query.first("deployment").isPresent()));
            case CONFIG_LIST -> SecretCalls.listConfigs(ask);
            case CONFIG_CREATE -> SecretCalls.createConfig(ask);
            case CONFIG_INSPECT -> HttpResult.json(200, ApiJson.config(Lookup.config(view, name)));
            case CONFIG_UPDATE -> SecretCalls.updateConfig(ask, name);
            case CONFIG_REMOVE ->
                submitWithNoContent(new Command.RemoveConfig(
                        Lookup.configOrPruned(view, name).id(),
                        query.first("deployment").isPresent()));
            case NETWORK_LIST -> ClusterNetworkCalls.list(ask);
            case NETWORK_CREATE -> ClusterNetworkCalls.create(ask);
            case NETWORK_INSPECT -> HttpResult.json(200, ApiJson.network(Lookup.network(view, name)));
            case NETWORK_REMOVE ->
                submitWithNoContent(
                        new Command.RemoveNetwork(Lookup.network(view, name).id()));
            case VOLUME_LIST -> PinnedVolumeCalls.list(ask);
            case VOLUME_INSPECT -> PinnedVolumeCalls.inspect(view, name);
            case VOLUME_REMOVE -> PinnedVolumeCalls.submit(name, new VolumeRequest.Remove());
            case VOLUME_MOVE ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.Move(
                                freshName.get(),
                                Lookup.node(view, query.text("node")).id(),
                                query.isSet("force")));
            case VOLUME_BACKUP ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.BackUp(freshName.get(), query.text("repository"), query.isSet("acceptSize")));
            case VOLUME_VERIFY ->
                PinnedVolumeCalls.submit(
                        name,
                        new VolumeRequest.Verify(freshName.get(), query.text("repository"), query.text("command")));
            case VOLUME_CANCEL -> PinnedVolumeCalls.submit(name, new VolumeRequest.Cancel());
            case VOLUME_TAKEOVER ->
                PinnedVolumeCalls.submit(
                        name, new VolumeRequest.TakeOver(freshName.get(), Bodies.parseVersion(ask.request(), "volume")));
            case VOLUME_FORGET ->
                PinnedVolumeCalls.submit(name, new VolumeRequest.Forget(Bodies.parseVersion(ask.request(), "volume")));
            case DECISION_LIST -> DecisionCalls.list(ask);
            case ADDRESS_LIST ->
                new ApiResult.StreamedList(AddressStatus.all(view).stream().map(Codec.JSON::tree));
            case ROUTE_LIST ->
                new ApiResult.StreamedList(RouteStatus.all(view).stream().map(Codec.JSON::tree));
            case ROUTE_AUTHORITY -> RouteCalls.caCertificate(view);
            case ROUTE_RENEW -> RouteCalls.renewCertificate(name.toLowerCase(Locale.ROOT), view);
            case Operation other -> throw new IllegalStateException("the cluster does not respond " + other);
        };
    }

    private static ApiResult submitWithNoContent(Command command) {
        return new ApiResult.Submit(command, _ -> HttpResult.empty(204));
    }
}
