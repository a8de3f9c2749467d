package io.panal.api.request;

import io.panal.api.setting.Access;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The table of Engine API routes, each with the required access and the kind of object; the constant's name is
/// the route's action. Panal's clients take their paths from this table.
///
/// A route is for administrators only, unless the row names an [Access], which states who else may call the route
/// and why. A host route that is not listed is also for administrators only.
public enum Operation {
    SYSTEM_PING("GET /_ping", Subject.NONE, Place.HOST, Access.PING),
    SYSTEM_PING_HEAD("HEAD /_ping", Subject.NONE, Place.HOST, Access.PING),
    SYSTEM_VERSION("GET /version", Subject.NONE, Place.HOST, Access.SWARM_FACTS),
    SYSTEM_INFO("GET /info", Subject.NONE, Place.HOST, Access.SWARM_FACTS),
    SYSTEM_EVENTS("GET /events", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Lists the leader's recorded decisions.
    DECISION_LIST("GET /panal/events", Subject.NONE, Place.CLUSTER, Access.STACK_STATE),
    /// Lists the swarm's current problems, with causes and remedies.
    SYSTEM_PROBLEMS("GET /panal/problems", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Reports the resource usage of services.
    SYSTEM_USAGE("GET /panal/usage", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Describes the calling user.
    SYSTEM_WHOAMI("GET /panal/whoami", Subject.NONE, Place.HOST, Access.SWARM_FACTS),
    REGISTRY_LOGIN("POST /auth", Subject.NONE, Place.HOST, Access.REGISTRY),
    REGISTRY_INSPECT("GET /distribution/{name...}/json", Subject.NONE, Place.HOST, Access.REGISTRY),
    REGISTRY("GET /panal/registry", Subject.NONE, Place.HOST),
    REGISTRY_REMOVE("DELETE /panal/registry", Subject.NONE, Place.HOST),
    BUILD("POST /build", Subject.NONE, Place.HOST, Access.BUILD),
    /// Validates the rights and parameters of a build, without building.
    BUILD_CHECK("POST /build/check", Subject.NONE, Place.HOST, Access.BUILD),
    /// Lists the stored files of a stack's build context.
    BUILD_CONTEXT("POST /build/context", Subject.NONE, Place.HOST, Access.BUILD),
    ALERT_TEST("POST /panal/alerts/{name}/test", Subject.SECRET, Place.HOST, Access.OWN_RECEIVER),
    /// Reads the swarm's audit log.
    AUDIT("GET /panal/audit", Subject.NONE, Place.HOST),
    /// Reads only the receiving node's audit log.
    AUDIT_OF_NODE("GET /panal/audit/own", Subject.NONE, Place.HOST),
    SYSTEM_PATH("GET /panal/path", Subject.NONE, Place.HOST, Access.HIDDEN),
    IMAGE_INSPECT("GET /images/{name...}/json", Subject.NONE, Place.HOST, Access.HIDDEN),
    IMAGE_CREATE("POST /images/create", Subject.NONE, Place.HOST),
    IMAGE_LOAD("POST /images/load", Subject.NONE, Place.HOST),
    IMAGE_GET("GET /images/{name...}/get", Subject.NONE, Place.HOST),
    IMAGE_TAG("POST /images/{name...}/tag", Subject.NONE, Place.HOST),
    IMAGE_REMOVE("DELETE /images/{name...}", Subject.NONE, Place.HOST),
    PLUGIN_INSPECT("GET /plugins/{name...}/json", Subject.NONE, Place.HOST, Access.HIDDEN),
    VOLUME_LIST_LOCAL("GET /volumes", Subject.NONE, Place.HOST),
    VOLUME_CREATE("POST /volumes/create", Subject.NONE, Place.HOST),
    VOLUME_REMOVE_LOCAL("DELETE /volumes/{name}", Subject.NONE, Place.HOST),
    VOLUME_INSPECT_LOCAL("GET /volumes/{name}", Subject.NONE, Place.HOST, Access.HIDDEN),

    SWARM_INSPECT("GET /swarm", Subject.NONE, Place.CLUSTER, Access.SWARM_FACTS),
    SWARM_UNLOCK_KEY("GET /swarm/unlockkey", Subject.NONE, Place.CLUSTER),
    SWARM_UPDATE("POST /swarm/update", Subject.NONE, Place.CLUSTER),
    SWARM_INIT("POST /swarm/init", Subject.NONE, Place.HOST),
    SWARM_JOIN("POST /swarm/join", Subject.NONE, Place.HOST),
    SWARM_LEAVE("POST /swarm/leave", Subject.NONE, Place.HOST),
    SWARM_UNLOCK("POST /swarm/unlock", Subject.NONE, Place.HOST),
    SWARM_BACKUP("POST /panal/swarm/backup", Subject.NONE, Place.HOST),
    SWARM_SNAPSHOTS("POST /panal/swarm/snapshots", Subject.NONE, Place.HOST),
    SWARM_RESTORE("POST /panal/swarm/restore", Subject.NONE, Place.HOST),
    INVITATIONS("POST /panal/invitations", Subject.NONE, Place.HOST),
    INVITATIONS_REMOVE("DELETE /panal/invitations", Subject.NONE, Place.HOST),
    NODE_LIST("GET /nodes", Subject.NODE, Place.CLUSTER, Access.SWARM_FACTS),
    NODE_INSPECT("GET /nodes/{id}", Subject.NODE, Place.CLUSTER, Access.SWARM_FACTS),
    NODE_UPDATE("POST /nodes/{id}/update", Subject.NODE, Place.CLUSTER),
    NODE_REMOVE("DELETE /nodes/{id}", Subject.NODE, Place.CLUSTER),
    /// Forecasts the effect of losing or draining a node.
    NODE_WHAT_IF("GET /panal/nodes/{id}/what-if", Subject.NODE, Place.CLUSTER, Access.STACK_STATE),
    /// Starts to redistribute the tasks of services across the nodes.
    REBALANCE_BEGIN("POST /panal/rebalance", Subject.NONE, Place.CLUSTER),
    /// Previews the redistribution of tasks across the nodes.
    REBALANCE_PLAN("GET /panal/rebalance/plan", Subject.NONE, Place.CLUSTER),
    REBALANCE_LIST("GET /panal/rebalance", Subject.NONE, Place.CLUSTER),
    USER_LIST("GET /panal/users", Subject.NONE, Place.CLUSTER),
    USER_CA("GET /panal/user-ca", Subject.NONE, Place.HOST),
    USER_CA_ROTATE("POST /panal/user-ca/rotate", Subject.NONE, Place.HOST),
    USER_OPEN("POST /panal/users/open", Subject.NONE, Place.HOST),
    USER_CREATE("POST /panal/users/{name}/create", Subject.NONE, Place.CLUSTER),
    USER_INSPECT("GET /panal/users/{name}", Subject.NONE, Place.CLUSTER),
    USER_UPDATE("POST /panal/users/{name}/update", Subject.NONE, Place.CLUSTER),
    USER_REMOVE("DELETE /panal/users/{name}", Subject.NONE, Place.CLUSTER),
    /// Makes a sign-in link. A user who is not an administrator needs a key, and gets a link only for that user.
    USER_LINK("POST /panal/users/{name}/link", Subject.NONE, Place.HOST, Access.OWN_CREDENTIALS),
    /// Lists a user's links, sessions, passkeys and enrolled keys.
    USER_CREDENTIALS("GET /panal/users/{name}/credentials", Subject.NONE, Place.HOST),
    USER_REVOKE("POST /panal/users/{name}/revoke", Subject.NONE, Place.HOST),
    /// Tells a browser how it can sign in.
    SIGN_IN_WAYS("GET /panal/sign-in", Subject.NONE, Place.HOST, Access.SIGN_IN),
    SIGN_IN_LINK("POST /panal/sign-in/link", Subject.NONE, Place.HOST, Access.SIGN_IN),
    SIGN_IN_PASSKEY_OPTIONS("POST /panal/sign-in/passkey/options", Subject.NONE, Place.HOST, Access.SIGN_IN),
    SIGN_IN_PASSKEY("POST /panal/sign-in/passkey", Subject.NONE, Place.HOST, Access.SIGN_IN),
    SIGN_IN_OIDC_BEGIN("POST /panal/sign-in/oidc/begin", Subject.NONE, Place.HOST, Access.SIGN_IN),
    SIGN_IN_OIDC("POST /panal/sign-in/oidc", Subject.NONE, Place.HOST, Access.SIGN_IN),
    /// Tells `panal login` whether its key is enrolled.
    SIGN_IN_KEY("GET /panal/sign-in/key", Subject.NONE, Place.HOST, Access.SIGN_IN),
    KEY_CREATE("POST /panal/keys", Subject.NONE, Place.HOST, Access.OWN_CREDENTIALS),
    KEY_REMOVE("DELETE /panal/keys/{name}", Subject.NONE, Place.HOST, Access.OWN_CREDENTIALS),
    SESSION_INSPECT("GET /panal/session", Subject.NONE, Place.HOST, Access.OWN_SESSION),
    SIGN_OUT("DELETE /panal/session", Subject.NONE, Place.HOST, Access.OWN_SESSION),
    PASSKEY_OPTIONS("POST /panal/passkeys/options", Subject.NONE, Place.HOST, Access.OWN_CREDENTIALS),
    PASSKEY_CREATE("POST /panal/passkeys", Subject.NONE, Place.HOST, Access.OWN_CREDENTIALS),
    PASSKEY_REMOVE("DELETE /panal/passkeys/{name}", Subject.NONE, Place.HOST, Access.OWN_CREDENTIALS),

    SERVICE_LIST("GET /services", Subject.SERVICE, Place.CLUSTER, Access.STACK_STATE),
    SERVICE_CREATE("POST /services/create", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    /// Validates a service spec without deploying the service.
    SERVICE_CHECK("POST /panal/services/check", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    SERVICE_INSPECT("GET /services/{id}", Subject.SERVICE, Place.CLUSTER, Access.STACK_STATE),
    SERVICE_UPDATE("POST /services/{id}/update", Subject.SERVICE, Place.CLUSTER, Access.OWN_OBJECT),
    SERVICE_REMOVE("DELETE /services/{id}", Subject.SERVICE, Place.CLUSTER, Access.OWN_OBJECT),
    /// Starts a one-off job with the settings of a service.
    SERVICE_RUN("POST /panal/services/{id}/run", Subject.SERVICE, Place.CLUSTER, Access.OWN_OBJECT),
    /// Reports which nodes are suitable for a service's tasks.
    SERVICE_NODES("GET /panal/services/{id}/nodes", Subject.SERVICE, Place.CLUSTER, Access.STACK_STATE),
    SERVICE_LOGS("GET /services/{id}/logs", Subject.SERVICE, Place.HOST, Access.STACK_STATE),
    SERVICE_REMOVED_LOGS("GET /panal/removed-services/{name}/logs", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Reports a service's autoscaling state.
    SERVICE_SCALING("GET /panal/services/{id}/scaling", Subject.SERVICE, Place.HOST, Access.STACK_STATE),
    /// Validates all requests of a stack's deployment together, without changing anything.
    STACK_CHECK("POST /panal/stacks/check", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    /// Finds the data that a change of services would leave behind or split, without changing anything.
    MOUNT_CHECK("POST /panal/mounts/check", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    /// Lists a stack's recorded deployments.
    STACK_RELEASES("GET /panal/stacks/{name}/releases", Subject.NONE, Place.CLUSTER, Access.STACK_STATE),
    STACK_ROLLBACK("POST /panal/stacks/{name}/rollback", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    /// Reports the CPU and memory usage of a stack's services over a period.
    STACK_USAGE("GET /panal/stacks/{name}/usage", Subject.NONE, Place.HOST, Access.STACK_STATE),
    TASK_LIST("GET /tasks", Subject.TASK, Place.CLUSTER, Access.STACK_STATE),
    TASK_INSPECT("GET /tasks/{id}", Subject.TASK, Place.CLUSTER, Access.STACK_STATE),
    TASK_LOGS("GET /tasks/{id}/logs", Subject.TASK, Place.HOST, Access.STACK_STATE),
    SECRET_LIST("GET /secrets", Subject.SECRET, Place.CLUSTER, Access.STACK_STATE),
    SECRET_CREATE("POST /secrets/create", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    SECRET_INSPECT("GET /secrets/{id}", Subject.SECRET, Place.CLUSTER, Access.STACK_STATE),
    SECRET_UPDATE("POST /secrets/{id}/update", Subject.SECRET, Place.CLUSTER, Access.OWN_OBJECT),
    SECRET_REMOVE("DELETE /secrets/{id}", Subject.SECRET, Place.CLUSTER, Access.OWN_OBJECT),
    CONFIG_LIST("GET /configs", Subject.CONFIG, Place.CLUSTER, Access.STACK_STATE),
    CONFIG_CREATE("POST /configs/create", Subject.NONE, Place.CLUSTER, Access.OWN_OBJECT),
    CONFIG_INSPECT("GET /configs/{id}", Subject.CONFIG, Place.CLUSTER, Access.STACK_STATE),
    CONFIG_UPDATE("POST /configs/{id}/update", Subject.CONFIG, Place.CLUSTER, Access.OWN_OBJECT),
    CONFIG_REMOVE("DELETE /configs/{id}", Subject.CONFIG, Place.CLUSTER, Access.OWN_OBJECT),
    NETWORK_LIST("GET /networks", Subject.NETWORK, Place.BOTH, Access.STACK_STATE),
    NETWORK_CREATE("POST /networks/create", Subject.NONE, Place.BOTH, Access.OWN_OBJECT),
    NETWORK_INSPECT("GET /networks/{name...}", Subject.NETWORK, Place.BOTH, Access.STACK_STATE),
    NETWORK_CONNECT("POST /networks/{name...}/connect", Subject.NONE, Place.HOST),
    NETWORK_DISCONNECT("POST /networks/{name...}/disconnect", Subject.NONE, Place.HOST),
    NETWORK_PRUNE("POST /networks/prune", Subject.NONE, Place.HOST),
    NETWORK_CHECK("GET /panal/network", Subject.NONE, Place.HOST),
    NETWORK_REPAIR("POST /panal/network/repair", Subject.NONE, Place.HOST),
    NETWORK_REMOVE("DELETE /networks/{name...}", Subject.NETWORK, Place.BOTH, Access.OWN_OBJECT),
    /// Lists the volumes that the swarm has bound to nodes.
    VOLUME_LIST("GET /panal/volumes", Subject.VOLUME, Place.CLUSTER, Access.STACK_STATE),
    VOLUME_INSPECT("GET /panal/volumes/{name}", Subject.VOLUME, Place.CLUSTER, Access.STACK_STATE),
    VOLUME_REMOVE("DELETE /panal/volumes/{name}", Subject.VOLUME, Place.CLUSTER, Access.OWN_VOLUME),
    VOLUME_MOVE("POST /panal/volumes/{name}/move", Subject.VOLUME, Place.CLUSTER, Access.MOVE),
    VOLUME_BACKUP("POST /panal/volumes/{name}/backup", Subject.VOLUME, Place.CLUSTER, Access.OWN_VOLUME),
    /// Verifies a volume's backup with a test restore.
    VOLUME_VERIFY("POST /panal/volumes/{name}/verify", Subject.VOLUME, Place.CLUSTER, Access.VERIFY),
    /// Fails a volume over to its standby replica on another node.
    VOLUME_TAKEOVER("POST /panal/volumes/{name}/takeover", Subject.VOLUME, Place.CLUSTER, Access.TAKEOVER),
    /// Creates a volume as a copy of one that is in use.
    VOLUME_COPY("POST /panal/volumes/{name}/copy", Subject.NONE, Place.CLUSTER, Access.COPY),
    VOLUME_CANCEL("POST /panal/volumes/{name}/cancel", Subject.VOLUME, Place.CLUSTER, Access.OWN_VOLUME),
    /// Lists a volume's backups.
    VOLUME_SNAPSHOTS("GET /panal/volumes/{name}/snapshots", Subject.VOLUME, Place.HOST, Access.OWN_SNAPSHOT),
    VOLUME_COPIES("GET /panal/volumes/{name}/copies", Subject.NONE, Place.HOST),
    /// Fills a volume, which need not exist, from a backup.
    VOLUME_RESTORE("POST /panal/volumes/{name}/restore", Subject.NONE, Place.HOST, Access.OWN_SNAPSHOT),
    VOLUME_ADOPT("POST /panal/volumes/{name}/adopt", Subject.NONE, Place.HOST),
    /// Hands a volume over between Docker and Panal on the same host, without copying.
    CONTAINER_DELETE_FILES("POST /panal/containers/{name}/delete-files", Subject.NONE, Place.HOST),
    VOLUME_CARRY("POST /panal/volumes/{name}/carry", Subject.NONE, Place.HOST),
    DOCKER_VOLUME_LIST("GET /panal/docker/volumes", Subject.NONE, Place.HOST),
    VOLUME_FORGET("POST /panal/volumes/{name}/forget", Subject.VOLUME, Place.CLUSTER),
    /// Lists the moving addresses.
    ADDRESS_LIST("GET /panal/addresses", Subject.NONE, Place.CLUSTER, Access.SWARM_FACTS),
    /// Creates a moving address.
    ADDRESS_CREATE("POST /panal/addresses/{name}/create", Subject.NONE, Place.HOST),
    /// Removes a moving address.
    ADDRESS_REMOVE("DELETE /panal/addresses/{name}", Subject.NONE, Place.HOST),

    /// Reports the settings of the served dashboard, and which managers serve it.
    DASHBOARD_STATUS("GET /panal/dashboard", Subject.NONE, Place.HOST),
    /// Has the managers serve the dashboard.
    DASHBOARD_SERVE("POST /panal/dashboard", Subject.NONE, Place.HOST),
    /// Ends the serving of the dashboard.
    DASHBOARD_STOP("DELETE /panal/dashboard", Subject.NONE, Place.HOST),
    /// Lists the services' HTTPS routes.
    ROUTE_LIST("GET /panal/routes", Subject.NONE, Place.CLUSTER, Access.STACK_STATE),
    /// Returns the CA certificate for HTTPS routes with local names.
    ROUTE_AUTHORITY("GET /panal/routes/authority", Subject.NONE, Place.CLUSTER, Access.SWARM_FACTS),
    /// Requests a new TLS certificate for a hostname.
    ROUTE_RENEW("POST /panal/routes/{name}/renew", Subject.NONE, Place.CLUSTER),
    /// Reports the request statistics of HTTPS routes.
    ROUTE_TRAFFIC("GET /panal/traffic", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Lists the recorded requests to a host name.
    ROUTE_LOGS("GET /panal/requests", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Summarizes the recorded requests to a host name or a stack.
    ROUTE_TOP("GET /panal/requests/summary", Subject.NONE, Place.HOST, Access.STACK_STATE),
    /// Reports the state of each node's HTTPS proxy.
    ROUTE_PROXIES("GET /panal/proxies", Subject.NONE, Place.HOST, Access.SWARM_FACTS),

    CONTAINER_LIST("GET /containers/json", Subject.NONE, Place.HOST, Access.STACK_STATE),
    CONTAINER_CREATE("POST /containers/create", Subject.NONE, Place.HOST),
    CONTAINER_START("POST /containers/{name}/start", Subject.NONE, Place.HOST),
    CONTAINER_STOP("POST /containers/{name}/stop", Subject.NONE, Place.HOST),
    CONTAINER_UPDATE("POST /containers/{name}/update", Subject.NONE, Place.HOST),
    CONTAINER_REMOVE("DELETE /containers/{name...}", Subject.NONE, Place.HOST),
    CONTAINER_INSPECT("GET /containers/{name...}/json", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_LOGS("GET /containers/{name}/logs", Subject.CONTAINER, Place.TASK, Access.STACK_STATE),
    CONTAINER_STATS("GET /containers/{name}/stats", Subject.CONTAINER, Place.TASK, Access.STACK_STATE),
    CONTAINER_TOP("GET /containers/{name}/top", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_CHANGES("GET /containers/{name}/changes", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_WAIT("POST /containers/{name}/wait", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_EXPORT("GET /containers/{name}/export", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_STAT("HEAD /containers/{name}/archive", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_COPY_FROM("GET /containers/{name}/archive", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_COPY_TO("PUT /containers/{name}/archive", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_ATTACH("POST /containers/{name}/attach", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_RESIZE("POST /containers/{name}/resize", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    /// Connects the client to a TCP port of a container.
    CONTAINER_FORWARD("POST /containers/{name}/forward", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    CONTAINER_EXEC("POST /containers/{name}/exec", Subject.CONTAINER, Place.TASK, Access.OWN_TASK),
    EXEC_START("POST /exec/{id}/start", Subject.NONE, Place.TASK, Access.OWN_TASK),
    EXEC_RESIZE("POST /exec/{id}/resize", Subject.NONE, Place.TASK, Access.OWN_TASK),
    EXEC_INSPECT("GET /exec/{id}/json", Subject.NONE, Place.TASK, Access.OWN_TASK);

    /// The kind of object that a route's path parameter identifies, or that the route lists.
    public enum Subject {
        /// Marks an API route for which no swarm object is looked up.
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

    /// An Engine API action, such as list, create or remove, independent of the kind of object. Lets code handle
    /// several kinds of objects alike.
    public enum Verb {
        LIST,
        CREATE,
        INSPECT,
        UPDATE,
        REMOVE,
        LOGS;

        /// Returns the route that applies this verb to a kind of object.
        ///
        /// @param kind the object kind, such as `secret`
        public Operation of(String kind) {
            return Operation.valueOf(kind.toUpperCase(Locale.ROOT) + "_" + name());
        }
    }

    /// The component that serves a route: the receiving host, the cluster API, both, or a task's node.
    public enum Place {
        /// The daemon that receives the request serves the route.
        HOST,
        /// The managers' cluster API serves the route.
        CLUSTER,
        /// The cluster serves the route, and the host adds local objects for administrators only.
        BOTH,
        /// The node that runs the container serves the route.
        TASK
    }

    /// All API operations, by HTTP method and path pattern.
    private static final Map<String, Operation> BY_ROUTE = new LinkedHashMap<>();

    static {
        for (Operation operation : values()) {
            BY_ROUTE.put(operation.route, operation);
        }
    }

    /// The HTTP method and path pattern, such as `GET /services/{id}`.
    private final String route;
    /// The rule for who may call this API route.
    private final Access access;
    /// The kind of object that this API route addresses or lists.
    private final Subject subject;
    /// The component that serves this API route: host, cluster, both, or a task's node.
    private final Place place;

    Operation(String route, Subject subject, Place place) {
        this(route, subject, place, Access.ADMIN);
    }

    Operation(String route, Subject subject, Place place, Access access) {
        this.route = route;
        this.access = access;
        this.subject = subject;
        this.place = place;
    }

    /// Looks up the operation for a route; empty if the table lacks the route.
    ///
    /// @param route the HTTP method, a space, and the path pattern
    public static Optional<Operation> of(String route) {
        return Optional.ofNullable(BY_ROUTE.get(route));
    }

    /// Returns the route's HTTP method, such as `POST`.
    public String method() {
        return route.substring(0, route.indexOf(' '));
    }

    /// Returns the route's path pattern, such as `/services/{id}/update`.
    public String pattern() {
        return route.substring(route.indexOf(' ') + 1);
    }

    /// Returns the rule for who may call this route.
    public Access access() {
        return access;
    }

    /// Returns the right that a user needs to call this route.
    public Access.Right right() {
        return access.right();
    }

    /// Returns the kind of object that this route addresses or lists.
    public Subject subject() {
        return subject;
    }

    /// Returns the component that serves this route: host, cluster, both, or a task's node.
    public Place place() {
        return place;
    }

    /// Returns the operation's name in dotted form, such as `service.update`, or `sign-in` or `sign-out`.
    public String action() {
        if (access == Access.SIGN_IN || this == SIGN_OUT) {
            return this == SIGN_OUT ? "sign-out" : "sign-in";
        }
        return name().toLowerCase(Locale.ROOT).replaceFirst("_", ".").replace('_', '-');
    }

    /// Returns whether a request is written to the audit log even when allowed.
    public boolean isAudited() {
        return switch (this) {
            case CONTAINER_EXPORT, CONTAINER_COPY_FROM, IMAGE_GET, SWARM_UNLOCK_KEY -> true;
            case SERVICE_CHECK, STACK_CHECK, MOUNT_CHECK, BUILD_CHECK, BUILD_CONTEXT -> false;
            case SIGN_IN_PASSKEY_OPTIONS, SIGN_IN_OIDC_BEGIN, PASSKEY_OPTIONS -> false;
            case CONTAINER_WAIT, CONTAINER_RESIZE, EXEC_RESIZE, EXEC_START -> false;
            case Operation _ -> !isRead();
        };
    }

    /// Returns whether a browser must have signed in within the last ten minutes.
    ///
    /// That holds for what discards data, reveals a key of the swarm, or changes how somebody signs in. It also
    /// holds for each change that only administrators may make, unless this method lists the change as routine.
    public boolean needsRecentSignIn() {
        return switch (this) {
            case VOLUME_REMOVE, VOLUME_TAKEOVER, VOLUME_RESTORE, SWARM_UNLOCK_KEY -> true;
            case NODE_UPDATE,
                    REBALANCE_BEGIN,
                    ROUTE_RENEW,
                    ALERT_TEST,
                    NETWORK_REPAIR,
                    SWARM_SNAPSHOTS,
                    CONTAINER_START,
                    CONTAINER_STOP -> false;
            case Operation _ -> !isRead() && (access == Access.ADMIN || access == Access.OWN_CREDENTIALS);
        };
    }

    private boolean isRead() {
        return route.startsWith("GET") || route.startsWith("HEAD");
    }

    /// Returns the request path with an object's name or ID substituted for the placeholder, if any.
    public String path(String name) {
        int open = route.indexOf('{');
        return open < 0
                ? pattern()
                : route.substring(route.indexOf(' ') + 1, open) + name + route.substring(route.indexOf('}') + 1);
    }

    /// Matches a request against this route, and extracts the path parameter.
    ///
    /// @param request the HTTP method, a space, and the decoded path
    /// @return the parameter, an empty string if the route has no parameter, or no result if the route does not
    ///     match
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
