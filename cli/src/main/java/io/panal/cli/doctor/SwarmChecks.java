package io.panal.cli.doctor;

import io.panal.client.json.JsonObject;
import io.panal.kernel.crypto.Pem;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Checks a swarm, with information from one of its managers.
final class SwarmChecks {
    private static final Duration LEAST_LIFE = Duration.ofDays(30);
    private static final int IMAGES = 7946;
    /// The size of the IP and ICMP headers.
    private static final int HEADERS_BYTES = 28;

    private SwarmChecks() {}

    /// @param nodes the answer to `GET /nodes`
    static List<Finding> quorum(List<JsonObject> nodes) {
        List<JsonObject> managers =
                nodes.stream().filter(node -> node.has("ManagerStatus")).toList();
        long reachable = managers.stream()
                .filter(node -> node.text("ManagerStatus.Reachability").equals("reachable"))
                .count();
        int needed = managers.size() / 2 + 1;
        if (managers.size() == 2) {
            return List.of(new Finding(
                    "with two managers, the swarm cannot be changed if one of them is down",
                    "add a third one: docker node promote NODE; or remove one: docker node demote NODE"));
        }
        return reachable < managers.size()
                ? List.of(
                        new Finding(
                                "only %d of %d managers answer%s"
                                        .formatted(
                                                reachable,
                                                managers.size(),
                                                reachable > needed
                                                        ? ""
                                                        : ": if one more fails, the swarm cannot be changed"),
                                "start or repair the others, or replace them: docker node demote NODE and docker node promote OTHER"))
                : List.of();
    }

    /// @param labels the swarm's
    static List<Finding> backup(Map<String, String> labels) {
        String error = labels.getOrDefault("io.panal.backup.error", "");
        return error.isEmpty()
                ? List.of()
                : List.of(new Finding(
                        "at %s: %s".formatted(labels.get("io.panal.backup.last"), error),
                        "remove the cause, then run: panal swarm backup"));
    }

    /// @param now the manager's time
    static List<Finding> nodes(List<JsonObject> nodes, Instant now) {
        return nodes.stream()
                .flatMap(node -> node.text("Status.State").equals("ready")
                        ? ofReady(node).stream()
                        : Stream.of(ofAbsent(node, now)))
                .toList();
    }

    private static Optional<Finding> ofReady(JsonObject node) {
        String waitsFor = node.text("Membership.WaitsFor");
        String cure = "run panal doctor on " + name(node);
        if (node.text("ManagerStatus.Reachability").equals("unreachable")) {
            String why = waitsFor.isEmpty()
                    ? "it does not answer the leader at " + node.text("ManagerStatus.Addr")
                    : waitsFor;
            return Optional.of(new Finding("manager %s runs, but does not vote: %s".formatted(name(node), why), cure));
        }
        return Optional.of(new Finding("node %s: %s".formatted(name(node), waitsFor), cure))
                .filter(_ -> !waitsFor.isEmpty());
    }

    /// A manager signs itself a new certificate.
    private static Finding ofAbsent(JsonObject node, Instant now) {
        String end = node.text("Membership.CertificateEnd");
        String state = "node %s is %s".formatted(name(node), node.text("Status.State"));
        if (!end.isEmpty() && Instant.parse(end).isBefore(now) && !node.has("ManagerStatus")) {
            return new Finding(
                    "%s: its certificate expired at %s".formatted(state, end),
                    "on that node, run the docker swarm join that `docker swarm join-token %s` prints; it keeps its id, labels and volumes"
                            .formatted(node.text("Spec.Role")));
        }
        String demotion = node.has("ManagerStatus") || node.text("Spec.Role").equals("manager")
                ? "docker node demote %s && ".formatted(node.text("ID"))
                : "";
        return new Finding(
                node.text("Status.Message").isEmpty() ? state : state + ": " + node.text("Status.Message"),
                "start it; if it is lost for good: %sdocker node rm --force %s".formatted(demotion, node.text("ID")));
    }

