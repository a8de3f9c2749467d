package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.text.Printable;
import io.panal.core.access.Stacks;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// A summary of a command for the audit log: the names of the changed fields, and no value but a user's
/// rights.
///
/// @param object the object's name if the command creates the object; otherwise empty
/// @param fields the changed paths, such as `TaskTemplate.ContainerSpec.Image`
public record ChangedFields(String object, String stack, List<String> fields) {
    /// Matches the paths of maps whose keys users choose. Such keys are user data too, and are not logged.
    private static final Pattern USER_KEYED_MAPS =
            Pattern.compile(".*(Labels|Options|Sysctls|DriverOpts|CredentialSpec)");

    /// Limits the value of a user's right in the audit log.
    private static final int RIGHT_CHARACTERS_MAX = 200;

    /// Summarizes for the audit log which fields a command changes. Compares the requested spec with the spec that
    /// was stored before the command.
    public static ChangedFields of(Command command, View view) {
        return switch (command) {
            case Command.CreateService create ->
                ofCreation(create.spec().name(), create.spec().labels());
            case Command.CreateNetwork create ->
                ofCreation(create.spec().name(), create.spec().labels());
            case Command.CreateSecret create ->
                ofCreation(create.spec().name(), create.spec().labels());
            case Command.CreateConfig create ->
                ofCreation(create.spec().name(), create.spec().labels());
            case Command.UpdateService update -> {
                Optional<Service> service = view.services().find(update.id());
                ServiceSpec next = update.rollback()
                        ? service.flatMap(Service::previousSpec).orElse(update.spec())
                        : update.spec();
                yield between(
                        service.map(Service::spec),
                        next.withScaledCount(
                                service.map(stored -> stored.spec().replicas()).orElse(0L)));
            }
            case Command.RollBackStack back -> new ChangedFields(back.stack(), back.stack(), List.of());
            case Command.UpdateNode update ->
                between(view.nodes().find(update.id()).map(Node::spec), update.spec());
            case Command.UpdateCluster update -> between(view.cluster().map(Cluster::spec), update.spec());
            case Command.PutUser put -> ofUser(put.user(), view);
            case Command.UpdateSecret update ->
                between(
                        view.secrets()
                                .find(update.id())
                                .map(secret -> Map.of("Labels", secret.spec().labels())),
                        Map.of("Labels", update.labels()));
            case Command.UpdateConfig update ->
                between(
                        view.configs()
                                .find(update.id())
                                .map(config -> Map.of("Labels", config.spec().labels())),
                        Map.of("Labels", update.labels()));
            case Command _ -> ofCreation("", Map.of());
        };
    }

    /// Returns the changed fields of a user. Each right has its new value, as in `Rights.Deploy=shop,blog`.
    private static ChangedFields ofUser(User user, View view) {
        if (user.isRemoved()) {
            return ofCreation("", Map.of());
        }
        var none = new User.Grants(List.of(), List.of(), List.of(), List.of(), List.of());
        User previous = view.users()
                .find(user.id())
                .orElseGet(() -> user.withRights(new User.Rights(false, List.of(), List.of(), none, 0)));
        JsonNode next = Codec.JSON.tree(user);
        List<String> fields = between(Optional.of(previous), user).fields().stream()
                .map(path -> path.startsWith("Rights.")
                        ? path + "=" + formatRight(next.at("/" + path.replace('.', '/')))
                        : path)
                .toList();
        return new ChangedFields("", "", fields);
    }

    private static String formatRight(JsonNode right) {
        String text = right.isArray()
                ? right.valueStream().map(JsonNode::asString).collect(Collectors.joining(","))
                : right.asString("");
        return Printable.line(text, RIGHT_CHARACTERS_MAX);
    }

    /// Returns the audit summary for a new object: the name and stack, without changed fields.
    private static ChangedFields ofCreation(String name, Map<String, String> labels) {
        return new ChangedFields(name, Stacks.of(labels), List.of());
    }

    /// Returns an audit summary with the JSON paths at which two specs differ; no paths without a previous spec.
    private static ChangedFields between(Optional<?> previous, Object next) {
        List<String> fields = new ArrayList<>();
        previous.ifPresent(old -> collectChangedPaths("", Codec.JSON.tree(old), Codec.JSON.tree(next), fields));
        return new ChangedFields("", "", fields);
    }

    /// Adds the paths at which two JSON trees differ to `fields`, recursively. Maps with user-chosen keys count as
    /// one field.
    private static void collectChangedPaths(String path, JsonNode previous, JsonNode next, List<String> fields) {
        if (previous.equals(next)) {
            return;
        }
        if ((previous.isObject() || next.isObject())
                && !USER_KEYED_MAPS.matcher(path).matches()) {
            Stream.concat(previous.propertyNames().stream(), next.propertyNames().stream())
                    .distinct()
                    .forEach(name -> collectChangedPaths(
                            path.isEmpty() ? name : path + "." + name, previous.path(name), next.path(name), fields));
        } else {
            fields.add(path);
        }
    }
}
