package io.panal.core.engine;

import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.Revision;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeHome;
import io.panal.core.access.Stacks;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Derives the events for `docker events` from a committed batch of changes. Docker has no task events, so clients
/// receive task events only when filtering by that type.
public final class ClusterEvents {
    private ClusterEvents() {}

    /// Returns a batch's events for all objects except tasks, in the order of the changes.
    ///
    /// @param before the state before the batch
    public static List<ClusterEvent> of(View before, Batch batch) {
        List<ClusterEvent> events = new ArrayList<>();
        Map<String, Stored<?>> previous = new TreeMap<>();
        for (Change change : batch.changes()) {
            switch (change) {
                case Change.Put(Task _) -> {}
                case Change.Put(Stored<?> object) -> {
                    Optional<Stored<?>> old = replaceVersion(previous, before, object);
                    eventAttributes(object, old)
                            .ifPresent(attributes -> events.add(new ClusterEvent(
                                    Kind.of(object).name(),
                                    action(object, old),
                                    object.id().value(),
                                    attributes,
                                    batch.at(),
                                    Stacks.of(object, before))));
                }
                case Change.Delete(String kind, String id) -> {
                    Optional<Stored<?>> old = takePreviousVersion(previous, before, Kind.of(kind), id);
                    old.filter(object -> !(object instanceof Network network && network.departing()))
                            .flatMap(object -> eventAttributes(object, Optional.empty()))
                            .ifPresent(attributes -> events.add(new ClusterEvent(
                                    kind, "remove", id, attributes, batch.at(), Stacks.of(old.orElseThrow(), before))));
                }
            }
        }
        return events;
    }

    /// Returns a batch's task events, each with the service, the state and any node. Several changes to a task
    /// yield a single event with the last state.
    ///
    /// @param before the state before the batch
    public static List<ClusterEvent> ofTasks(View before, Batch batch) {
        Map<Id<Service>, String> stacks = new TreeMap<>();
        Map<String, Optional<Task>> changed = new LinkedHashMap<>();
        for (Change change : batch.changes()) {
            switch (change) {
                case Change.Put(Task task) -> changed.put(task.id().value(), Optional.of(task));
                case Change.Delete(String kind, String id)
                when kind.equals(Kind.TASK.name()) -> changed.put(id, Optional.empty());
                case Change.Put(Service service) -> stacks.put(service.id(), Stacks.of(service, before));
                case Change.Put _, Change.Delete _ -> {}
            }
        }
        List<ClusterEvent> events = new ArrayList<>();
        changed.forEach((id, now) -> {
            Optional<Task> old = before.tasks().find(new Id<>(id));
            String action = now.isEmpty() ? "remove" : old.isEmpty() ? "create" : "update";
            now.or(() -> old)
                    .ifPresent(task -> events.add(ofTask(
                            action,
                            task,
                            batch,
                            stacks.computeIfAbsent(task.serviceId(), _ -> Stacks.of(task, before)))));
        });
        return events;
    }

    /// Builds the `docker events` entry for a task, with the service, state and node as attributes.
    private static ClusterEvent ofTask(String action, Task task, Batch batch, String stack) {
        Map<String, String> attributes = new TreeMap<>();
        attributes.put("service", task.serviceId().value());
        attributes.put("state", task.status().state().word());
        task.nodeId().ifPresent(node -> attributes.put("node", node.value()));
        return new ClusterEvent(Kind.TASK.name(), action, task.id().value(), attributes, batch.at(), stack);
    }

    /// Returns the event action for a stored object: create, update or remove. A network counts as removed as soon
    /// as the user requests the removal, even while tasks are still stopping.
    private static String action(Stored<?> object, Optional<Stored<?>> old) {
        boolean isRemoved = object instanceof Network network && network.departing();
        return isRemoved ? "remove" : old.isPresent() ? "update" : "create";
    }

    /// Returns the version of an object that a change replaces, if any. Stores the new version in `previous`, for
    /// later changes in the same Raft entry.
    private static Optional<Stored<?>> replaceVersion(Map<String, Stored<?>> previous, View before, Stored<?> object) {
        Kind<?> kind = Kind.of(object);
        Optional<Stored<?>> old =
                takePreviousVersion(previous, before, kind, object.id().value());
        previous.put(kind.name() + "/" + object.id(), object);
        return old;
    }