    private static String name(JsonObject node) {
        return node.text("Description.Hostname").isEmpty() ? node.text("ID") : node.text("Description.Hostname");
    }

    /// @param swarm the answer to `GET /swarm`
    /// @param ownEnd when this node's certificate expires, in seconds since 1970; 0 if unknown
    static List<Finding> certificates(JsonObject swarm, double ownEnd, Instant now) {
        List<Finding> findings = new ArrayList<>();
        Instant soon = now.plus(LEAST_LIFE);
        Instant root = end(swarm.text("TLSInfo.TrustRoot"));
        if (root.isBefore(soon)) {
            findings.add(new Finding("the swarm's root certificate expires at " + root, "docker swarm ca --rotate"));
        }
        // It is renewed after at most four fifths of its validity.
        if (ownEnd > 0 && Instant.ofEpochSecond((long) ownEnd).isBefore(now.plus(Duration.ofMinutes(10)))) {
            findings.add(new Finding(
                    "this node's certificate expires at %s and was not renewed"
                            .formatted(Instant.ofEpochSecond((long) ownEnd)),
                    "check the clocks of this node and the managers, then the daemon's log: journalctl -u panal"));
        }
        return findings;
    }

    private static Instant end(String pem) {
        try {
            return Pem.certificates(pem).stream()
                    .findFirst()
                    .map(root -> root.getNotAfter().toInstant())
                    .orElse(Instant.MAX);
        } catch (IOException _) {
            return Instant.MAX;
        }
    }

    /// Checks whether other nodes accept connections from this host, and whether full-size packets reach them.
    ///
    /// @param own this node's address
    static List<Finding> ways(InspectedHost host, List<JsonObject> nodes, String own) {
        List<Finding> findings = new ArrayList<>();
        Set<String> asked = new TreeSet<>();
        for (JsonObject node : nodes) {
            String address = node.text("Status.Addr");
            if (node.text("Status.State").equals("ready") && !address.equals(own) && asked.add(address)) {
                way(host, node, address, findings);
            }
        }
        return findings;
    }

    private static void way(InspectedHost host, JsonObject node, String address, List<Finding> findings) {
        for (int port : ports(node)) {
            if (!host.reach().reaches(address, port)) {
                findings.add(
                        new Finding(
                                "port %d/tcp of node %s (%s) accepts no connections from here"
                                        .formatted(port, name(node), address),
                                "open it in the firewalls between them: by default 2377/tcp of managers, 7946/tcp and 4789/udp of all nodes"));
            }
        }
        int whole = mtu(host, address) - HEADERS_BYTES;
        boolean answers = host.run("ping", "-c", "1", "-W", "1", address).isGood();
        if (answers
                && whole > 0
                && !host.run("ping", "-c", "1", "-W", "1", "-M", "do", "-s", "" + whole, address)
                        .isGood()) {
            findings.add(
                    new Finding(
                            "packets of %d bytes do not reach node %s (%s): large requests between tasks hang"
                                    .formatted(whole + HEADERS_BYTES, name(node), address),
                            "create networks with the path's MTU: docker network create -d overlay --opt com.docker.network.driver.mtu=BYTES"));
        }
    }

    /// The TCP ports on which a node listens.
    private static List<Integer> ports(JsonObject node) {
        int transfer = node.has("Description.TransferPort") ? (int) node.number("Description.TransferPort") : IMAGES;
        String manager = node.text("ManagerStatus.Addr");
        return manager.matches(".*:[0-9]{1,5}")
                ? List.of(Integer.parseInt(manager.substring(manager.lastIndexOf(':') + 1)), transfer)
                : List.of(transfer);
    }

    /// The MTU of the interface that leads there; 0 if unknown.
    private static int mtu(InspectedHost host, String address) {
        String route = host.run("ip", "route", "get", address).out();
        String device = route.replaceFirst("(?s).* dev (\\S+).*", "$1");
        return host.lines("/sys/class/net/" + device + "/mtu").stream()
                .filter(line -> line.matches("[0-9]{1,6}"))
                .findFirst()
                .map(Integer::parseInt)
                .orElse(0);
    }
}
