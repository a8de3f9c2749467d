package io.panal.core.access;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The table of the Engine API's routes, each with its right and its object; the name is its action. A route of
/// the host that is not here is the administrator's. Panal's clients take their paths from here.
public enum Operation {
    SYSTEM_PING("GET /_ping", Right.ANYBODY, Subject.NONE, Place.HOST),
    SYSTEM_PING_HEAD("HEAD /_ping", Right.ANYBODY, Subject.NONE, Place.HOST),
    SYSTEM_VERSION("GET /version", Right.VIEW, Subject.NONE, Place.HOST),
    SYSTEM_INFO("GET /info", Right.VIEW, Subject.NONE, Place.HOST),
    SYSTEM_EVENTS("GET /events", Right.VIEW, Subject.NONE, Place.HOST),
    DECISION_LIST("GET /panal/events", Right.VIEW, Subject.NONE, Place.CLUSTER),
    SYSTEM_PROBLEMS("GET /panal/problems", Right.VIEW, Subject.NONE, Place.HOST),
    SYSTEM_USAGE("GET /panal/usage", Right.VIEW, Subject.NONE, Place.HOST),
    SYSTEM_WHOAMI("GET /panal/whoami", Right.VIEW, Subject.NONE, Place.HOST),
    REGISTRY_LOGIN("POST /auth", Right.DEPLOY, Subject.NONE, Place.HOST),
    REGISTRY_INSPECT("GET /distribution/{name...}/json", Right.DEPLOY, Subject.NONE, Place.HOST),
    REGISTRY("GET /panal/registry", Right.ADMIN, Subject.NONE, Place.HOST),
    REGISTRY_REMOVE("DELETE /panal/registry", Right.ADMIN, Subject.NONE, Place.HOST),
    BUILD("POST /build", Right.ADMIN, Subject.NONE, Place.HOST),
    ALERT_TEST("POST /panal/alerts/{name}/test", Right.ADMIN, Subject.NONE, Place.HOST),
    AUDIT("GET /panal/audit", Right.ADMIN, Subject.NONE, Place.HOST),
    AUDIT_OF_NODE("GET /panal/audit/own", Right.ADMIN, Subject.NONE, Place.HOST),
    SYSTEM_PATH("GET /panal/path", Right.HIDDEN, Subject.NONE, Place.HOST),
    IMAGE_INSPECT("GET /images/{name...}/json", Right.HIDDEN, Subject.NONE, Place.HOST),
    IMAGE_CREATE("POST /images/create", Right.ADMIN, Subject.NONE, Place.HOST),
    IMAGE_LOAD("POST /images/load", Right.ADMIN, Subject.NONE, Place.HOST),
    IMAGE_GET("GET /images/{name...}/get", Right.ADMIN, Subject.NONE, Place.HOST),
    IMAGE_TAG("POST /images/{name...}/tag", Right.ADMIN, Subject.NONE, Place.HOST),
    IMAGE_REMOVE("DELETE /images/{name...}", Right.ADMIN, Subject.NONE, Place.HOST),
    PLUGIN_INSPECT("GET /plugins/{name...}/json", Right.HIDDEN, Subject.NONE, Place.HOST),
    VOLUME_INSPECT_LOCAL("GET /volumes/{name}", Right.HIDDEN, Subject.NONE, Place.HOST),

