package io.panal.node.engine.cluster;

import io.panal.api.model.Deployment;
import io.panal.api.model.PortConfig;
import io.panal.api.model.User;
import io.panal.api.request.Operation;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ChangedFields;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CommandSize;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.gate.CostlyRequestLimiter;
import io.panal.gate.UserCpuLimiter;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.PortOwners;
import io.panal.network.local.LocalNetworks;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Passes cluster requests to [ClusterApi], and submits the resulting commands to the leader.
public final class ClusterCalls {
    /// The base-36 digits of swarm object IDs.
    private static final String ID_ALPHABET = "0123456789abcdefghijklmnopqrstuvwxyz";
    /// The number of characters in a swarm object ID.
    private static final int ID_LENGTH = 25;
    /// Limits the published ports that are checked for conflicts. Each check takes milliseconds, and a service may
    /// publish thousands of ports.
    private static final int CHECKED_PORTS_MAX = 10;

    private final Swarm swarm;
    /// The source of object IDs and generated service names.
    private final SecureRandom random = new SecureRandom();
    /// Translates swarm API requests into responses, or into commands for the leader.
    private final ClusterApi api;
    /// Throttles API requests whose responses are expensive to compute.
    private final CostlyRequestLimiter costly = new CostlyRequestLimiter(Duration.ofSeconds(10));
    /// Limits the CPU time spent on requests of non-admin users.
    private final UserCpuLimiter userWork = new UserCpuLimiter();
    /// Completes submitted service specs, for example with a generated name.
    private final ServiceBodies services;
    /// Pins image tags in service requests to the registry's current digest where needed.
    private final MovedTags tags;
    /// Adds this manager's image digest to service create and update commands.
    private final ManagerDigests digests;
    /// Keeps deployers from the private images of other stacks.
    private final DeployerImages images;

    /// Creates the cluster endpoints, with the components that resolve local networks and image digests in service
    /// specs.
    public ClusterCalls(
            Swarm swarm, LocalNetworks local, MovedTags tags, ManagerDigests digests, DeployerImages images) {
        this.digests = digests;
        this.images = images;
        this.swarm = swarm;
        this.tags = tags;
        services = new ServiceBodies(random, local);
        api = new ClusterApi(this::randomId, swarm.keys());
    }

    private String randomId() {
        var name = new StringBuilder(ID_LENGTH);
        for (int i = 0; i < ID_LENGTH; i++) {
            name.append(ID_ALPHABET.charAt(random.nextInt(ID_ALPHABET.length())));
        }
        return name.toString();
    }

    /// Registers this class as the default HTTP handler for the Engine API's swarm endpoints. Skips endpoints that
    /// already have a handler.
    public void routes(Router router) {
        Stream.of(Operation.values())
                .filter(operation -> operation.place() == Operation.Place.CLUSTER)
                .filter(operation -> !router.routes().contains(operation.method() + " " + operation.pattern()))
                .forEach(operation -> router.on(operation.method(), operation.pattern(), this::respond));
    }

    /// Reads a request about the cluster, executes the request and sends the response. Responds with 404 if the
    /// path does not match the authorized operation.
    public void respond(Call call) throws IOException {
        // With an escaped slash, the cluster API would see a different route than the gate has authorized.
        if (Caller.current()
                .operation()
                .flatMap(operation -> operation.match(operation.method() + " " + call.path()))
                .isEmpty()) {
            Router.notFound(call);
            return;
        }
        StockDeployments.trackListRequest(call, this::randomId);
        ApiRequest request = request(call, JsonBodies.readString(call));
        respond(call, userWork.run(() -> ServiceBodies.normalizeFieldNames(request)));
    }

    /// Handles a request through the cluster's API, for an endpoint that serves both host-local and swarm objects.
    ///
    /// @param body the request body, which the caller has already read
    public void respond(Call call, String body) throws IOException {
        respond(call, request(call, body));
    }

