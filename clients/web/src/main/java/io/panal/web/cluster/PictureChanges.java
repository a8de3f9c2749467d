package io.panal.web.cluster;

import io.panal.web.cluster.Event.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import tools.jackson.databind.node.ObjectNode;

/// Compares two successive cluster states, and describes the differences as sentences for the dashboard's
/// timeline.
final class PictureChanges {
    /// The older of the two compared cluster states.
    private final ClusterObservation before;
    /// The newer of the two compared cluster states.
    private final ClusterObservation after;
    /// The timestamp for the generated timeline events.
    private final Instant at;
    /// The dashboard timeline events generated so far.
    private final List<Event> events = new ArrayList<>();

    private PictureChanges(ClusterObservation before, ClusterObservation after, Instant at) {
        this.before = before;
        this.after = after;
        this.at = at;
    }

    /// Returns the timeline events for all changes of reachability, nodes, the leader, services and failed tasks.
    ///
    /// @param before the previous state; the very first picture gives no events
    static List<Event> of(ClusterObservation before, ClusterObservation after, Instant at) {
        var comparison = new PictureChanges(before, after, at);
        comparison.compareReachability();
        comparison.compareNodes();
        comparison.compareLeader();
        comparison.compareServices();
        comparison.reportNewFailures();
        return comparison.events;
    }

    /// Adds a timeline event if the managers have stopped or resumed responding.
    private void compareReachability() {
        Optional<String> previousError = before.picture().readError();
        Optional<String> currentError = after.picture().readError();
        if (previousError.isEmpty() && currentError.isPresent()) {
            var text = new Text("No manager responds", "Ningún manager responde");
            events.add(new Event(at, "leader", "", text, currentError.get()));
        } else if (previousError.isPresent() && currentError.isEmpty()) {
            add("leader", "", "The managers respond again", "Los managers vuelven a responder");
        }
    }

    /// Adds timeline events for joined, changed and removed nodes.
    private void compareNodes() {
        compareExisting(PicturePart.NODES, this::compareNode);
        after.picture().part(PicturePart.NODES).forEach((id, node) -> {
            if (!before.picture().part(PicturePart.NODES).containsKey(id)) {
                String name = text(node, "name");
                add("node", name, name + " joined the cluster", name + " se ha unido al clúster");
            }
        });
    }

    /// Adds timeline events for changes of a node's state, availability or role.
    private void compareNode(ObjectNode old, ObjectNode node) {
        String name = text(node, "name");
        if (differ(old, node, "state")) {
            switch (text(node, "state")) {
                case "ready" -> {
                    // A new node's state is unknown at first.
                    if (text(old, "state").equals("down")) {
                        add("node", name, name + " is back", name + " ha vuelto");
                    }
                }
                case "down" -> add("node", name, name + " does not respond", name + " no responde");
                default -> {}
            }
        }
        if (differ(old, node, "availability")) {
            switch (text(node, "availability")) {
                case "drain" -> add("node", name, name + " is drained", name + " se vacía");
                case "pause" -> add("node", name, name + " takes no new tasks", name + " no acepta tareas nuevas");
                default -> add("node", name, name + " takes tasks again", name + " vuelve a aceptar tareas");
            }
        }
        if (differ(old, node, "role")) {
            String role = text(node, "role");
            add("node", name, name + " is now a " + role, name + " ahora es " + role);
        }
    }

    /// Adds a timeline event if another manager has become the leader.
    private void compareLeader() {
        String old = leaderName(before);
        String now = leaderName(after);
        if (!now.isEmpty() && !now.equals(old)) {
            add("leader", now, now + " is the new leader", now + " es ahora el líder");
        }
    }

    /// Returns the name of the leader node in a cluster state, or an empty string without a leader.
    private static String leaderName(ClusterObservation sighting) {
        return sighting.picture().part(PicturePart.NODES).values().stream()
                .filter(node -> node.path("leader").asBoolean())
                .map(node -> text(node, "name"))
                .findFirst()
                .orElse("");
    }

    /// Adds timeline events for created, changed and removed services.
    private void compareServices() {
        compareExisting(PicturePart.SERVICES, this::compareService);
        after.picture().part(PicturePart.SERVICES).forEach((id, service) -> {
            if (!before.picture().part(PicturePart.SERVICES).containsKey(id)) {
                String name = text(service, "name");
                add("service", name, name + " is new", name + " es nuevo");
            }
        });
    }

