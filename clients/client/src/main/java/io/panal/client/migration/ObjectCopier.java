package io.panal.client.migration;

import io.panal.api.address.Subnet;
import io.panal.api.request.Operation;
import io.panal.client.deploy.SecretContents;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plans and copies the node labels, networks, configs, secrets and images of Docker's swarm to Panal. Never
/// overwrites an object in Panal.
final class ObjectCopier {
    /// The overlay driver option with the allocated VXLAN IDs, which is neither copied nor compared.
    private static final String VXLAN_IDS_OPTION = "com.docker.network.driver.overlay.vxlanid_list";
    /// The error for an object that already exists in Panal with other settings. The placeholder names the
    /// difference.
    private static final String CONFLICT_MESSAGE = "Panal has one of this name that differs in its %s: remove that one";

    /// The API clients for Docker and Panal on this server.
    private final MigrationSwarms swarms;
    /// The snapshot of the objects that Panal's swarm already has.
    private final Inventory panal;
    /// Collects the migration's blocking errors and notes.
    private final Findings findings;
    /// The planned copies from Docker to Panal, in execution order.
    private final List<Step> steps = new ArrayList<>();
    /// Docker's secrets whose contents will be read, for copying or for comparison with Panal's secrets.
    private final List<SecretView> readableSecrets = new ArrayList<>();
    /// The Base64 contents of Docker's secrets, by name; filled by [#run].
    private final Map<String, String> secretContents = new TreeMap<>();

    /// The planned copy of one object.
    ///
    /// @param subject the object's kind and name, such as `network proxy`
    record Step(String subject, String detail, Action action) {}

    /// The deferred request that copies one object to Panal.
    interface Action {
        /// Creates or updates the object in Panal.
        void run() throws IOException;
    }

    private ObjectCopier(MigrationSwarms swarms, MigrationSnapshot survey, Findings findings) {
        this.swarms = swarms;
        this.panal = survey.panal();
        this.findings = findings;
    }

    /// Plans the copies of node settings, networks, configs and secrets, without changing either swarm.
    ///
    /// @param isNeeded the filter for networks, configs and secrets, by subject such as `network proxy`
    static ObjectCopier plan(
            MigrationSwarms swarms, MigrationSnapshot survey, Predicate<String> isNeeded, Findings findings)
            throws IOException {
        var copies = new ObjectCopier(swarms, survey, findings);
        Inventory docker = survey.docker();
        docker.nodes().stream()
                .filter(Inventory::isReady)
                .sorted(Comparator.comparing(Inventory::hostnameOf))
                .forEach(node -> survey.panal()
                        .readyNode(Inventory.hostnameOf(node))
                        .ifPresent(twin -> copies.planNode(node.spec(), twin)));
        selectBySubject("network ", docker.networks(), isNeeded).forEach(copies::planNetwork);
        selectBySubject("config ", docker.configs(), isNeeded).forEach(copies::planConfig);
        boolean canRead = SecretReader.canRun(swarms.docker());
        selectBySubject("secret ", docker.secrets(), isNeeded)
                .forEach((subject, secret) -> copies.planSecret(subject, secret, canRead));
        return copies;
    }

    /// Returns the objects that pass the filter, keyed by the prefix `kind` plus the name, such as
    /// `network proxy`.
    private static <T> Map<String, T> selectBySubject(String kind, Map<String, T> all, Predicate<String> isNeeded) {
        Map<String, T> needed = new TreeMap<>();
        all.forEach((name, object) -> needed.put(kind + name, object));
        needed.keySet().removeIf(isNeeded.negate());
        return needed;
    }

    /// Returns the planned copies from Docker to Panal, in execution order.
    List<Step> steps() {
        return List.copyOf(steps);
    }

