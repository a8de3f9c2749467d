package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.Signals;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.core.engine.Filters;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.PruneFilters;
import io.panal.node.host.ContainerCreation;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.ContainerEventPublisher;
import io.panal.node.host.ContainerLookup;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ContainerStarts;
import io.panal.node.host.LinkNames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/containers` endpoints that list, inspect, control and remove existing containers.
public final class ContainerCalls {
    /// The longest body of a start request that still counts as empty, such as `{}` or `null`.
    private static final int EMPTY_BODY_BYTES_MAX = 7;

    private final Containers containers;
    private final ContainerLookup lookup;
    /// Resolves the extra container names that legacy `--link` options create.
    private final LinkNames links;
    /// Builds the list and inspect responses.
    private final ContainerJson containerJson;
    /// Starts and restarts containers, including the network setup.
    private final ContainerStarts starts;
    /// Publishes container events for `docker events`.
    private final ContainerEventPublisher watch;
    /// Supplies a container's running exec IDs for `docker inspect`.
    private final ExecCalls executions;
    /// Resolves network IDs in the filters of `docker ps`.
    private final ContainerNetworks networks;

    /// Creates the lifecycle endpoints for this host's containers.
    public ContainerCalls(
            ContainerServices host, ContainerJson containerJson, ContainerStarts starts, ExecCalls executions) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.links = new LinkNames(lookup);
        this.containerJson = containerJson;
        this.watch = host.watch();
        this.networks = host.networks();
        this.starts = starts;
        this.executions = executions;
    }

    /// Registers the list, inspect, lifecycle, rename, resize, remove and prune endpoints under `/containers`.
    public void routes(Router router) {
        router.on("GET", "/containers/json", this::list)
                .on("POST", "/containers/prune", this::prune)
                .on("GET", "/containers/{name...}/json", this::inspect)
                .on("POST", "/containers/{name}/start", this::start)
                .on("POST", "/containers/{name}/stop", this::stop)
                .on("POST", "/containers/{name}/restart", this::restart)
                .on("POST", "/containers/{name}/kill", this::kill)
                .on("POST", "/containers/{name}/pause", this::pause)
                .on("POST", "/containers/{name}/unpause", this::unpause)
                .on("POST", "/containers/{name}/rename", this::rename)
                .on("POST", "/containers/{name}/resize", this::resize)
                .on("DELETE", "/containers/{name...}", this::remove);
    }

    /// Parses the maximum number of containers to list; 0 means unlimited.
    static long parseLimit(String text) throws HttpRefusal {
        return text.isEmpty() ? 0 : Math.max(0, parseInteger(text));
    }

    /// Parses an integer parameter, clamped to the `int` range. Malformed input yields status 500, because dockerd
    /// does not classify this error.
    private static long parseInteger(String text) throws HttpRefusal {
        if (!text.matches("[-+]?[0-9]{1,18}")) {
            throw new HttpRefusal(500, "strconv.Atoi: parsing \"%s\": invalid syntax".formatted(text));
        }
        return Math.clamp(Long.parseLong(text), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /// Handles `docker ps`: lists the matching containers, newest first.
    private void list(Call call) throws IOException {
        Filters filters = networks.resolveNetworkIds(ContainerFilters.of(call.query()));
        boolean all = call.query().isSet("all") || ContainerFilters.includesStopped(filters);
        long limit = parseLimit(call.query().text("limit"));
        List<Container> matches = new ArrayList<>();
        List<Container> existing = containers.list();
        Map<String, List<String>> aliases = links.namesByTargetId(existing);
        for (Container container : existing.reversed()) {
            boolean isLive =
                    container.state().isRunning() || container.restarts().pending();
            if ((all || limit > 0 || isLive)
                    && ContainerFilters.matches(container, filters)
                    && matchesBeforeAndSince(container, filters)
                    && matchesExposeFilter(container, filters)
                    && (limit == 0 || matches.size() < limit)) {
                matches.add(container);
            }
        }
        ContainerJson.Listing listing = containerJson.listing();
        boolean isMeasured = call.query().isSet("size");
        JsonBodies.respondArray(call, matches, container -> {
            ObjectNode node = listing.entry(container, isMeasured);
            aliases.getOrDefault(container.id(), List.of()).forEach(node.withArrayProperty("Names")::add);
            LegacyContainerJson.adaptListEntry(node, call.version());
            return node;
        });
    }

    private boolean matchesExposeFilter(Container container, Filters filters) throws IOException {
        return filters.all("expose").isEmpty()
                || ContainerFilters.matchesExpose(container, containerJson.portsOfImage(container), filters);
    }

    /// Evaluates the `before` and `since` filters, which compare creation times with other containers.
    private boolean matchesBeforeAndSince(Container container, Filters filters) throws IOException {
        for (String other : filters.all("before")) {
            if (!container.createdAt().isBefore(lookup.require(other).createdAt())) {
                return false;
            }
        }
        for (String other : filters.all("since")) {
            if (!container.createdAt().isAfter(lookup.require(other).createdAt())) {
                return false;
            }
        }
        return true;
    }

    /// Handles `docker container inspect`, in the format of the client's API version.
    private void inspect(Call call) throws IOException {
        Container container = links.require(call.name("name"));
        ObjectNode node = containerJson.toInspectJson(container, executions.runningExecIds(container.id()));
        if (call.query().isSet("size")) {
            containerJson.addSizes(node, container);
        }
        LegacyContainerJson.adaptInspectResponse(node, call.version());
        JsonBodies.respondJson(call, 200, node);
    }

    /// Handles `docker start`, and responds with 304 if the container is already running.
    private void start(Call call) throws IOException {
        // Some clients send `{}` or `null`.
        if (call.exchange().bodyBytes().length > EMPTY_BODY_BYTES_MAX) {
            throw new HttpRefusal(
                    400,
                    "starting container with non-empty request body was deprecated since API v1.22 and removed in v1.24");
        }
        if (!call.query().text("checkpoint").isEmpty()) {
            throw new HttpRefusal(400, "checkpoint is only supported in experimental mode, which Panal does not have");
        }
        Container container = lookup.require(call.name("name"));
        JsonBodies.respondEmpty(call, starts.start(container) ? 204 : 304);
    }

    /// Returns the grace period before SIGKILL: the `t` parameter, or else the container's setting.
    private static Duration stopTimeout(Call call, Container container) throws HttpRefusal {
        String text = call.query().text("t");
        return text.isEmpty() ? ContainerDetails.of(container).stopGrace() : Duration.ofSeconds(parseInteger(text));
    }

    /// Returns the `signal` parameter of a stop, restart or kill request, if set.
    private static Optional<String> signal(Call call) {
        return call.query().first("signal").filter(text -> !text.isEmpty());
    }

    /// Handles `docker stop`, and responds with 304 if the container was not running.
    private void stop(Call call) throws IOException {
        call.exchange().allowHalfClose();
        Container container = lookup.require(call.name("name"));
        boolean ran = containers.stop(container.id(), signal(call), stopTimeout(call, container));
        JsonBodies.respondEmpty(call, ran ? 204 : 304);
    }

    /// Handles `docker restart`. A task's container is only stopped, because the service starts a replacement.
    private void restart(Call call) throws IOException {
        call.exchange().allowHalfClose();
        Container container = lookup.require(call.name("name"));
        Duration grace = stopTimeout(call, container);
        boolean isOfTask = container.isOfTask();
        if (isOfTask) {
            // A task's container runs once: its service replaces it.
            boolean _ = containers.stop(container.id(), signal(call), grace);
        } else {
            starts.restart(container, signal(call), grace);
        }
        watch.publishLater(container, "restart", Map.of(), Instant.now());
        JsonBodies.respondEmpty(call, 204);
    }

    /// Sends the requested signal to a container, SIGKILL by default.
    private void kill(Call call) throws IOException {
        try {
            int signal = Signals.parse(signal(call).orElse("KILL"));
            containers.kill(lookup.require(call.name("name")).id(), signal);
        } catch (ContainersException refused) {
            throw new ContainersException(
                    refused.reason(), "cannot kill container: %s: %s".formatted(call.name("name"), refused.text()));
        }
        JsonBodies.respondEmpty(call, 204);
    }

    private void pause(Call call) throws IOException {
        containers.pause(lookup.require(call.name("name")).id());
        JsonBodies.respondEmpty(call, 204);
    }

    private void unpause(Call call) throws IOException {
        containers.resume(lookup.require(call.name("name")).id());
        JsonBodies.respondEmpty(call, 204);
    }

    /// Handles `docker rename`, and updates the container's networks with the new name.
    private void rename(Call call) throws IOException {
        Container container = lookup.require(call.name("name"));
        String name = call.query().text("name").replaceFirst("^/", "");
        if (name.isEmpty()) {
            throw new HttpRefusal(400, "Neither old nor new names may be empty");
        }
        try {
            ContainerCreation.validateName(name, "/" + name);
        } catch (ContainersException wrong) {
            throw new HttpRefusal(400, "Error when allocating new name: " + wrong.text());
        }
        if (name.equals(container.plan().name())) {
            throw new HttpRefusal(400, "Renaming a container with the same name as its current name");
        }
        try {
            containers.rename(container.id(), name);
        } catch (ContainersException taken) {
            throw new ContainersException(taken.reason(), "Error when allocating new name: " + taken.text());
        }
        starts.refreshNetworks(container.id());
        var details = Map.of("oldName", "/" + container.plan().name());
        watch.publishLater(lookup.require(container.id()), "rename", details, Instant.now());
        JsonBodies.respondEmpty(call, 204);
    }

    /// Sets the width and height of a container's terminal.
    private void resize(Call call) throws IOException {
        int height = ExecCalls.parseTerminalDimension(call, "height");
        int width = ExecCalls.parseTerminalDimension(call, "width");
        Container container = lookup.require(call.name("name"));
        containers.resize(container.id(), width, height);
        var size = Map.of("width", Integer.toUnsignedString(width), "height", Integer.toUnsignedString(height));
        watch.publishLater(container, "resize", size, Instant.now());
        JsonBodies.respondEmpty(call, 200);
    }

    /// Handles `docker rm`, which removes a container or, with `link`, only a legacy link.
    private void remove(Call call) throws IOException {
        Container container = links.require(call.name("name"));
        if (call.query().isSet("link")) {
            if (!LinkNames.isLink(call.name("name"))) {
                throw new HttpRefusal(500, "Conflict, cannot remove the default link name of the container");
            }
            starts.unlink(call.name("name"));
            JsonBodies.respondEmpty(call, 204);
            return;
        }
        boolean force = call.query().isSet("force");
        try {
            if (call.query().isSet("v")) {
                containers.removeWithVolumes(container.id(), force);
            } else {
                containers.remove(container.id(), force);
            }
        } catch (ContainersException refused) {
            throw new ContainersException(
                    refused.reason(),
                    "cannot remove container \"%s\": %s"
                            .formatted(container.plan().name(), refused.text()));
        }
        JsonBodies.respondEmpty(call, 204);
    }

    /// Removes a stopped container for `docker container prune`.
    ///
    /// @return the size of the writable layer in bytes; empty if the container is now running, restarting or
    ///     removed
    private OptionalLong tryPrune(Container container) throws IOException {
        try {
            long written = containers.files().writtenBytes(container.id());
            containers.remove(container.id(), false);
            return OptionalLong.of(written);
        } catch (ContainersException refused) {
            return switch (refused.reason()) {
                case CONFLICT, MISSING -> OptionalLong.empty();
                case INVALID, UNAVAILABLE, FAILED -> throw refused;
            };
        }
    }

    /// Removes the stopped containers that match the filters, and reports the reclaimed space.
    private void prune(Call call) throws IOException {
        PruneFilters filters = PruneFilters.of(call.query(), Instant.now());
        ObjectNode node = JsonBodies.object();
        ArrayNode deleted = node.putArray("ContainersDeleted");
        long reclaimed = 0;
        for (Container container : containers.list()) {
            boolean ofTask = container.isOfTask();
            // A task's container that has not started yet is about to.
            boolean ended = ofTask
                    ? container.state() instanceof ContainerState.Exited
                    : !container.state().isRunning();
            if (ended && filters.matches(container.plan().labels(), container.createdAt())) {
                OptionalLong written = tryPrune(container);
                reclaimed += written.orElse(0);
                written.ifPresent(_ -> deleted.add(container.id()));
            }
        }
        watch.publishPruned("container", reclaimed);
        node.put("SpaceReclaimed", reclaimed);
        JsonBodies.respondJson(call, 200, node);
    }
}
