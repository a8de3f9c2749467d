package io.panal.core.access;

import io.panal.core.decision.DecisionEntry;
import io.panal.core.decision.DecisionSummary;
import io.panal.core.model.Config;
import io.panal.core.model.Deployment;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Settings;
import io.panal.core.model.StackRecord;
import io.panal.core.model.Stored;
import io.panal.core.model.User;
import io.panal.core.setting.Setting;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Filters and redacts API responses and events for a user who is not an administrator.
///
/// @param rights the user's rights, or a subset
public record Visibility(User user, User.Rights rights, View view) {
    /// The fields of `GET /info` that non-admin users receive.
    private static final List<String> VISIBLE_INFO_FIELDS = List.of(
            "ID",
            "Name",
            "ServerVersion",
            "OSType",
            "Architecture",
            "NCPU",
            "MemTotal",
            "SystemTime",
            "IndexServerAddress",
            "DefaultRuntime",
            "Swarm");

    /// The labels whose values are not redacted for read-only users.
    private static final List<String> VISIBLE_LABELS = Stream.concat(
                    Stream.of(Deployment.STACK),
                    Settings.ALL.stream().filter(Setting::isVisible).map(Setting::key))
            .toList();
    /// Matches a command line in an error message, which is redacted for read-only users.
    private static final Pattern QUOTED_COMMAND =
            Pattern.compile("(?s)(?<=command |exec: )\".*?(?= ended with exit code [0-9]|$)");

    /// Returns the visibility rules for a list request, such that label filters cannot be used to guess redacted
    /// label values. If a filter tests such a value, the stacks that the user may only read are hidden from the
    /// result.
    ///
    /// @param labels the request's label filters, as `NAME` or `NAME=VALUE`
    public Visibility withFilters(List<String> labels) {
        boolean isGuess = labels.stream()
                .anyMatch(label -> label.contains("=") && !VISIBLE_LABELS.contains(label.split("=", 2)[0]));
        return isGuess
                ? new Visibility(
                        user, new User.Rights(false, List.of(), rights.deploy(), rights.grants(), rights.tasks()), view)
                : this;
    }

    /// Replaces any command line that an error message quotes with `(hidden)`.
    private static String redactCommand(String error) {
        return QUOTED_COMMAND.matcher(error).replaceAll("(hidden)");
    }

    /// Returns whether the user may see that an object exists.
    public boolean isVisible(Stored<?> object) {
        String stack = Stacks.of(object, view);
        return switch (object) {
            case Node _ -> true;
            case Secret secret ->
                rights.canDeploy(stack)
                        || rights.grants().secrets().contains(secret.spec().name())
                        || rights.grants().repositories().contains(secret.spec().name());
            case Config _ -> rights.canDeploy(stack);
            case Network network ->
                rights.canView(stack)
                        || network.isPredefined()
                        || network.spec().ingress()
                        || rights.grants().networks().contains(network.spec().name());
            case Stored<?> _ -> rights.canView(stack);
        };
    }

    /// Returns whether the user may receive an event about an object of this type.
    ///
    /// @param stack the stack of the event's object
    public boolean isEventVisible(String type, String stack) {
        return switch (type) {
            case "node" -> true;
            case "service", "task", "network" -> rights.canView(stack);
            default -> rights.canDeploy(stack);
        };
    }

    /// Redacts an entry of the leader's decision log for this user; empty if hidden. All users see decisions about
    /// nodes and addresses. Task errors require the right to deploy to the stack.
    public Optional<DecisionEntry> restrict(DecisionEntry entry) {
        String stack = entry.summary().subject().stack();
        if (rights.canDeploy(stack)) {
            return Optional.of(entry);
        }
        boolean isVisible = entry.summary().category() == DecisionSummary.Category.NODE || rights.canView(stack);
        return isVisible ? Optional.of(entry.withoutError()) : Optional.empty();
    }

    /// Returns whether an object of this kind and ID exists, and the user may see the object.
    private boolean isVisible(String kind, String id) {
        return !id.isEmpty() && view.find(kind, id).filter(this::isVisible).isPresent();
    }

