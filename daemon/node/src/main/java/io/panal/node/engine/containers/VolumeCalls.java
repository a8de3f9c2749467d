package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.api.host.CreateVolume;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.specification.Volumes;
import io.panal.core.engine.Filters;
import io.panal.core.engine.HostRequests;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.PruneFilters;
import io.panal.node.host.ContainerVolumes;
import io.panal.node.host.EventFeed;
import io.panal.volumes.keeper.VolumeCopies;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles the `/volumes` routes for this host's volumes, which all use the driver `local`.
public final class VolumeCalls {
    /// The filter names that `docker volume ls` accepts.
    private static final List<String> FILTERS = List.of("dangling", "driver", "label", "name");
    /// The first minor API version in which a prune keeps named volumes by default.
    private static final int PRUNE_KEEPS_NAMED_SINCE = 42;

    private final Volumes volumes;
    private final Containers containers;
    /// Creates and removes volumes, and reports why a volume must not be removed.
    private final ContainerVolumes containerVolumes;
    /// Receives the prune events for `docker events`.
    private final EventFeed events;

    /// Creates the handlers for this host's volumes.
    ///
    /// @param events the feed that receives prune events
    public VolumeCalls(Volumes volumes, ContainerVolumes containerVolumes, Containers containers, EventFeed events) {
        this.volumes = volumes;
        this.containerVolumes = containerVolumes;
        this.containers = containers;
        this.events = events;
    }

    /// Registers the handlers that list, create, prune, inspect and remove volumes.
    public void routes(Router router) {
        router.on("GET", "/volumes", this::list)
                .on("POST", "/volumes/create", this::create)
                .on("POST", "/volumes/prune", this::prune)
                .on("GET", "/volumes/{name}", this::inspect)
                .on("DELETE", "/volumes/{name}", this::remove);
    }

    /// Handles `docker volume ls` for this host.
    private void list(Call call) throws IOException {
        Filters filters = Filters.of(call.query(), FILTERS);
        ObjectNode node = JsonBodies.object();
        ArrayNode list = node.putArray("Volumes");
        Set<String> used = containers.list().stream().flatMap(Volumes::sources).collect(Collectors.toSet());
        Optional<Boolean> dangling = filters.flag("dangling");
        for (Volumes.Volume volume : volumes.list()) {
            boolean isUsed = used.contains(volume.data().toString());
            if (filters.matchesPattern("name", volume.name())
                    && filters.matchesLabels("label", volume.labels())
                    && filters.matchesExactly("driver", "local")
                    && dangling.map(isDangling -> isDangling != isUsed).orElse(true)) {
                list.add(toJson(volume));
            }
        }
        node.putNull("Warnings");
        JsonBodies.respondJson(call, 200, node);
    }

    private static ObjectNode toJson(Volumes.Volume volume) {
        ObjectNode node = JsonBodies.object();
        node.set("CreatedAt", Codec.JSON.tree(volume.createdAt()));
        node.put("Driver", "local");
        node.set("Labels", Codec.JSON.tree(volume.labels()));
        node.put("Mountpoint", volume.data().toString());
        node.put("Name", volume.name());
        node.set("Options", volume.options().isEmpty() ? node.nullNode() : Codec.JSON.tree(volume.options()));
        node.put("Scope", "local");
        return node;
    }

    /// Handles `docker volume create`, with a random name by default.
    private void create(Call call) throws IOException {
        CreateVolume body = JsonBodies.read(call, CreateVolume.class);
        String name = body.name().isEmpty() ? Volumes.randomName() : body.name();
        var request = new Volumes.RequestedVolume(name, body.driver(), body.driverOpts(), "");
        HostRequests.checkLabels(body.labels());
        JsonBodies.respondJson(call, 201, toJson(containerVolumes.ensure(request, body.labels())));
    }

    /// Returns the volume with this name.
    ///
    /// @throws HttpRefusal with status 404 if there is no such volume
    private Volumes.Volume require(String name) throws IOException {
        return volumes.find(name).orElseThrow(() -> new HttpRefusal(404, "get %s: no such volume".formatted(name)));
    }

    private void inspect(Call call) throws IOException {
        JsonBodies.respondJson(call, 200, toJson(require(call.name("name"))));
    }

    private List<String> containerIdsUsing(Volumes.Volume volume) {
        String data = volume.data().toString();
        return containers.list().stream()
                .filter(container -> Volumes.isUsedBy(container, data))
                .map(container -> container.id())
                .toList();
    }

    /// Handles `docker volume rm`, and fails with 409 if the volume is in use or protected.
    private void remove(Call call) throws IOException {
        String name = call.name("name");
        if (call.query().isSet("force") && volumes.find(name).isEmpty()) {
            JsonBodies.respondEmpty(call, 204);
            return;
        }
        Volumes.Volume volume = require(name);
        List<String> users = containerIdsUsing(volume);
        if (!users.isEmpty()) {
            throw new HttpRefusal(409, "remove %s: volume is in use - [%s]".formatted(name, String.join(", ", users)));
        }
        Optional<String> pinned = containerVolumes.removalBlocker(name);
        if (pinned.isPresent()) {
            throw new HttpRefusal(409, "remove %s: %s".formatted(name, pinned.get()));
        }
        containerVolumes.removeByUser(name);
        JsonBodies.respondEmpty(call, 204);
    }

    /// Removes the unused volumes that match the filters, and responds with the names and the reclaimed space.
    ///
    /// Only anonymous volumes, whose names have 64 digits, are removed unless the request sets `all`. Three kinds
    /// always stay:
    ///
    /// - Volumes with driver options, as in Docker. Only the options record where the data is.
    /// - Replaced copies of a pinned (node-bound) volume. A nightly prune would delete the copy's last writes
    ///   before an operator could react.
    /// - Anonymous volumes that a service keeps, even while it has no task on this node.
    private void prune(Call call) throws IOException {
        Filters filters = Filters.of(call.query(), List.of("all", "label", "label!"));
        PruneFilters pruneFilters = new PruneFilters(filters, Optional.empty());
        boolean all = filters.flag("all").orElse(false) || !call.version().isAtLeast(PRUNE_KEEPS_NAMED_SINCE);
        ObjectNode node = JsonBodies.object();
        ArrayNode deleted = node.putArray("VolumesDeleted");
        long reclaimed = 0;
        for (Volumes.Volume volume : volumes.list()) {
            boolean isSelected =
                    (all || Volumes.isAnonymous(volume.name())) && pruneFilters.matches(volume.labels(), Instant.EPOCH);
            boolean isProtected = !volume.options().isEmpty()
                    || VolumeCopies.isReplaced(volume.name())
                    || containerVolumes.isKeptForService(volume);
            if (isSelected
                    && !isProtected
                    && containerIdsUsing(volume).isEmpty()
                    && containerVolumes.removalBlocker(volume.name()).isEmpty()) {
                reclaimed += volume.measureBytes();
                containerVolumes.removeByUser(volume.name());
                deleted.add(volume.name());
            }
        }
        events.publishPruned("volume", reclaimed);
        node.put("SpaceReclaimed", reclaimed);
        JsonBodies.respondJson(call, 200, node);
    }
}
