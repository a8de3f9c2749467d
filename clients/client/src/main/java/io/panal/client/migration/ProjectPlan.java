package io.panal.client.migration;

import io.panal.api.address.Subnet;
import io.panal.api.request.Operation;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerView;
import io.panal.client.view.ImageView;
import io.panal.client.view.NetworkView;
import io.panal.client.view.VolumeView;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.ListedVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Plans the move of compose projects to Panal, and copies the images, networks and volume definitions, which
/// needs no downtime.
final class ProjectPlan {
    /// Finds hard-coded IPv4 addresses in a container's settings, which break when the subnet changes.
    private static final Pattern IPV4_ADDRESS = Pattern.compile("\\b\\d{1,3}(\\.\\d{1,3}){3}\\b");
    /// The label in which compose records a container's image ID. Compose recreates the container if the ID
    /// differs.
    private static final String IMAGE_LABEL = "com.docker.compose.image";

    /// The API clients for Docker and Panal on this server.
    private final MigrationSwarms swarms;
    /// The snapshot of this server's containers and volumes in Docker and Panal.
    private final ProjectSurvey survey;
    /// Collects the migration's blocking errors and notes.
    private final Findings findings;
    /// The projects' Docker containers, in the state from before the migration.
    private final List<PlainContainer> originals;
    /// The plans for recreating the containers in Panal, dependencies first.
    private final List<ContainerPlan> containers = new ArrayList<>();
    /// The names of the bridge networks that get another subnet in Panal.
    private final Set<String> renumberedNetworks = new TreeSet<>();
    /// The deferred requests that create bridge networks and device-backed volumes in Panal.
    private final List<ObjectCopier.Step> networksAndVolumes = new ArrayList<>();

    /// The images to copy to Panal: maps each image's name in Panal to the image's id in Docker.
    private final Map<String, String> missingImages = new TreeMap<>();

    /// The findings about connections and settings that the migration would break, which the user can accept with
    /// `--force`.
    private final Findings losses;

    /// Plans the migration of the projects' networks, volumes, images and containers, without changing either
    /// engine.
    ///
    /// @param findings the collector of obstacles and notes
    ProjectPlan(MigrationSwarms swarms, ProjectSurvey survey, Set<String> projects, Findings findings)
            throws IOException {
        this.swarms = swarms;
        this.survey = survey;
        this.findings = findings;
        this.originals = survey.docker().originals(projects);
        this.losses = survey.findLosses(swarms.docker(), projects);
        survey.requireNoService(swarms.panal(), projects, findings);
        for (String network : originals.stream()
                .flatMap(container -> container.networks().stream())
                .distinct()
                .toList()) {
            planNetwork(network);
        }
        for (String volume : survey.docker().volumes(projects)) {
            planVolume(volume);
        }
        for (List<PlainContainer> group : ProjectContainerRunner.orderByDependencies(originals)) {
            for (PlainContainer original : group) {
                ContainerPlan plan = ContainerPlan.of(original, originals, renumberedNetworks, findings);
                planImage(plan);
                checkContainer(original);
                noteWritableLayerChanges(original);
                containers.add(plan);
            }
        }
    }

    /// Returns the container plans in start order, dependencies first.
    List<ContainerPlan> containers() {
        return List.copyOf(containers);
    }

    /// Returns the findings about connections and settings that the migration would break, which the user can
    /// accept with `--force`.
    Findings losses() {
        return losses;
    }

    /// Returns the names, in Panal, of the images that must be copied from Docker.
    Set<String> missingImages() {
        return missingImages.keySet();
    }

    /// Plans Panal's copy of a Docker bridge network. A network with another driver must already exist in Panal.
    ///
    /// The copy gets another subnet, because Docker's bridge and kernel route remain for a move back.
    private void planNetwork(String name) throws IOException {
        String subject = "network " + name;
        NetworkView network = new NetworkView(
                Inventory.find(swarms.docker(), Operation.NETWORK_INSPECT, name).orElse(JsonObject.empty()));
        boolean isInPanal =
                Inventory.find(swarms.panal(), Operation.NETWORK_INSPECT, name).isPresent();
        if (!network.driver().equals("bridge")) {
            if (!isInPanal) {
                findings.addObstacle(
                        subject, "only bridges move with a project: create a network of this name in Panal");
            }
            return;
        }
        renumberedNetworks.add(name);
        String subnets = network.subnets().stream().map(range -> range.subnet()).collect(Collectors.joining(" and "));
        findings.note(
                subject, "its names stay, but its addresses are no longer in %s: check allow-lists".formatted(subnets));
        originals.forEach(container -> checkAddresses(container, network));
        if (!isInPanal) {
            NetworkView body = network.copy();
            body.map()
                    .keySet()
                    .retainAll(Set.of("Name", "Driver", "Labels", "Options", "Internal", "Attachable", "EnableIPv6"));
            if (body.optionsObject().map().remove("com.docker.network.bridge.name") != null) {
                findings.note(subject, "its bridge gets another interface name: check firewall rules");
            }
            networksAndVolumes.add(new ObjectCopier.Step(
                    subject, "", () -> swarms.panal().post(Operation.NETWORK_CREATE, body.map())));
        }
    }