    SWARM_INSPECT("GET /swarm", Right.VIEW, Subject.NONE, Place.CLUSTER),
    SWARM_UNLOCK_KEY("GET /swarm/unlockkey", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    SWARM_UPDATE("POST /swarm/update", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    SWARM_INIT("POST /swarm/init", Right.ADMIN, Subject.NONE, Place.HOST),
    SWARM_JOIN("POST /swarm/join", Right.ADMIN, Subject.NONE, Place.HOST),
    SWARM_LEAVE("POST /swarm/leave", Right.ADMIN, Subject.NONE, Place.HOST),
    SWARM_UNLOCK("POST /swarm/unlock", Right.ADMIN, Subject.NONE, Place.HOST),
    SWARM_BACKUP("POST /panal/swarm/backup", Right.ADMIN, Subject.NONE, Place.HOST),
    SWARM_SNAPSHOTS("POST /panal/swarm/snapshots", Right.ADMIN, Subject.NONE, Place.HOST),
    SWARM_RESTORE("POST /panal/swarm/restore", Right.ADMIN, Subject.NONE, Place.HOST),
    INVITATIONS("POST /panal/invitations", Right.ADMIN, Subject.NONE, Place.HOST),
    INVITATIONS_REMOVE("DELETE /panal/invitations", Right.ADMIN, Subject.NONE, Place.HOST),
    NODE_LIST("GET /nodes", Right.VIEW, Subject.NODE, Place.CLUSTER),
    NODE_INSPECT("GET /nodes/{id}", Right.VIEW, Subject.NODE, Place.CLUSTER),
    NODE_UPDATE("POST /nodes/{id}/update", Right.ADMIN, Subject.NODE, Place.CLUSTER),
    NODE_REMOVE("DELETE /nodes/{id}", Right.ADMIN, Subject.NODE, Place.CLUSTER),
    NODE_WHAT_IF("GET /panal/nodes/{id}/what-if", Right.VIEW, Subject.NODE, Place.CLUSTER),
    REBALANCE_BEGIN("POST /panal/rebalance", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    REBALANCE_PLAN("GET /panal/rebalance/plan", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    REBALANCE_LIST("GET /panal/rebalance", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    USER_LIST("GET /panal/users", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    USER_CA("GET /panal/user-ca", Right.ADMIN, Subject.NONE, Place.HOST),
    USER_CA_ROTATE("POST /panal/user-ca/rotate", Right.ADMIN, Subject.NONE, Place.HOST),
    USER_OPEN("POST /panal/users/open", Right.ADMIN, Subject.NONE, Place.HOST),
    USER_CREATE("POST /panal/users/{name}/create", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    USER_INSPECT("GET /panal/users/{name}", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    USER_UPDATE("POST /panal/users/{name}/update", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    USER_REMOVE("DELETE /panal/users/{name}", Right.ADMIN, Subject.NONE, Place.CLUSTER),

    SERVICE_LIST("GET /services", Right.VIEW, Subject.SERVICE, Place.CLUSTER),
    SERVICE_CREATE("POST /services/create", Right.DEPLOY, Subject.NONE, Place.CLUSTER),
    SERVICE_CHECK("POST /panal/services/check", Right.DEPLOY, Subject.NONE, Place.CLUSTER),
    SERVICE_INSPECT("GET /services/{id}", Right.VIEW, Subject.SERVICE, Place.CLUSTER),
    SERVICE_UPDATE("POST /services/{id}/update", Right.DEPLOY, Subject.SERVICE, Place.CLUSTER),
    SERVICE_REMOVE("DELETE /services/{id}", Right.DEPLOY, Subject.SERVICE, Place.CLUSTER),
    SERVICE_NODES("GET /panal/services/{id}/nodes", Right.VIEW, Subject.SERVICE, Place.CLUSTER),
    SERVICE_LOGS("GET /services/{id}/logs", Right.VIEW, Subject.SERVICE, Place.HOST),
    SERVICE_REMOVED_LOGS("GET /panal/removed-services/{name}/logs", Right.VIEW, Subject.NONE, Place.HOST),
    SERVICE_SCALING("GET /panal/services/{id}/scaling", Right.VIEW, Subject.SERVICE, Place.HOST),
    STACK_RELEASES("GET /panal/stacks/{name}/releases", Right.VIEW, Subject.NONE, Place.CLUSTER),
    STACK_ROLLBACK("POST /panal/stacks/{name}/rollback", Right.DEPLOY, Subject.NONE, Place.CLUSTER),
    TASK_LIST("GET /tasks", Right.VIEW, Subject.TASK, Place.CLUSTER),
    TASK_INSPECT("GET /tasks/{id}", Right.VIEW, Subject.TASK, Place.CLUSTER),
    TASK_LOGS("GET /tasks/{id}/logs", Right.VIEW, Subject.TASK, Place.HOST),
    SECRET_LIST("GET /secrets", Right.VIEW, Subject.SECRET, Place.CLUSTER),
    SECRET_CREATE("POST /secrets/create", Right.DEPLOY, Subject.NONE, Place.CLUSTER),
    SECRET_INSPECT("GET /secrets/{id}", Right.VIEW, Subject.SECRET, Place.CLUSTER),
    SECRET_UPDATE("POST /secrets/{id}/update", Right.DEPLOY, Subject.SECRET, Place.CLUSTER),
    SECRET_REMOVE("DELETE /secrets/{id}", Right.DEPLOY, Subject.SECRET, Place.CLUSTER),
    CONFIG_LIST("GET /configs", Right.VIEW, Subject.CONFIG, Place.CLUSTER),
    CONFIG_CREATE("POST /configs/create", Right.DEPLOY, Subject.NONE, Place.CLUSTER),
    CONFIG_INSPECT("GET /configs/{id}", Right.VIEW, Subject.CONFIG, Place.CLUSTER),
    CONFIG_UPDATE("POST /configs/{id}/update", Right.DEPLOY, Subject.CONFIG, Place.CLUSTER),
    CONFIG_REMOVE("DELETE /configs/{id}", Right.DEPLOY, Subject.CONFIG, Place.CLUSTER),
    NETWORK_LIST("GET /networks", Right.VIEW, Subject.NETWORK, Place.BOTH),
    NETWORK_CREATE("POST /networks/create", Right.DEPLOY, Subject.NONE, Place.BOTH),
    NETWORK_INSPECT("GET /networks/{name...}", Right.VIEW, Subject.NETWORK, Place.BOTH),
    NETWORK_CONNECT("POST /networks/{name...}/connect", Right.ADMIN, Subject.NONE, Place.HOST),
    NETWORK_DISCONNECT("POST /networks/{name...}/disconnect", Right.ADMIN, Subject.NONE, Place.HOST),
    NETWORK_PRUNE("POST /networks/prune", Right.ADMIN, Subject.NONE, Place.HOST),
    NETWORK_CHECK("GET /panal/network", Right.ADMIN, Subject.NONE, Place.HOST),
    NETWORK_REPAIR("POST /panal/network/repair", Right.ADMIN, Subject.NONE, Place.HOST),
    NETWORK_REMOVE("DELETE /networks/{name...}", Right.DEPLOY, Subject.NETWORK, Place.BOTH),
    VOLUME_LIST("GET /panal/volumes", Right.VIEW, Subject.VOLUME, Place.CLUSTER),
    VOLUME_INSPECT("GET /panal/volumes/{name}", Right.VIEW, Subject.VOLUME, Place.CLUSTER),
    VOLUME_REMOVE("DELETE /panal/volumes/{name}", Right.DEPLOY, Subject.VOLUME, Place.CLUSTER),
    VOLUME_MOVE("POST /panal/volumes/{name}/move", Right.DEPLOY, Subject.VOLUME, Place.CLUSTER),
    VOLUME_BACKUP("POST /panal/volumes/{name}/backup", Right.DEPLOY, Subject.VOLUME, Place.CLUSTER),
    VOLUME_VERIFY("POST /panal/volumes/{name}/verify", Right.DEPLOY, Subject.VOLUME, Place.CLUSTER),
    VOLUME_TAKEOVER("POST /panal/volumes/{name}/takeover", Right.DEPLOY, Subject.VOLUME, Place.CLUSTER),
    VOLUME_CANCEL("POST /panal/volumes/{name}/cancel", Right.DEPLOY, Subject.VOLUME, Place.CLUSTER),
    VOLUME_SNAPSHOTS("GET /panal/volumes/{name}/snapshots", Right.ADMIN, Subject.NONE, Place.HOST),
    VOLUME_COPIES("GET /panal/volumes/{name}/copies", Right.ADMIN, Subject.NONE, Place.HOST),
    VOLUME_RESTORE("POST /panal/volumes/{name}/restore", Right.ADMIN, Subject.NONE, Place.HOST),
    VOLUME_ADOPT("POST /panal/volumes/{name}/adopt", Right.ADMIN, Subject.NONE, Place.HOST),
    VOLUME_CARRY("POST /panal/volumes/{name}/carry", Right.ADMIN, Subject.NONE, Place.HOST),
    DOCKER_VOLUME_LIST("GET /panal/docker/volumes", Right.ADMIN, Subject.NONE, Place.HOST),
    VOLUME_FORGET("POST /panal/volumes/{name}/forget", Right.ADMIN, Subject.VOLUME, Place.CLUSTER),
    ADDRESS_LIST("GET /panal/addresses", Right.VIEW, Subject.NONE, Place.CLUSTER),
    ADDRESS_CREATE("POST /panal/addresses/{name}/create", Right.ADMIN, Subject.NONE, Place.HOST),
    ADDRESS_REMOVE("DELETE /panal/addresses/{name}", Right.ADMIN, Subject.NONE, Place.HOST),

    ROUTE_LIST("GET /panal/routes", Right.VIEW, Subject.NONE, Place.CLUSTER),
    ROUTE_AUTHORITY("GET /panal/routes/authority", Right.VIEW, Subject.NONE, Place.CLUSTER),
    ROUTE_RENEW("POST /panal/routes/{name}/renew", Right.ADMIN, Subject.NONE, Place.CLUSTER),
    ROUTE_TRAFFIC("GET /panal/traffic", Right.VIEW, Subject.NONE, Place.HOST),
    ROUTE_PROXIES("GET /panal/proxies", Right.VIEW, Subject.NONE, Place.HOST),

    CONTAINER_LIST("GET /containers/json", Right.VIEW, Subject.NONE, Place.HOST),
    CONTAINER_INSPECT("GET /containers/{name...}/json", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_LOGS("GET /containers/{name}/logs", Right.VIEW, Subject.CONTAINER, Place.TASK),
    CONTAINER_STATS("GET /containers/{name}/stats", Right.VIEW, Subject.CONTAINER, Place.TASK),
    CONTAINER_TOP("GET /containers/{name}/top", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_CHANGES("GET /containers/{name}/changes", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_WAIT("POST /containers/{name}/wait", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_EXPORT("GET /containers/{name}/export", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_STAT("HEAD /containers/{name}/archive", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_COPY_FROM("GET /containers/{name}/archive", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_COPY_TO("PUT /containers/{name}/archive", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_ATTACH("POST /containers/{name}/attach", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_RESIZE("POST /containers/{name}/resize", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    CONTAINER_EXEC("POST /containers/{name}/exec", Right.DEPLOY, Subject.CONTAINER, Place.TASK),
    EXEC_START("POST /exec/{id}/start", Right.DEPLOY, Subject.NONE, Place.TASK),
    EXEC_RESIZE("POST /exec/{id}/resize", Right.DEPLOY, Subject.NONE, Place.TASK),
    EXEC_INSPECT("GET /exec/{id}/json", Right.DEPLOY, Subject.NONE, Place.TASK);

    /// For a route with a name in its path, in that object's stack. Otherwise in any stack: [Visibility] filters the
    /// answer, and the leader judges what is created.
    public enum Right {
        /// Also without a key, because clients hide the reason of a refused ping.
        ANYBODY,
        VIEW,
        DEPLOY,
        ADMIN,
        /// As `ADMIN`, but others get 404: `docker inspect` tries each kind of object until it gets another
        /// status.
        HIDDEN
    }

    /// What the name in the path means, or what a list has.
    public enum Subject {
        NONE,
        NODE,
        SERVICE,
        TASK,
        CONTAINER,
        SECRET,
        CONFIG,
        NETWORK,
        VOLUME
    }

    /// For code that treats several kinds of objects alike.
    public enum Verb {
        LIST,
        CREATE,
        INSPECT,
        UPDATE,
        REMOVE,
        LOGS;

        /// @param kind such as `secret`
        public Operation of(String kind) {
            return Operation.valueOf(kind.toUpperCase(Locale.ROOT) + "_" + name());
        }
    }

    /// Who answers.
    public enum Place {
        HOST,
        CLUSTER,
        /// The host adds its own objects for an administrator; others get only the cluster's.
        BOTH,
        /// The node that has the container.
        TASK
    }

    private static final Map<String, Operation> BY_ROUTE = new LinkedHashMap<>();

    static {
        for (Operation operation : values()) {
            BY_ROUTE.put(operation.route, operation);
        }
    }

    private final String route;
    private final Right right;
    private final Subject subject;
    private final Place place;

    Operation(String route, Right right, Subject subject, Place place) {
        this.route = route;
        this.right = right;
        this.subject = subject;
        this.place = place;
    }

    /// @param route the method, a space, and the pattern of the path
    public static Optional<Operation> of(String route) {
        return Optional.ofNullable(BY_ROUTE.get(route));
    }

    public String method() {
        return route.substring(0, route.indexOf(' '));
    }

    public String pattern() {
        return route.substring(route.indexOf(' ') + 1);
    }

    public Right right() {
        return right;
    }

    public Subject subject() {
        return subject;
    }

    public Place place() {
        return place;
    }

    /// Such as `service.update`.
    public String action() {
        return name().toLowerCase(Locale.ROOT).replaceFirst("_", ".").replace('_', '-');
    }

    /// Whether it gets a line in the audit log even if it is allowed.
    public boolean isAudited() {
        return switch (this) {
            case CONTAINER_EXPORT, CONTAINER_COPY_FROM, IMAGE_GET, SWARM_UNLOCK_KEY -> true;
            case SERVICE_CHECK, CONTAINER_WAIT, CONTAINER_RESIZE, EXEC_RESIZE, EXEC_START -> false;
            case Operation _ -> !route.startsWith("GET") && !route.startsWith("HEAD");
        };
    }

    /// The path for an object.
    public String path(String name) {
        int open = route.indexOf('{');
        return open < 0
                ? pattern()
                : route.substring(route.indexOf(' ') + 1, open) + name + route.substring(route.indexOf('}') + 1);
    }

    /// The name in a request's path, which is empty if the route has none; no result for a request of another
    /// route.
    ///
    /// @param request the method, a space, and the decoded path
    public Optional<String> match(String request) {
        int open = route.indexOf('{');
        if (open < 0) {
            return request.equals(route) ? Optional.of("") : Optional.empty();
        }
        int close = route.indexOf('}') + 1;
        int end = request.length() - (route.length() - close);
        return end > open
                        && request.regionMatches(0, route, 0, open)
                        && request.regionMatches(end, route, close, route.length() - close)
                ? Optional.of(request.substring(open, end)).filter(name -> route.contains("...") || !name.contains("/"))
                : Optional.empty();
    }
}
