package io.panal.node.engine.system;

import io.panal.http.ApiVersion;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.archive.FileNames;
import io.panal.kernel.disk.PathIdentity;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.HostFacts;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/_ping`, `/version` and `/panal/path`, which identify the daemon to a client. Also responds to
/// requests for plugins, search and checkpoints, which Panal does not support.
public final class VersionCalls {
    /// The Docker release whose API version Panal serves, reported as the server's version.
    ///
    /// Clients compare this value with a required minimum: Testcontainers needs 1.6, and Panal's own version,
    /// which is listed among the components, is lower.
    private static final String COMPATIBLE_DOCKER_VERSION = "29.0.0";

    /// The versions and build details that `docker version` reports.
    private final EngineFacts facts;
    private final Swarm swarm;

    /// Creates the ping and version handlers for this daemon.
    public VersionCalls(EngineFacts facts, Swarm swarm) {
        this.facts = facts;
        this.swarm = swarm;
    }

    /// Registers the handlers for ping, version and path identity, and the error responses for unsupported
    /// features.
    public void routes(Router router) {
        router.on("GET", "/_ping", this::ping)
                .on("HEAD", "/_ping", this::ping)
                .on("GET", "/version", this::version)
                .on("GET", "/panal/path", VersionCalls::identifyPath)
                .on("GET", "/plugins", call -> JsonBodies.respondJson(call, 200, List.of()))
                .on("GET", "/plugins/{name...}/json", VersionCalls::throwPluginNotFound)
                .on("DELETE", "/plugins/{name...}", VersionCalls::throwPluginNotFound)
                .on("GET", "/plugins/privileges", VersionCalls::refusePlugins)
                .on("POST", "/plugins/pull", VersionCalls::refusePlugins)
                .on("POST", "/plugins/create", VersionCalls::refusePlugins);
        for (String action : List.of("enable", "disable", "push", "set", "upgrade")) {
            router.on("POST", "/plugins/{name...}/" + action, VersionCalls::throwPluginNotFound);
        }
        router.on("GET", "/images/search", VersionCalls::refuseSearch)
                .on("GET", "/containers/{name}/checkpoints", VersionCalls::refuseCheckpoints)
                .on("POST", "/containers/{name}/checkpoints", VersionCalls::refuseCheckpoints)
                .on("DELETE", "/containers/{name}/checkpoints/{checkpoint}", VersionCalls::refuseCheckpoints);
    }

    /// Responds with the identity of a file, so that a client can check whether a path is the same file for the
    /// client and for this daemon.
    private static void identifyPath(Call call) throws IOException {
        String path = call.query().text("path");
        if (!path.startsWith("/") || path.indexOf(0) >= 0) {
            throw new HttpRefusal(400, "path must be an absolute path");
        }
        JsonBodies.respondJson(call, 200, JsonBodies.object().put("Identity", PathIdentity.of(FileNames.path(path))));
    }

    private static void refusePlugins(Call call) throws IOException {
        throw new HttpRefusal(
                501, "plugins are not supported: networks, volumes and logs have the drivers that docker info lists");
    }

    private static void refuseSearch(Call call) throws IOException {
        throw new HttpRefusal(
                501,
                "search is not supported: look for \"%s\" on the registry's web site, then docker pull it by its name"
                        .formatted(call.query().text("term")));
    }

    private static void refuseCheckpoints(Call call) throws IOException {
        throw new HttpRefusal(501, "checkpoints are not supported: docker commit keeps what a container has written");
    }

    private static void throwPluginNotFound(Call call) throws IOException {
        throw new HttpRefusal(404, "plugin \"%s\" not found".formatted(call.name("name")));
    }

    /// Handles `/_ping`, with headers for the default builder and the node's swarm status.
    private void ping(Call call) throws IOException {
        call.exchange().responseHeader("Cache-Control", "no-cache, no-store, must-revalidate");
        call.exchange().responseHeader("Pragma", "no-cache");
        call.exchange().responseHeader("Builder-Version", "2");
        Swarm.Membership membership = swarm.membership();
        String role = membership.control() ? "/manager" : "/worker";
        call.exchange()
                .responseHeader("Swarm", membership.state().equals("active") ? "active" + role : membership.state());
        byte[] body = call.exchange().method().equals("HEAD") ? new byte[0] : "OK".getBytes(StandardCharsets.UTF_8);
        call.exchange().respond(200, "text/plain; charset=utf-8", body);
    }

    private void version(Call call) throws IOException {
        String kernel = HostFacts.read().kernel();
        Map<String, String> details = new TreeMap<>();
        details.put("ApiVersion", ApiVersion.NEWEST.toString());
        details.put("MinAPIVersion", ApiVersion.OLDEST.toString());
        details.put("Arch", HostFacts.architecture());
        details.put("Os", "linux");
        details.put("KernelVersion", kernel);
        details.put("GitCommit", facts.build().commit());
        details.put("GoVersion", "none (Java " + Runtime.version() + ")");
        details.put("Experimental", "false");
        details.put("BuildTime", facts.build().time());
        ObjectNode node = JsonBodies.object();
        node.putObject("Platform").put("Name", "Panal");
        ArrayNode components = node.putArray("Components");
        addComponent(components, "Engine", facts.version(), details);
        addComponent(components, "containerd", facts.containerdVersion().read(), Map.of());
        addComponent(components, "runc", facts.runcVersion().read(), Map.of());
        node.put("Version", "%s+panal.%s".formatted(COMPATIBLE_DOCKER_VERSION, facts.version()));
        node.put("ApiVersion", ApiVersion.NEWEST.toString());
        node.put("MinAPIVersion", ApiVersion.OLDEST.toString());
        node.put("GitCommit", facts.build().commit());
        node.put("GoVersion", "none (Java " + Runtime.version().feature() + ")");
        node.put("Os", "linux");
        node.put("Arch", HostFacts.architecture());
        node.put("KernelVersion", kernel);
        node.put("BuildTime", facts.build().time());
        JsonBodies.respondJson(call, 200, node);
    }

    /// Appends a program, such as containerd, to the `Components` of `docker version`.
    private static void addComponent(ArrayNode components, String name, String version, Map<String, String> details) {
        ObjectNode node = components.addObject();
        node.put("Name", name);
        node.put("Version", version);
        ObjectNode inner = node.putObject("Details");
        details.forEach(inner::put);
    }
}