    /// Removes hidden elements and fields from a successful response, or from a list element, in place.
    ///
    /// @return whether the user may receive the result
    public boolean filterResponse(Operation operation, JsonNode response) {
        if (response instanceof ArrayNode list) {
            list.removeIf(element -> !filterResponse(operation, element));
            return true;
        }
        ObjectNode json = (ObjectNode) response;
        switch (operation) {
            case SERVICE_LIST,
                    SERVICE_INSPECT,
                    TASK_LIST,
                    TASK_INSPECT,
                    SECRET_LIST,
                    SECRET_INSPECT,
                    CONFIG_LIST,
                    CONFIG_INSPECT,
                    NETWORK_LIST,
                    NETWORK_INSPECT,
                    VOLUME_LIST,
                    VOLUME_INSPECT -> {
                var object = view.find(
                                operation.subject().name().toLowerCase(Locale.ROOT),
                                json.path(json.has("ID") ? "ID" : "Id").asString())
                        .filter(this::isVisible);
                object.filter(stored -> !rights.canDeploy(Stacks.of(stored, view)))
                        .ifPresent(_ -> redactValues(json));
                return object.isPresent() || isOwnPrunedFile(json);
            }
            case ROUTE_LIST, ROUTE_TRAFFIC -> {
                return view.serviceNamed(json.path("Service").asString(""))
                        .filter(this::isVisible)
                        .isPresent();
            }
            case CONTAINER_LIST -> {
                return isOwnContainer(json);
            }
            case STACK_RELEASES -> {
                if (!rights.canDeploy(json.path("Stack").asString(""))) {
                    redactValues(json);
                }
            }
            case ADDRESS_LIST -> json.remove(List.of("Constraints", "Hook"));
            case ROUTE_PROXIES -> json.retain("Hostname", "Problem");
            // A condition may name the task of another stack.
            case NODE_LIST, NODE_INSPECT ->
                json.retain("ID", "Version", "CreatedAt", "UpdatedAt", "Spec", "Description", "Status", "ManagerStatus")
                        .withObjectProperty("Status")
                        .retain("State", "Addr");
            case SWARM_INSPECT ->
                json.retain("ID", "Version", "CreatedAt", "UpdatedAt", "Spec")
                        .withObjectProperty("Spec")
                        .retain("Name", "Labels")
                        .withObjectProperty("Labels")
                        .retain(VISIBLE_LABELS);
            case SYSTEM_INFO ->
                filterResponse(
                        Operation.SWARM_INSPECT,
                        json.retain(VISIBLE_INFO_FIELDS)
                                .withObjectProperty("Swarm")
                                .withObjectProperty("Cluster"));
            case SYSTEM_PROBLEMS ->
                json.withArrayProperty("Problems").removeIf(problem -> !filterProblem((ObjectNode) problem));
            case SYSTEM_USAGE ->
                json.withObjectProperty("Services")
                        .retain(json.path("Services").propertyNames().stream()
                                .filter(id -> isVisible("service", id))
                                .toList());
            case Operation _ -> {}
        }
        return true;
    }

    /// Returns whether the user may see the pruned secret or config in an API response. True if the object is kept
    /// in the history of a stack to which the user may deploy.
    private boolean isOwnPrunedFile(JsonNode json) {
        var history = new StackHistory(
                json.path("Spec").path("Labels").path(Deployment.STACK).asString(""), view);
        return rights.canDeploy(history.stack())
                && history.find(history.idOfPruned(json.path("ID").asString("")), StackRecord.Pruned.class)
                        .isPresent();
    }

    /// Returns whether a container belongs to a task of a stack that the user deploys. Labels can be forged, so
    /// the task's status must also name the container.
    private boolean isOwnContainer(JsonNode json) {
        return Optional.of(json.path("Labels").path("com.docker.swarm.task.id").asString(""))
                .filter(id -> !id.isEmpty())
                .flatMap(id -> view.tasks().find(new Id<>(id)))
                .filter(task -> rights.canDeploy(Stacks.of(task, view)))
                .flatMap(task -> task.status().containerStatus())
                .filter(status -> status.containerId().equals(json.path("Id").asString("")))
                .isPresent();
    }

    /// Redacts a problem in place, and returns whether the user may see the problem. A node's or the swarm's
    /// problem stays listed without details, because the swarm would otherwise look healthy.
    private boolean filterProblem(ObjectNode problem) {
        JsonNode object = problem.path("Object");
        String type = object.path("Type").asString("");
        if (List.of("service", "route", "volume").contains(type)) {
            var found = Optional.of(object.path("ID").asString(""))
                    .filter(id -> !id.isEmpty())
                    .flatMap(id -> view.find(type.equals("volume") ? type : "service", id))
                    .filter(this::isVisible);
            found.filter(stored -> !rights.canDeploy(Stacks.of(stored, view))).ifPresent(_ -> redactValues(problem));
            return found.isPresent();
        }
        String name = type.equals("node") ? "node " + object.path("Name").asString("") : "the swarm";
        problem.put(
                        "ID",
                        type + "/" + object.path("ID").asString("") + "/"
                                + problem.path("Kind").asString(""))
                .put("Cause", name + " has a problem")
                .put("Cure", "ask an administrator to run `panal doctor`")
                .remove("Actions");
        return !problem.path("Severity").asString("").equals("note");
    }

    /// Removes environment variables, commands, options and label values from a JSON tree, recursively and in
    /// place, for users who may only view.
    private static void redactValues(JsonNode node) {
        if (node.path("ContainerSpec") instanceof ObjectNode container) {
            container.retain("Image", "Labels", "TTY", "Mounts", "Secrets", "Configs", "StopGracePeriod");
        }
        if (node.path("Labels") instanceof ObjectNode labels) {
            List.copyOf(labels.propertyNames()).stream()
                    .filter(name -> !VISIBLE_LABELS.contains(name))
                    .forEach(name -> labels.put(name, ""));
        }
        if (node instanceof ObjectNode object) {
            object.remove(List.of("Options", "DriverOpts"));
            Stream.of("Err", "Cause", "Message")
                    .filter(object::has)
                    .forEach(name ->
                            object.put(name, redactCommand(object.path(name).asString(""))));
        }
        node.forEach(Visibility::redactValues);
    }
}