    /// Reports each IP address of the network that is hard-coded in the container's settings. Such an address
    /// breaks, because the network gets another subnet in Panal.
    private void checkAddresses(PlainContainer container, NetworkView network) {
        String name = network.name();
        JsonObject fixed = container.endpoint(name).tree("IPAMConfig");
        List<String> addresses = new ArrayList<>(List.of(fixed.text("IPv4Address"), fixed.text("IPv6Address")));
        addresses.removeIf(String::isEmpty);
        List<Subnet> subnets = ObjectCopier.subnets(network);
        for (String path : List.of("Config.Env", "Config.Cmd", "HostConfig.ExtraHosts", "HostConfig.Dns")) {
            IPV4_ADDRESS
                    .matcher(String.join(" ", container.json().texts(path)))
                    .results()
                    .map(MatchResult::group)
                    .filter(text -> Subnet.parseAddress(text).stream()
                            .anyMatch(address -> subnets.stream().anyMatch(subnet -> subnet.contains(address))))
                    .forEach(addresses::add);
        }
        addresses.forEach(address -> losses.addObstacle(
                container.subject(),
                "its settings name %s, but network %s gets another subnet: use names instead"
                        .formatted(address, name)));
    }

    /// Reports the obstacles to handing a Docker volume over to Panal. For a volume on a device or network share,
    /// plans an equivalent volume instead.
    private void planVolume(String name) throws IOException {
        String subject = "volume " + name;
        Optional<ListedVolume> found = survey.volumes().stream()
                .filter(volume -> volume.name().equals(name))
                .findFirst();
        if (found.isEmpty()) {
            findings.addObstacle(
                    subject,
                    "Panal does not find it in Docker: set PANAL_DOCKER_HOST and PANAL_DOCKER_ROOT in /etc/default/panal, and restart Panal");
        } else if (found.get().state() == DockerVolumes.State.ELSEWHERE) {
            planDeviceVolume(subject, new VolumeView(swarms.docker().get(Operation.VOLUME_INSPECT_LOCAL, name)));
        } else if (!found.get().obstacle().isEmpty()) {
            findings.addObstacle(subject, found.get().obstacle());
        } else {
            found.get().users().stream()
                    .filter(user -> user.isRunning()
                            && originals.stream().noneMatch(container -> container.hasIdOrName(user.container())))
                    .forEach(user -> findings.addObstacle(
                            subject, "container %s uses it too: stop that first".formatted(user.container())));
        }
    }

    /// Plans a Panal volume with the same options as a Docker volume on a device or network share, which has no
    /// local files to hand over. Reports volume plugins and conflicting options as obstacles.
    private void planDeviceVolume(String subject, VolumeView volume) throws IOException {
        Optional<JsonObject> panalVolume =
                Inventory.find(swarms.panal(), Operation.VOLUME_INSPECT_LOCAL, volume.name());
        if (!volume.driver().equals("local")) {
            findings.addObstacle(
                    subject,
                    "Panal has no volume plugin %s: change the project in Docker first".formatted(volume.driver()));
        } else if (panalVolume.isEmpty()) {
            Object body = Map.of("Name", volume.name(), "Labels", volume.labels(), "DriverOpts", volume.options());
            networksAndVolumes.add(
                    new ObjectCopier.Step(subject, "", () -> swarms.panal().post(Operation.VOLUME_CREATE, body)));
        } else if (!panalVolume.get().strings("Options").equals(volume.options())) {
            findings.addObstacle(subject, "Panal has one of this name with other options: remove that one");
        }
    }

