package io.panal.client.stack;

import io.panal.api.reason.DeploymentText;
import io.panal.api.request.Operation.Verb;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.VolumeView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Removes stacks. Services are removed first, because services keep the secrets, configs and networks in use.
public final class StackRemoval {
    /// The kinds of a stack's objects, in the order in which the daemon is queried.
    private static final List<String> KINDS_IN_LIST_ORDER = List.of("service", "network", "secret", "config");
    /// The kinds of a stack's objects. Services come first, because services keep the other objects in use.
    private static final List<String> KINDS_IN_REMOVAL_ORDER = List.of("service", "secret", "config", "network");

    /// The number of secrets or configs that are removed before their lines are printed.
    private static final int FILES_AT_ONCE_MAX = 100;

    private StackRemoval() {}

    /// Removes the services, secrets, configs and networks of the stacks. Prints each removed object, and the
    /// volumes that remain. A secret that backups need remains too.
    ///
    /// @throws CommandFailure if the swarm refused to remove an object; the other objects are still removed
    public static void remove(List<String> stacks, ClientSession session) throws CommandFailure, IOException {
        List<String> _ = remove(stacks, session, false);
    }

    /// Removes stacks as [#remove(List, ClientSession)] does, and returns the volumes that carry their label.
    ///
    /// @param removesVolumes whether the caller deletes these volumes, so that they are not listed as kept
    public static List<String> remove(List<String> stacks, ClientSession session, boolean removesVolumes)
            throws CommandFailure, IOException {
        List<String> volumes = removesVolumes
                ? SwarmVolumes.list(session.engine()).orElse(List.of()).stream()
                        .filter(volume -> stacks.contains(volume.labels().getOrDefault(StackPlan.LABEL, "")))
                        .map(VolumeView::name)
                        .toList()
                : List.of();
        List<String> errors = new ArrayList<>();
        for (String stack : stacks) {
            Map<String, List<JsonObject>> found = new HashMap<>();
            boolean any = false;
            for (String kind : KINDS_IN_LIST_ORDER) {
                List<JsonObject> objects =
                        session.engine().list(StackPaths.listInStack(Verb.LIST.of(kind), stack, Map.of()));
                objects.sort((one, other) -> Text.NATURAL.compare(name(one), name(other)));
                any |= !objects.isEmpty();
                found.put(kind, objects);
            }
            if (!any) {
                if (volumes.isEmpty()) {
                    session.err().println(DeploymentText.NOTHING_TO_REMOVE.format(stack));
                }
                continue;
            }
            List<String> kept = describeRemainingVolumes(
                    session.engine(), stack, found.getOrDefault("service", List.of()), volumes);
            List<String> keptSecrets = new ArrayList<>();
            boolean complete = true;
            for (String kind : KINDS_IN_REMOVAL_ORDER) {
                List<JsonObject> due = new ArrayList<>();
                for (JsonObject object : found.getOrDefault(kind, List.of())) {
                    if (object.isTrue("IsNeededByBackups")) {
                        keptSecrets.add(name(object));
                    } else {
                        due.add(object);
                    }
                }
                complete &= removeObjects(session, kind, due);
            }
            kept.forEach(session.out()::println);
            describeRemainingSecrets(keptSecrets).forEach(session.out()::println);
            if (!complete) {
                errors.add(DeploymentText.REMOVAL_INCOMPLETE.format(stack));
            }
        }
        if (!errors.isEmpty()) {
            throw CommandFailure.because(String.join("\n", errors));
        }
        return volumes;
    }