    /// Plans copying a Docker node's labels and availability to the Panal node on the same server, and notes
    /// remaining differences.
    private void planNode(JsonObject desired, NodeView panalNode) {
        String subject = "node " + Inventory.hostnameOf(panalNode);
        JsonObject spec = panalNode.spec().copy();
        List<String> changes = new ArrayList<>();
        desired.strings("Labels").forEach((key, text) -> {
            Object present = spec.make("Labels").map().putIfAbsent(key, text);
            if (present == null) {
                changes.add(key + "=" + text);
            } else if (!present.equals(text)) {
                findings.note(
                        subject, "its label %s is %s in Docker, and stays %s in Panal".formatted(key, text, present));
            }
        });
        // A drain would stop what runs in Panal already.
        if (panal.services().isEmpty()
                && spec.text("Availability").equals("active")
                && !desired.text("Availability").equals("active")) {
            spec.put("Availability", desired.text("Availability"));
            changes.add(desired.text("Availability"));
        }
        for (String member : List.of("Availability", "Role")) {
            if (!spec.text(member).equals(desired.text(member))) {
                findings.note(
                        subject,
                        "its %1$s is %2$s in Docker, and %3$s in Panal: `panal node update --%1$s` changes it"
                                .formatted(member.toLowerCase(Locale.ROOT), desired.text(member), spec.text(member)));
            }
        }
        if (!changes.isEmpty()) {
            RequestPath path =
                    RequestPath.of(Operation.NODE_UPDATE, panalNode.id()).with("version", panalNode.version());
            steps.add(new Step(
                    subject, String.join(", ", changes), () -> swarms.panal().post(path, spec.map())));
        }
    }

    /// Plans the copy of a Docker overlay network, or compares the network with Panal's network of the same name.
    private void planNetwork(String subject, NetworkView network) {
        NetworkView panalNetwork = panal.networks().get(network.name());
        if (network.isIngress()) {
            if (!comparableSettings(network).strings("Options").isEmpty()) {
                findings.note(subject, "Panal keeps its own ingress network, without this one's options");
            }
        } else if (panalNetwork != null) {
            compareNetworks(subject, network, panalNetwork);
        } else if (!network.driver().equals("overlay")) {
            findings.addObstacle(subject, "only overlays are copied: create a network of this name in Panal");
        } else {
            planNetworkCreation(subject, network);
        }
    }

    /// Blocks the migration if an overlay has other settings in Panal than in Docker. Different subnets cause only
    /// a note.
    private void compareNetworks(String subject, NetworkView network, NetworkView panalNetwork) {
        JsonObject desired = comparableSettings(network);
        desired.map()
                .entrySet()
                .removeAll(comparableSettings(panalNetwork).map().entrySet());
        if (!desired.map().isEmpty() && network.driver().equals("overlay")) {
            findings.addObstacle(
                    subject,
                    CONFLICT_MESSAGE.formatted(String.join(", ", desired.map().keySet())));
        } else if (!subnets(panalNetwork).containsAll(subnets(network))) {
            findings.note(
                    subject, "it has %s in Docker, and %s in Panal".formatted(subnets(network), subnets(panalNetwork)));
        }
    }

    /// Plans creating a Docker overlay in Panal with the same subnets. An overlapping subnet blocks the migration
    /// instead.
    private void planNetworkCreation(String subject, NetworkView network) {
        for (NetworkView other : panal.networks().values()) {
            if (subnets(other).stream()
                    .anyMatch(taken -> subnets(network).stream().anyMatch(taken::overlaps))) {
                findings.addObstacle(
                        subject,
                        "its subnet overlaps that of Panal's network %s: remove that one, or create this one in Panal with another subnet"
                                .formatted(other.name()));
                return;
            }
        }
        JsonObject body = comparableSettings(network);
        List.of("Name", "Labels", "IPAM").forEach(member -> body.put(member, network.at(member)));
        String detail = subnets(network).stream().map(Subnet::toString).collect(Collectors.joining(", "));
        steps.add(new Step(subject, detail, () -> swarms.panal().post(Operation.NETWORK_CREATE, body.map())));
    }

    /// Returns the settings that a network must have in both swarms. VXLAN IDs are excluded, because each swarm
    /// allocates the IDs independently.
    private static JsonObject comparableSettings(NetworkView network) {
        Map<String, String> options = network.options();
        options.remove(VXLAN_IDS_OPTION);
        JsonObject traits = JsonObject.empty().put("Driver", network.driver()).put("Options", options);
        List.of("Internal", "Attachable", "EnableIPv6").forEach(member -> traits.put(member, network.isTrue(member)));
        return traits;
    }

