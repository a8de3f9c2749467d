package io.panal.core.access;

import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.StackRecord;
import io.panal.api.reason.LeaderText;
import io.panal.api.request.Operation;
import io.panal.core.store.StackHistory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Removes from the API's responses what a user may not see.
record ResponseFilter(Visibility visibility) {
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
    /// Matches a command line in an error message, which is redacted for read-only users.
    private static final Pattern QUOTED_COMMAND =
            Pattern.compile("(?s)(?<=command |exec: )\".*?(?= ended with exit code [0-9]|$)");

    /// Replaces any command line that an error message quotes with `(hidden)`.
    private static String redactCommand(String error) {
        return QUOTED_COMMAND.matcher(error).replaceAll("(hidden)");
    }

    /// See [Visibility#filterResponse].
    boolean apply(Operation operation, JsonNode response) {
        if (response instanceof ArrayNode list) {
            list.removeIf(element -> !apply(operation, element));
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
                var object = visibility
                        .view()
                        .find(
                                operation.subject().name().toLowerCase(Locale.ROOT),
                                json.path(json.has("ID") ? "ID" : "Id").asString())
                        .filter(visibility::isVisible);
                object.filter(stored -> !visibility.rights().canCopyFrom(Stacks.of(stored, visibility.view())))
                        .ifPresent(_ -> redactValues(json));
                return object.isPresent() || isOwnPrunedFile(json);
            }
            case ROUTE_LIST, ROUTE_TRAFFIC -> {
                return visibility
                        .view()
                        .serviceNamed(json.path("Service").asString(""))
                        .filter(visibility::isVisible)
                        .isPresent();
            }
            case CONTAINER_LIST -> {
                return isOwnContainer(json);
            }
            case STACK_RELEASES -> {
                if (!visibility.rights().canDeploy(json.path("Stack").asString(""))) {
                    redactValues(json);
                }
            }
            case ADDRESS_LIST -> json.remove(List.of("Constraints", "Hook"));
            case ROUTE_PROXIES -> json.retain("Hostname", "Problem", "Behind");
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
                        .retain(Visibility.VISIBLE_LABELS);
            case SYSTEM_INFO ->
                apply(
                        Operation.SWARM_INSPECT,
                        json.retain(VISIBLE_INFO_FIELDS)
                                .withObjectProperty("Swarm")
                                .withObjectProperty("Cluster"));
            case SYSTEM_PROBLEMS -> {
                json.withArrayProperty("Problems").removeIf(problem -> !filterProblem((ObjectNode) problem));
                if (json.path("Conditions") instanceof ArrayNode conditions) {
                    conditions.removeIf(condition ->
                            !visibility.rights().canView(condition.path("Stack").asString("")));
                }
            }
            case SYSTEM_USAGE ->
                json.withObjectProperty("Services")
                        .retain(json.path("Services").propertyNames().stream()
                                .filter(id -> visibility.isVisible("service", id))
                                .toList());
            // These need no filter: the gate has authorized their one object, or their handler asks this class.
            case SYSTEM_PING,
                    SYSTEM_PING_HEAD,
                    SYSTEM_VERSION,
                    SYSTEM_EVENTS,
                    DECISION_LIST,
                    SYSTEM_WHOAMI,
                    REGISTRY_LOGIN,
                    REGISTRY_INSPECT,
                    BUILD,
                    BUILD_CHECK,
                    BUILD_CONTEXT,
                    SYSTEM_PATH,
                    IMAGE_INSPECT,
                    PLUGIN_INSPECT,
                    VOLUME_INSPECT_LOCAL,
                    NODE_WHAT_IF,
                    USER_LINK,
                    SIGN_IN_WAYS,
                    SIGN_IN_LINK,
                    SIGN_IN_PASSKEY_OPTIONS,
                    SIGN_IN_PASSKEY,
                    SIGN_IN_OIDC_BEGIN,
                    SIGN_IN_OIDC,
                    SIGN_IN_KEY,
                    KEY_CREATE,
                    KEY_REMOVE,
                    SESSION_INSPECT,
                    SIGN_OUT,
                    PASSKEY_OPTIONS,
                    PASSKEY_CREATE,
                    PASSKEY_REMOVE,
                    SERVICE_CREATE,
                    SERVICE_CHECK,
                    SERVICE_UPDATE,
                    SERVICE_REMOVE,
                    SERVICE_RUN,
                    STACK_USAGE,
                    VOLUME_COPY,
                    ROUTE_LOGS,
                    ROUTE_TOP,
                    CONTAINER_FORWARD,
                    SERVICE_NODES,
                    SERVICE_LOGS,
                    SERVICE_REMOVED_LOGS,
                    SERVICE_SCALING,
                    STACK_CHECK,
                    MOUNT_CHECK,
                    STACK_ROLLBACK,
                    TASK_LOGS,
                    SECRET_CREATE,
                    SECRET_UPDATE,
                    SECRET_REMOVE,
                    CONFIG_CREATE,
                    CONFIG_UPDATE,
                    CONFIG_REMOVE,
                    NETWORK_CREATE,
                    NETWORK_REMOVE,
                    VOLUME_REMOVE,
                    VOLUME_MOVE,
                    VOLUME_BACKUP,
                    VOLUME_VERIFY,
                    VOLUME_TAKEOVER,
                    VOLUME_CANCEL,
                    ALERT_TEST,
                    VOLUME_SNAPSHOTS,
                    VOLUME_RESTORE,
                    ROUTE_AUTHORITY,
                    CONTAINER_INSPECT,
                    CONTAINER_LOGS,
                    CONTAINER_STATS,
                    CONTAINER_TOP,
                    CONTAINER_CHANGES,
                    CONTAINER_WAIT,
                    CONTAINER_EXPORT,
                    CONTAINER_STAT,
                    CONTAINER_COPY_FROM,
                    CONTAINER_COPY_TO,
                    CONTAINER_ATTACH,
                    CONTAINER_RESIZE,
                    CONTAINER_EXEC,
                    EXEC_START,
                    EXEC_RESIZE,
                    EXEC_INSPECT -> {}
            // Only administrators get a response.
            case REGISTRY,
                    REGISTRY_REMOVE,
                    AUDIT,
                    AUDIT_OF_NODE,
                    IMAGE_CREATE,
                    IMAGE_LOAD,
                    IMAGE_GET,
                    IMAGE_TAG,
                    IMAGE_REMOVE,
                    VOLUME_LIST_LOCAL,
                    VOLUME_CREATE,
                    VOLUME_REMOVE_LOCAL,
                    SWARM_UNLOCK_KEY,
                    SWARM_UPDATE,
                    SWARM_INIT,
                    SWARM_JOIN,
                    SWARM_LEAVE,
                    SWARM_UNLOCK,
                    SWARM_BACKUP,
                    SWARM_SNAPSHOTS,
                    SWARM_RESTORE,
                    INVITATIONS,
                    INVITATIONS_REMOVE,
                    NODE_UPDATE,
                    NODE_REMOVE,
                    REBALANCE_BEGIN,
                    REBALANCE_PLAN,
                    REBALANCE_LIST,
                    USER_LIST,
                    USER_CA,
                    USER_CA_ROTATE,
                    USER_OPEN,
                    USER_CREATE,
                    USER_INSPECT,
                    USER_UPDATE,
                    USER_REMOVE,
                    USER_CREDENTIALS,
                    USER_REVOKE,
                    NETWORK_CONNECT,
                    NETWORK_DISCONNECT,
                    NETWORK_PRUNE,
                    NETWORK_CHECK,
                    NETWORK_REPAIR,
                    VOLUME_COPIES,
                    VOLUME_ADOPT,
                    CONTAINER_DELETE_FILES,
                    VOLUME_CARRY,
                    DOCKER_VOLUME_LIST,
                    VOLUME_FORGET,
                    ADDRESS_CREATE,
                    ADDRESS_REMOVE,
                    DASHBOARD_STATUS,
                    DASHBOARD_SERVE,
                    DASHBOARD_STOP,
                    ROUTE_RENEW,
                    CONTAINER_CREATE,
                    CONTAINER_START,
                    CONTAINER_STOP,
                    CONTAINER_UPDATE,
                    CONTAINER_REMOVE -> {
                return false;
            }
            // With this case the compiler demands a rule for each operation.
            case null -> throw new IllegalStateException("a response has no operation");
        }
        return true;
    }

    /// Returns whether the user may see the pruned secret or config in an API response. True if the object is kept
    /// in the history of a stack to which the user may deploy.
    private boolean isOwnPrunedFile(JsonNode json) {
        var history = new StackHistory(
                json.path("Spec").path("Labels").path(Deployment.STACK).asString(""), visibility.view());
        return visibility.rights().canDeploy(history.stack())
                && history.find(history.idOfPruned(json.path("ID").asString("")), StackRecord.Pruned.class)
                        .isPresent();
    }

    /// Returns whether a container belongs to a task of a stack that the user deploys. Labels can be forged, so
    /// the task's status must also name the container.
    private boolean isOwnContainer(JsonNode json) {
        return Optional.of(json.path("Labels").path("com.docker.swarm.task.id").asString(""))
                .filter(id -> !id.isEmpty())
                .flatMap(id -> visibility.view().tasks().find(new Id<>(id)))
                .filter(task -> visibility.rights().canDeploy(Stacks.of(task, visibility.view())))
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
                    .flatMap(id -> visibility.view().find(type.equals("volume") ? type : "service", id))
                    .filter(visibility::isVisible);
            found.filter(stored -> !visibility.rights().canDeploy(Stacks.of(stored, visibility.view())))
                    .ifPresent(_ -> redactValues(problem));
            return found.isPresent();
        }
        String cause = type.equals("node")
                ? LeaderText.NODE_HAS_PROBLEM.format(object.path("Name").asString(""))
                : LeaderText.SWARM_HAS_PROBLEM.format();
        problem.put(
                        "ID",
                        type + "/" + object.path("ID").asString("") + "/"
                                + problem.path("Kind").asString(""))
                .put("Cause", cause)
                .put("Cure", LeaderText.ASK_FOR_DOCTOR.format())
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
                    .filter(name -> !Visibility.VISIBLE_LABELS.contains(name))
                    .forEach(name -> labels.put(name, ""));
        }
        if (node instanceof ObjectNode object) {
            object.remove(List.of("Options", "DriverOpts"));
            Stream.of("Err", "Cause", "Message")
                    .filter(object::has)
                    .forEach(name ->
                            object.put(name, redactCommand(object.path(name).asString(""))));
        }
        node.forEach(ResponseFilter::redactValues);
    }
}