    /// Executes a swarm API request and sends the response. If this leader has just committed a change, a create
    /// request is first tried on the local cluster state, without waiting for the newest state.
    private void respond(Call call, ApiRequest request) throws IOException {
        Optional<View> busy =
                ClusterApi.isCreation(request) && Caller.current().view().isEmpty()
                        ? swarm.viewOfBusyLeader()
                        : Optional.empty();
        Optional<ApiResult.HttpResult> created =
                busy.isPresent() ? tryCreateOnFastPath(call, request, busy.get()) : Optional.empty();
        if (created.isPresent()) {
            JsonBodies.respond(call, created.get());
        } else {
            respondFromNewestState(call, request);
        }
    }

    /// Submits a create command without an extra Raft round trip to confirm leadership. The leader validates the
    /// command against the current state in any case.
    ///
    /// @return the response; empty if possibly stale state rejected the request, or the generated name was taken
    private Optional<ApiResult.HttpResult> tryCreateOnFastPath(Call call, ApiRequest request, View view)
            throws IOException {
        ApiRequest completed;
        try {
            completed = services.completeSpec(request, view);
        } catch (HttpRefusal _) {
            return Optional.empty();
        }
        if (!(api.handle(completed, view, swarm.standing()) instanceof ApiResult.Submit submit)) {
            return Optional.empty();
        }
        Response response = submit(StockDeployments.addDeployment(submit.command(), call, view), view);
        return ServiceBodies.isGeneratedNameTaken(request, completed, response)
                ? Optional.empty()
                : Optional.of(submit.toHttpResult(response));
    }

    /// Executes a swarm API request against up-to-date cluster state, and submits any resulting command to the
    /// leader.
    private void respondFromNewestState(Call call, ApiRequest request) throws IOException {
        SwarmStanding initialStanding = swarm.standing();
        boolean isManager = initialStanding instanceof SwarmStanding.Manager;
        Optional<View> confirmed = Caller.current().view();
        View view = confirmed.isPresent() ? confirmed.get() : isManager ? swarm.view() : View.EMPTY;
        // Read the standing again: reading the view may have waited for a leader, which a manager that was just
        // unlocked does not know earlier.
        SwarmStanding standing = isManager ? swarm.standing() : initialStanding;
        // A node that is no manager refuses the request whatever its body says.
        ApiRequest completed = isManager ? services.completeSpec(request, view) : request;
        MovedTags.PinResult followed =
                tags.pinIfNeeded(completed, call.exchange().header("User-Agent").orElse(""), view);
        ApiResult outcome = userWork.run(() ->
                api.handle(followed.request(), view, standing, Caller.current().visibility()));
        switch (outcome instanceof ApiResult.Timed(var timed) ? timed.apply(Instant.now()) : outcome) {
            case ApiResult.Timed _ -> throw new IllegalStateException("the response has been given its time");
            case ApiResult.HttpResult result -> JsonBodies.respond(call, result);
            case ApiResult.StreamedList listed ->
                JsonBodies.respondArray(call, userWork.iterate(listed.elements().iterator()));
            case ApiResult.Costly(var response) ->
                JsonBodies.respond(call, costly.run(Caller.isLimited(), () -> response.apply(Instant.now())));
            case ApiResult.Probed probed -> JsonBodies.respond(call, NodeProbes.complete(probed, swarm));
            case ApiResult.Submit submit -> {
                Response response = submit(StockDeployments.addDeployment(submit.command(), call, view), view);
                if (ServiceBodies.isGeneratedNameTaken(request, completed, response)) {
                    respondFromNewestState(call, request);
                } else {
                    JsonBodies.respond(call, submit.toHttpResult(withWarnings(response, followed.warnings())));
                }
            }
            case ApiResult.ForHost _ -> Router.notFound(call);
        }
    }