    /// Plans a copy of the exact image that the container runs, even if the tag now points to another image.
    private void planImage(ContainerPlan plan) throws IOException {
        String subject = plan.original().subject();
        String reference = plan.request().text("Image");
        Optional<ImageView> image =
                ImageCopies.find(swarms.docker(), plan.original().json().imageId());
        if (image.isEmpty()) {
            findings.addObstacle(subject, "Docker no longer has its image: run `docker compose up -d` first");
            return;
        }
        String name = new ImageCopies(swarms).chooseName(reference, image.get());
        if (!name.equals(reference)) {
            findings.note(
                    subject,
                    "its image is called %s in Panal, because %s would not mean the same image"
                            .formatted(name, reference));
        }
        plan.request().put("Image", name);
        if (ImageCopies.find(swarms.panal(), name).isEmpty()) {
            missingImages.put(name, image.get().id());
        }
    }

    /// Reports the obstacles to migrating a container: a paused state, `--rm`, a bind mount into a volume's
    /// directory, or a conflicting container in Panal.
    private void checkContainer(PlainContainer original) {
        if (original.json().state().isPaused()) {
            findings.addObstacle(original.subject(), "it is paused: unpause or stop it");
        }
        for (ContainerView.MountPoint mount : original.mounts()) {
            String source = mount.source();
            if (mount.type().equals("bind") && source.matches(".*/volumes/[^/]+/_data(/.*)?")) {
                losses.addObstacle(
                        original.subject(),
                        "its bind mount of %s does not follow a volume that moves: mount the volume by its name"
                                .formatted(source));
            }
        }
        if (original.json().hostConfig().isAutoRemoved()) {
            findings.addObstacle(original.subject(), "Docker would delete it when it stops: create it without --rm");
        }
        for (PlainContainer panalContainer : survey.panal()) {
            boolean isOfProject = panalContainer.project().equals(original.project());
            boolean isLeftover = !panalContainer.isRunning()
                    && !panalContainer.label(ContainerPlan.ORIGIN_LABEL).isEmpty();
            if (isOfProject && survey.docker().hasLeftDocker(original.project())) {
                continue;
            }
            if (isOfProject && isLeftover) {
                findings.note(
                        panalContainer.subject(), "the move removes the stopped copy that the way back left in Panal");
            } else if (isOfProject || panalContainer.hasIdOrName(original.name())) {
                findings.addObstacle(panalContainer.subject(), "Panal has it already: remove it there");
            }
        }
    }

    /// Adds notes on how the migration treats the files that the container has written or deleted outside volumes.
    private void noteWritableLayerChanges(PlainContainer original) throws IOException {
        WritableLayers.Changes changes = WritableLayers.readChanges(swarms.docker(), original);
        if (!changes.nonTemporaryPaths().isEmpty()) {
            findings.note(
                    original.subject(),
                    "its files outside volumes are copied while it is stopped, but not on the way back: "
                            + WritableLayers.summarize(changes.nonTemporaryPaths()));
        }
        // The list of changes replaces the bytes that are not UTF-8.
        List<String> unnamed = changes.deleted().stream()
                .filter(path -> path.contains("\uFFFD"))
                .toList();
        if (!unnamed.isEmpty()) {
            findings.addObstacle(
                    original.subject(),
                    "it has deleted files of its image whose names are not UTF-8, and these would return: %s. Remove them from the image, and recreate the container"
                            .formatted(WritableLayers.summarize(unnamed)));
        }
    }

    /// Copies the missing images to Panal, and validates each container's settings by creating a staging
    /// container, which never starts. Reports rejected settings as obstacles.
    void prepareContainers() throws IOException {
        for (Map.Entry<String, String> image : missingImages.entrySet()) {
            swarms.printLine("Copying " + ImageCopies.subject(image.getKey()));
            new ImageCopies(swarms).copyAs(image.getValue(), image.getKey());
        }
        for (ContainerPlan plan : containers) {
            Optional<ImageView> image =
                    ImageCopies.find(swarms.panal(), plan.request().text("Image"));
            if (image.isEmpty()) {
                continue;
            }
            // Compose replaces a container whose label differs from the id of its image.
            plan.request().make("Labels").put(IMAGE_LABEL, image.get().id());
            try {
                if (!survey.docker().hasLeftDocker(plan.original().project())) {
                    var layers = new WritableLayers(swarms);
                    layers.createStaging(plan);
                    layers.requireDeletions(plan);
                }
            } catch (RefusedException refused) {
                findings.addObstacle(plan.original().subject(), refused.reason());
            }
        }
    }

    /// Creates the planned networks and device volumes in Panal, and reports each rejected request as an obstacle.
    void createNetworksAndVolumes() throws IOException {
        for (ObjectCopier.Step step : networksAndVolumes) {
            try {
                step.action().run();
            } catch (RefusedException refused) {
                findings.addObstacle(step.subject(), refused.reason());
            }
        }
    }
}