    /// Returns the IPv4 subnets in a network's IPAM configuration.
    static List<Subnet> subnets(NetworkView network) {
        return network.subnets().stream()
                .flatMap(range -> Subnet.parse(range.subnet()).stream())
                .toList();
    }

    /// Plans the copy of a Docker config that Panal lacks. An existing config with other content blocks the
    /// migration.
    private void planConfig(String subject, SecretView config) {
        SecretView panalConfig = panal.configs().get(config.spec().name());
        if (panalConfig == null) {
            steps.add(new Step(subject, "", () -> swarms.panal().post(Operation.CONFIG_CREATE, config.at("Spec"))));
        } else if (Stream.of("Spec.Data", "Spec.Templating.Name")
                .anyMatch(path -> !panalConfig.text(path).equals(config.text(path)))) {
            findings.addObstacle(subject, CONFLICT_MESSAGE.formatted("content"));
        }
    }

    /// Plans reading a Docker secret, and copying the secret if missing in Panal.
    ///
    /// @param canRead whether this manager can run the task that reads secrets
    private void planSecret(String subject, SecretView secret, boolean canRead) {
        String name = secret.name();
        boolean isThere = panal.secrets().containsKey(name);
        Optional<String> obstacle = obstacleToReading(secret, canRead);
        if (obstacle.isEmpty()) {
            readableSecrets.add(secret);
        } else if (isThere) {
            findings.note(subject, "Panal's is taken as it is, because Docker's cannot be read");
        } else {
            findings.addObstacle(subject, obstacle.get());
        }
        if (obstacle.isEmpty() && !isThere) {
            steps.add(new Step(subject, "", () -> {
                JsonObject body = secret.spec().copy().put("Data", secretContents.get(name));
                swarms.panal().post(Operation.SECRET_CREATE, body.map());
            }));
        }
    }

    /// Returns why a Docker secret's content cannot be read, with a remedy; empty if readable.
    private static Optional<String> obstacleToReading(SecretView secret, boolean canRead) {
        String name = secret.name();
        if (!secret.spec().templatingName().isEmpty()) {
            return Optional.of(
                    "Docker does not give its template: run `panal secret create --template-driver golang %s FILE`"
                            .formatted(name));
        }
        if (!secret.spec().driverName().isEmpty()) {
            return Optional.of("a plugin has its content: run `panal secret create %s FILE`".formatted(name));
        }
        return canRead
                ? Optional.empty()
                : Optional.of(
                        "only a task on this manager can read it: run `docker node update --availability active` for this node until it is copied");
    }

    /// Plans a registry pull or a copy from Docker for each service image that Panal lacks.
    void planImages(List<DockerService> services) throws IOException {
        var images = new ImageCopies(swarms);
        for (String image :
                services.stream().map(DockerService::image).distinct().toList()) {
            String subject = ImageCopies.subject(image);
            switch (images.chooseSource(image, findings)) {
                case REGISTRY -> steps.add(new Step(subject, "from its registry", () -> images.pull(image)));
                case DOCKER -> steps.add(new Step(subject, "from Docker", () -> images.copy(image)));
                case PANAL, NONE -> {}
            }
        }
    }

    /// Runs the planned copies from Docker to Panal, and compares the secrets that both swarms have. A failure is
    /// recorded as a blocking error, and the other steps continue.
    void run() throws CommandFailure, IOException {
        secretContents.putAll(SecretReader.read(swarms, readableSecrets));
        for (Map.Entry<String, String> content : secretContents.entrySet()) {
            SecretView twin = panal.secrets().get(content.getKey());
            if (twin != null && !SecretContents.isEqual(swarms.panal(), twin, content.getValue())) {
                findings.addObstacle("secret " + content.getKey(), CONFLICT_MESSAGE.formatted("content"));
            }
        }
        for (Step step : steps) {
            swarms.printLine("Copying " + step.subject());
            try {
                step.action().run();
            } catch (IOException failed) {
                findings.addObstacle(step.subject(), "could not copy it: " + failed.getMessage());
            }
        }
    }
}