    /// Adds the image digest and the caller's identity to a command, submits the command to the leader, and
    /// appends this node's warnings.
    private Response submit(Command originalCommand, View view) throws IOException {
        Caller caller = Caller.current();
        Optional<Response> tooLarge = caller.nonAdminUser()
                .flatMap(user -> userWork.run(() -> CommandSize.validate(originalCommand, user, view)));
        if (tooLarge.isPresent()) {
            return tooLarge.get();
        }
        Optional<Response> denial = caller.nonAdminUser().isPresent()
                ? images.check(originalCommand, caller.nonAdminUser().get(), view)
                : Optional.empty();
        if (denial.isPresent()) {
            return denial.get();
        }
        Command command = digests.addDigest(digests.followLocalBuild(originalCommand, view));
        List<PortConfig> ports = List.of();
        if (command instanceof Command.CreateService create) {
            ports = create.spec().ports();
            command = create.withDeployment(attributeToCaller(create.deployment(), view));
        } else if (command instanceof Command.UpdateService update) {
            ports = update.rollback() ? ports : update.spec().ports();
            command = update.withDeployment(attributeToCaller(update.deployment(), view));
        } else if (command instanceof Command.RemoveService remove) {
            command = new Command.RemoveService(remove.id(), Optional.of(attributeToCaller(remove.deployment(), view)));
        } else if (command instanceof Command.RollBackStack back) {
            command = back.withDeployment(attributeToCaller(Optional.of(back.deployment()), view));
        }
        caller.recordSubmission(ChangedFields.of(command, view));
        Optional<User> user = caller.nonAdminUser();
        List<String> warnings = digests.warnings(command, view);
        return withWarnings(
                withWarnings(
                        swarm.submit(
                                user.isPresent() ? new Command.OfUser(user.get().id(), command) : command),
                        portConflictWarnings(ports)),
                warnings);
    }

    /// Records who is creating or updating a service, and returns the updated deployment metadata. Always adds the
    /// caller's name; if the swarm has user accounts, also sets the caller as the author.
    private static Deployment attributeToCaller(Optional<Deployment> requestedDeployment, View view) {
        Deployment deployment = requestedDeployment
                .orElse(Deployment.NONE)
                .withCaller(Caller.current().name());
        return !view.hasUsers()
                ? deployment
                : deployment.withAuthor(new Deployment.Author(
                        Caller.current().name(), Caller.current().nonAdminUser().isPresent()));
    }

    /// Returns a warning for each routing mesh port that another program uses on this node. The service would look
    /// healthy despite the conflict.
    private static List<String> portConflictWarnings(List<PortConfig> ports) {
        return ports.stream()
                .filter(port -> port.publishMode() == PortConfig.PublishMode.INGRESS
                        && port.publishedPort() != 0
                        && PortConfig.addressIn(port.name()).isEmpty())
                .limit(CHECKED_PORTS_MAX)
                .flatMap(port -> PortOwners.HERE
                        .find(port.protocol().word(), port.publishedPort())
                        .filter(owner -> !owner.isSelf())
                        .map(owner ->
                                "port %d/%s is in use on this node by %s; this node publishes it as soon as it is free. `panal network doctor` checks all nodes"
                                        .formatted(
                                                port.publishedPort(),
                                                port.protocol().word(),
                                                owner.description()))
                        .stream())
                .toList();
    }

    /// Appends warnings to a successful response, and returns other responses unchanged.
    private static Response withWarnings(Response response, List<String> more) {
        return response instanceof Response.Done(String id, long version, List<String> warnings)
                ? new Response.Done(
                        id,
                        version,
                        Stream.concat(warnings.stream(), more.stream()).toList())
                : response;
    }

    /// Converts an HTTP call to the input of [ClusterApi], including the registry credentials.
    private static ApiRequest request(Call call, String body) {
        String registryAuth = call.exchange().header("X-Registry-Auth").orElse("");
        return new ApiRequest(call.exchange().method(), call.path(), call.query(), body, registryAuth);
    }
}
