package io.panal.cli.doctor;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.core.host.FirewallPermission;
import io.panal.core.manager.control.Answers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `panal doctor`: checks this host and, through a manager, its swarm.
public final class DoctorCommand implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal doctor",
            "[OPTIONS]",
            "Find problems of this node and its swarm, and how to solve them",
            "--fix   Let Panal's packets pass this host's firewall from now on, and repair its networks\n"
                    + "--json   Print all checks and problems as JSON\n",
            CommandUsage.Arity.NONE);

    private final InspectedHost host;

    DoctorCommand(InspectedHost host) {
        this.host = host;
    }

    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new DoctorCommand(InspectedHost.own()));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, List<Finding>> checks = new LinkedHashMap<>();
        // Another host's daemon cannot report on this host.
        boolean isHere = session.endpoint().place() instanceof DaemonAddress.Place.Unix;
        if (arguments.isOn("fix")) {
            fix(session, isHere, arguments.isOn("json") ? session.err()::println : session.out()::println);
        }
        String data = "/var/lib/panal";
        try {
            JsonObject info = session.engine().get("/info");
            data = info.text("DockerRootDir");
            if (isHere) {
                look(data, checks);
            }
            daemon(session.engine(), checks);
            swarm(session, info, checks);
        } catch (IOException silent) {
            if (isHere && !checks.containsKey("disk")) {
                look(data, checks);
            }
            checks.put(
                    "daemon",
                    List.of(new Finding(
                            String.valueOf(silent.getMessage()),
                            "systemctl start panal; to find out why it ended: journalctl -u panal")));
        }
        if (arguments.isOn("json")) {
            session.out().println(Json.indented(shown(checks), "    "));
        } else {
            print(session, checks);
        }
        if (!isHere) {
            session.err()
                    .println(
                            "The host's disk, programs and kernel were not checked: run panal doctor on the node itself.");
        }
        return checks.values().stream().allMatch(List::isEmpty) ? 0 : 1;
    }

    /// Permits the daemon to open the firewall, and has it do so at once.
    ///
    /// @param say receives a line for each change
    private void fix(Session session, boolean isHere, Consumer<String> say) throws CommandFailure, IOException {
        if (!isHere) {
            throw CommandFailure.because("--fix changes the host on which it runs: run it on the node itself");
        }
        Path file = host.at(FirewallPermission.FILE);
        if (!Files.exists(file)) {
            try {
                Files.createDirectories(file.resolveSibling(""));
                Files.createFile(file);
            } catch (AccessDeniedException _) {
                throw CommandFailure.because("only root may create %s: run sudo panal doctor --fix".formatted(file));
            }
            say.accept("fixed  created %s: the daemon keeps the firewall open for Panal from now on".formatted(file));
        }
        String repair = RequestPath.of("/panal/network/repair")
                .filters(Map.of("node", List.of("self")))
                .toString();
        for (JsonObject node : session.engine().post(repair, null).trees("Nodes")) {
            for (JsonObject each : node.trees("Differences")) {
                say.accept("fixed  %s (found: %s)".formatted(each.text("What"), each.text("Found")));
            }
        }
    }

    private void look(String data, Map<String, List<Finding>> checks) {
        checks.put("clock", HostChecks.clock(host));
        checks.put("disk", HostChecks.disk(host, data));
        checks.put("programs", HostChecks.programs(host));
        checks.put("kernel", KernelChecks.version(host));
        checks.put("modules", KernelChecks.modules(host));
        checks.put("nftables", KernelChecks.nftables(host));
        checks.put("control groups", KernelChecks.controlGroups(host));
        checks.put("ports", PortChecks.taken(host));
    }

    private static void daemon(EngineClient engine, Map<String, List<Finding>> checks) throws IOException {
        List<Finding> networks = new ArrayList<>();
        JsonObject health = engine.get("/panal/network");
        if (health.isTrue("OpenRouter")) {
            networks.add(new Finding(
                    "the daemon has switched forwarding on, and no firewall keeps this node from routing for strangers",
                    "panal doctor --fix; if it is meant to be a router, set ip-forward-no-drop in daemon.json"));
        }
        for (JsonObject node : health.trees("Nodes")) {
            String name = node.text("Hostname").isEmpty() ? "this node" : "node " + node.text("Hostname");
            for (String problem : node.texts("Problems")) {
                networks.add(
                        new Finding(name + ": " + problem, "remove that cause; `panal network doctor` checks again"));
            }
            if (!node.trees("Differences").isEmpty()) {
                networks.add(new Finding(
                        "%s: %d differences from the wanted state"
                                .formatted(name, node.trees("Differences").size()),
                        "panal network doctor --fix"));
            }
        }
        checks.put("daemon", List.of());
        checks.put("networks", networks);
    }

    private void swarm(Session session, JsonObject info, Map<String, List<Finding>> checks)
            throws CommandFailure, IOException {
        if (info.text("Swarm.LocalNodeState").equals("active")) {
            checks.put("ports", PortChecks.reported(info));
        }
        if (info.has("Swarm.WaitsFor")) {
            checks.put(
                    "membership",
                    List.of(new Finding(
                            info.text("Swarm.WaitsFor"),
                            "the node keeps trying; docs/operations.md has more under \"Membership\"")));
        }
        String error = info.text("Swarm.Error");
        if (!error.isEmpty()) {
            String cure = switch (info.text("Swarm.LocalNodeState")) {
                case "locked" -> "docker swarm unlock";
                case "error" ->
                    "do as described above; docs/operations.md has each step under \"Membership\" and \"Damaged files\"";
                default ->
                    error.equals(Answers.NO_LEADER.why())
                            ? "start the other managers; if most of them are lost for good: docker swarm init --force-new-cluster"
                            : "remove that cause; this manager has no vote until then";
            };
            checks.put("swarm", List.of(new Finding(error, cure)));
            return;
        }
        if (!info.isTrue("Swarm.ControlAvailable")) {
            return;
        }
        EngineClient engine = session.engine();
        List<JsonObject> nodes = engine.list("/nodes");
        checks.put("quorum", SwarmChecks.quorum(nodes));
        checks.put(
                "nodes",
                SwarmChecks.nodes(
                        nodes,
                        info.has("SystemTime")
                                ? OffsetDateTime.parse(info.text("SystemTime")).toInstant()
                                : session.now()));
        checks.put("volumes", VolumeChecks.of(engine.list("/panal/volumes"), nodes, session.now()));
        checks.put(
                "certificates",
                SwarmChecks.certificates(
                        engine.get("/swarm"), measure(engine, "panal_node_certificate_end_seconds"), session.now()));
        SwarmRoutes.Survey survey = SwarmRoutes.survey(engine);
        if (!survey.routes().isEmpty()) {
            checks.put("routes", routes(survey, session.now()));
        }
        Map<String, String> labels = engine.get("/swarm").strings("Spec.Labels");
        if (labels.containsKey("io.panal.backup.schedule")) {
            checks.put("backup of the swarm", SwarmChecks.backup(labels));
        }
        if (session.endpoint().place() instanceof DaemonAddress.Place.Unix) {
            checks.put("connections to other nodes", SwarmChecks.ways(host, nodes, info.text("Swarm.NodeAddr")));
        }
    }

    private static List<Finding> routes(SwarmRoutes.Survey survey, Instant now) {
        List<Finding> findings = new ArrayList<>();
        survey.nodeProblems()
                .forEach(problem ->
                        findings.add(new Finding(problem, "remove that cause; the node tries again by itself")));
        for (JsonObject route : survey.routes()) {
            String name = route.text("Name").isEmpty() ? "no route" : route.text("Name");
            SwarmRoutes.certificateTrouble(route, now)
                    .ifPresent(why -> findings.add(new Finding(
                            "%s (service %s): %s".formatted(name, route.text("Service"), why),
                            "docs/https.md has a cure for each reason"
                                    + (route.text("Name").isEmpty() || route.isTrue("Own")
                                            ? ""
                                            : "; afterwards `panal route renew HOST` skips the wait"))));
            SwarmRoutes.closedPort(route)
                    .ifPresent(why -> findings.add(new Finding(
                            "%s: %s".formatted(name, why),
                            "write the container's own port into the label, and let the program listen on 0.0.0.0")));
        }
        return findings;
    }

    private static double measure(EngineClient engine, String name) throws IOException {
        try (InputStream metrics = engine.stream("/metrics")) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                    .sum();
        }
    }

    private static void print(Session session, Map<String, List<Finding>> checks) {
        checks.forEach((name, findings) -> {
            if (findings.isEmpty()) {
                session.out().println("ok     " + name);
            }
            for (Finding finding : findings) {
                session.out().println("WRONG  %s: %s".formatted(name, finding.what()));
                session.out().println("       > " + finding.cure());
            }
        });
    }

    private static List<Map<String, @Nullable Object>> shown(Map<String, List<Finding>> checks) {
        List<Map<String, @Nullable Object>> shown = new ArrayList<>();
        checks.forEach((name, findings) -> {
            List<Map<String, @Nullable Object>> found = new ArrayList<>();
            for (Finding finding : findings) {
                Map<String, @Nullable Object> one = new LinkedHashMap<>();
                one.put("What", finding.what());
                one.put("Cure", finding.cure());
                found.add(one);
            }
            Map<String, @Nullable Object> check = new LinkedHashMap<>();
            check.put("Check", name);
            check.put("OK", findings.isEmpty());
            check.put("Found", found);
            shown.add(check);
        });
        return shown;
    }
}