    /// Returns the version of an object that a change replaces, for building the change's event. Takes and removes
    /// the version from `previous` if the same batch has already changed the object, and otherwise reads the state
    /// before the batch.
    private static Optional<Stored<?>> takePreviousVersion(
            Map<String, Stored<?>> previous, View before, Kind<?> kind, String id) {
        Stored<?> changed = previous.remove(kind.name() + "/" + id);
        return changed != null ? Optional.of(changed) : find(before, kind, id);
    }

    /// Looks up an object by kind and ID in the cluster state before the batch.
    private static <T extends Stored<T>> Optional<Stored<?>> find(View before, Kind<T> kind, String id) {
        return before.table(kind).find(new Id<>(id)).map(object -> object);
    }

    /// Returns the attributes of the event for a changed object; empty if the change causes no event.
    private static Optional<Map<String, String>> eventAttributes(Stored<?> object, Optional<Stored<?>> old) {
        Map<String, String> attributes = new TreeMap<>();
        switch (object) {
            case Cluster _,
                    Revision _,
                    Task _,
                    Guest _,
                    Certificate _,
                    Issuer _,
                    User _,
                    UserCredentials _,
                    ProviderSettings _,
                    VolumeHome _,
                    UserAuthority _,
                    Volume _ -> {
                return Optional.empty();
            }
            case Node node -> {
                attributes.put("name", node.hostname());
                old.ifPresent(previous -> addChangeAttributes(attributes, (Node) previous, node));
            }
            case Service service -> {
                attributes.put("name", service.spec().name());
                old.ifPresent(previous -> addChangeAttributes(attributes, (Service) previous, service));
            }
            case Network network -> {
                if (old.filter(previous -> isUnchanged((Network) previous, network))
                        .isPresent()) {
                    return Optional.empty();
                }
                attributes.put("name", network.spec().name());
            }
            case Secret secret -> attributes.put("name", secret.spec().name());
            case Config config -> attributes.put("name", config.spec().name());
        }
        return Optional.of(attributes);
    }

    /// Returns whether a network has no change that warrants an event; a rotation of encryption keys does not
    /// count.
    private static boolean isUnchanged(Network old, Network network) {
        return old.spec().equals(network.spec())
                && old.allocation().equals(network.allocation())
                && old.departing() == network.departing();
    }

    /// Adds `.old` and `.new` event attributes for a node's changed state, availability and role.
    private static void addChangeAttributes(Map<String, String> attributes, Node old, Node node) {
        addIfChanged(
                attributes,
                "state",
                old.status().state().word(),
                node.status().state().word());
        addIfChanged(
                attributes,
                "availability",
                old.spec().availability().word(),
                node.spec().availability().word());
        addIfChanged(
                attributes, "role", old.spec().role().word(), node.spec().role().word());
    }

    /// Adds event attributes for a service's changed replicas, image and update state, and any autoscaling reason.
    private static void addChangeAttributes(Map<String, String> attributes, Service old, Service service) {
        addIfChanged(attributes, "replicas", replicas(old), replicas(service));
        if (service.spec().replicas() != old.spec().replicas()) {
            service.scaling()
                    .filter(scaling ->
                            scaling.baseVersion() > 0 && !scaling.steps().isEmpty())
                    .ifPresent(scaling ->
                            attributes.put("reason", scaling.steps().getLast().reason()));
        }
        addIfChanged(attributes, "image", image(old), image(service));
        // If the next change of a service clears an update's status, this is not a new state of the update.
        if (service.updateStatus().isPresent()) {
            addIfChanged(attributes, "updatestate", updateState(old), updateState(service));
        }
    }

    /// Returns a service's desired replica count for an event attribute; an empty string unless replicated.
    private static String replicas(Service service) {
        return service.spec().mode() instanceof ServiceSpec.Mode.Replicated replicated
                ? String.valueOf(replicated.count())
                : "";
    }

    /// Returns the image reference in a service's current spec.
    private static String image(Service service) {
        return service.spec().taskTemplate().image();
    }

    /// Returns the state of a service's rolling update, such as `paused`; an empty string without an update.
    private static String updateState(Service service) {
        return service.updateStatus().map(status -> status.state().word()).orElse("");
    }

    /// Adds the event attributes `FIELD.old` and `FIELD.new` if the values differ. Empty values are omitted.
    private static void addIfChanged(Map<String, String> attributes, String field, String oldValue, String newValue) {
        if (!oldValue.equals(newValue)) {
            if (!oldValue.isEmpty()) {
                attributes.put(field + ".old", oldValue);
            }
            if (!newValue.isEmpty()) {
                attributes.put(field + ".new", newValue);
            }
        }
    }
}