    /// Adds timeline events for changes of a service's replica count, image or update state.
    private void compareService(ObjectNode old, ObjectNode service) {
        String name = text(service, "name");
        if (differ(old, service, "wanted") && text(service, "mode").equals("replicated")) {
            String change = "%s: %s → %s".formatted(name, text(old, "wanted"), text(service, "wanted"));
            add("service", name, change + " replicas", change + " réplicas");
        }
        if (differ(old, service, "image")) {
            String change = name + ": " + text(old, "image") + " → " + text(service, "image");
            add("service", name, change, change);
        }
        if (differ(old, service, "update")) {
            switch (text(service, "update")) {
                case "completed" -> add("service", name, name + " is updated", name + " está actualizado");
                case "paused" ->
                    add(
                            "service",
                            name,
                            "The update of " + name + " is paused",
                            "La actualización de " + name + " está en pausa");
                case "rollback_started" ->
                    add("service", name, name + " is rolled back", name + " vuelve a la versión anterior");
                case "rollback_completed" ->
                    add("service", name, name + " is rolled back", name + " está como antes de la actualización");
                case "rollback_paused" ->
                    add(
                            "service",
                            name,
                            "The roll back of " + name + " is paused",
                            "La vuelta atrás de " + name + " está en pausa");
                default -> {}
            }
        }
    }

    /// Adds events for newly failed tasks. Tasks of a service that fail on the same node for the same reason share
    /// an event.
    private void reportNewFailures() {
        Map<List<String>, List<ObjectNode>> alike = new LinkedHashMap<>();
        after.failures().forEach((id, task) -> {
            if (!before.failures().containsKey(id)) {
                alike.computeIfAbsent(
                                List.of(text(task, "service"), text(task, "node"), text(task, "error")),
                                _ -> new ArrayList<>())
                        .add(task);
            }
        });
        alike.forEach((key, tasks) -> addFailureEvent(key, tasks));
    }

    /// Adds one timeline event for a group of failed tasks.
    ///
    /// @param key the service ID, node ID and error that the tasks share
    private void addFailureEvent(List<String> key, List<ObjectNode> tasks) {
        String service = name(PicturePart.SERVICES, key.get(0));
        String node = name(PicturePart.NODES, key.get(1));
        String slot = text(tasks.getFirst(), "slot");
        boolean isOne = tasks.size() == 1;
        String one = slot.equals("0") ? service : service + "." + slot;

        String en = isOne ? one + " failed" : "%d tasks of %s failed".formatted(tasks.size(), service);
        String es = isOne ? one + " ha fallado" : "%d tareas de %s han fallado".formatted(tasks.size(), service);
        boolean isPlaced = !node.isEmpty();
        var text = new Text(en + (isPlaced ? " on " + node : ""), es + (isPlaced ? " en " + node : ""));
        events.add(new Event(at, "task", service, text, key.get(2)));
    }

    /// Returns a node's or service's current name, the previous name after a removal, or else the ID.
    private String name(PicturePart part, String id) {
        ObjectNode known = after.picture().part(part).get(id);
        ObjectNode previous = before.picture().part(part).get(id);
        return known != null ? text(known, "name") : previous != null ? text(previous, "name") : id;
    }

    /// Finds changed and removed nodes or services, for the dashboard's timeline. Passes the old and the new
    /// version of each object that still exists to `comparison`, and adds an event for each removed object.
    private void compareExisting(PicturePart part, BiConsumer<ObjectNode, ObjectNode> comparison) {
        before.picture().part(part).forEach((id, old) -> {
            ObjectNode now = after.picture().part(part).get(id);
            if (now != null) {
                comparison.accept(old, now);
                return;
            }
            String name = text(old, "name");
            String kind = part == PicturePart.NODES ? "node" : "service";
            add(kind, name, name + " is removed", name + " ya no está");
        });
    }

    /// Returns whether the JSON field `member` differs between two objects.
    private static boolean differ(ObjectNode old, ObjectNode now, String member) {
        return !old.path(member).equals(now.path(member));
    }

    /// Returns the JSON field `member` as a string.
    private static String text(ObjectNode object, String member) {
        return object.path(member).asString();
    }

    /// Adds a dashboard timeline event, with the text in English and Spanish.
    private void add(String kind, String subject, String en, String es) {
        events.add(new Event(at, kind, subject, new Text(en, es)));
    }
}