    /// Returns the output lines that list the volumes left behind by a removed stack, with the commands that
    /// delete the volumes.
    private static List<String> describeRemainingVolumes(
            EngineClient engine, String stack, List<JsonObject> services, List<String> removed) throws IOException {
        Optional<List<VolumeView>> volumes = SwarmVolumes.list(engine);
        if (volumes.isEmpty()) {
            return List.of();
        }
        List<String> names = services.stream().map(StackRemoval::name).toList();
        Set<String> unpinned = new TreeSet<>();
        services.forEach(
                service -> unpinned.addAll(SwarmVolumes.mountedVolumeNames(new ServiceSpecView(service.tree("Spec")))));
        unpinned.removeIf(name -> name.contains("{{"));
        List<String> lines = new ArrayList<>();
        List<String> unused = new ArrayList<>();
        for (VolumeView volume : volumes.get()) {
            List<String> others = new ArrayList<>(volume.services());
            boolean isMounted = others.removeAll(names);
            if (removed.contains(name(volume))) {
                unpinned.remove(name(volume));
            } else if (isMounted || stack.equals(volume.labels().get(StackPlan.LABEL))) {
                unpinned.remove(name(volume));
                String location = SwarmVolumes.describeLocation(volume);
                lines.add(DeploymentText.KEEPING_DATA.format(
                        others.isEmpty()
                                ? location
                                : DeploymentText.DATA_IN_USE_BY.format(location, String.join(", ", others))));
                if (others.isEmpty()) {
                    unused.add(name(volume));
                }
            }
        }
        if (!unused.isEmpty()) {
            lines.add(DeploymentText.TO_DELETE_DATA.format(String.join(" ", unused)));
        }
        unpinned.forEach(
                name -> lines.add(DeploymentText.KEEPING_DATA.format(DeploymentText.DATA_ON_EACH_NODE.format(name))));
        return lines;
    }

    /// Returns the output lines about the secrets that stay for backups, with the command that deletes them.
    private static List<String> describeRemainingSecrets(List<String> names) {
        List<String> lines = new ArrayList<>();
        names.forEach(name -> lines.add(DeploymentText.KEEPING_BACKUP_PASSWORD.format(name)));
        if (!names.isEmpty()) {
            lines.add(DeploymentText.TO_DELETE_BACKUP_PASSWORD.format(String.join(" ", names)));
        }
        return lines;
    }

    /// Returns the name of an Engine API object, from `Spec.Name` or else `Name`.
    private static String name(JsonObject object) {
        return object.has("Spec.Name") ? object.text("Spec.Name") : object.text("Name");
    }

    /// Removes a stack's objects of one kind. Prints the errors and returns false if the daemon refuses any.
    private static boolean removeObjects(ClientSession session, String kind, List<JsonObject> objects)
            throws CommandFailure, IOException {
        // A stack may have hundreds of files, and the leader commits simultaneous requests together.
        int batchSize = kind.equals("secret") || kind.equals("config") ? FILES_AT_ONCE_MAX : 1;
        boolean isComplete = true;
        for (int from = 0; from < objects.size(); from += batchSize) {
            List<JsonObject> batch = objects.subList(from, Math.min(from + batchSize, objects.size()));
            List<ParallelRequests.EngineCall<Optional<String>>> removals = new ArrayList<>();
            batch.forEach(object -> removals.add(engine -> removeObject(engine, kind, object)));
            Iterator<Optional<String>> errors =
                    session.requests().runAll(removals).iterator();
            for (JsonObject object : batch) {
                session.out().println(DeploymentText.REMOVING_OBJECT.format(kind + " " + name(object)));
                Optional<String> error = errors.next();
                if (error.isPresent()) {
                    session.out().flush();
                    session.err().println(error.get());
                    isComplete = false;
                }
            }
        }
        return isComplete;
    }

    /// Removes one object, and returns the error message if the daemon refuses.
    private static Optional<String> removeObject(EngineClient engine, String kind, JsonObject object)
            throws IOException {
        String id = object.has("ID") ? object.text("ID") : object.text("Id");
        try {
            engine.delete(Verb.REMOVE.of(kind), id);
            return Optional.empty();
        } catch (RefusedException refused) {
            return Optional.of(DeploymentText.REMOVAL_FAILED.format(kind + " " + id, refused.getMessage()));
        }
    }
}
