package io.panal.client.migration;

import io.panal.client.json.JsonObject;
import io.panal.core.model.Label;
import io.panal.core.volume.SystemPaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// What one of Docker's services becomes in Panal.
///
/// @param spec Panal's; its references have empty ids until the secrets and configs are copied
record ServicePlan(DockerService service, TaskLocations locations, JsonObject spec) {
    static final String PANAL_SOCKET = "/run/panal/docker.sock";

    /// Leaves out jobs, and the services that have moved.
    static List<ServicePlan> of(List<DockerService> services, MigrationSnapshot survey, Findings findings) throws IOException {
        List<ServicePlan> plans = new ArrayList<>();
        for (DockerService service : services) {
            if (service.isJob() && service.isRunning()) {
                findings.addObstacle(service.subject(), "this job is running: wait for its end");
            } else if (service.isJob()) {
                findings.note(service.subject(), "this job stays in Docker, because it would run again in Panal");
            } else if (!survey.isMoved(service)) {
                plans.add(new ServicePlan(
                        service,
                        TaskLocations.of(service, survey.docker(), survey.volumes(), findings),
                        service.originalSpec()));
            }
        }
        for (ServicePlan plan : plans) {
            plan.translateSpec(survey, findings);
            plan.redirectMounts(findings);
            plan.constrainPlacement(plans, survey, findings);
        }
        return plans;
    }

    private void translateSpec(MigrationSnapshot survey, Findings findings) {
        List<JsonObject> attachments = Inventory.attachments(spec);
        attachments.forEach(
                attachment -> attachment.put("Target", survey.docker().networkName(attachment)));
        spec.map().remove("Networks");
        spec.make("TaskTemplate")
                .put("Networks", attachments.stream().map(JsonObject::map).toList());
        resolveReferences("Secret", survey.panal().secrets());
        resolveReferences("Config", survey.panal().configs());
        List<String> previous = Placements.constraints(spec);
        Placements.replace(
                spec,
                previous.stream()
                        .map(constraint -> Placements.translateNodeId(constraint, survey.docker(), survey.panal())));
        Placements.constraints(spec).stream()
                .filter(constraint -> !previous.contains(constraint))
                .forEach(constraint -> findings.note(
                        service.subject(),
                        "nodes have other ids in Panal: write %s in the compose file".formatted(constraint)));
        locations.nameVolumesIn(spec);
    }

    private void resolveReferences(String kind, Map<String, JsonObject> objects) {
        for (JsonObject reference : containerSpec().trees(kind + "s")) {
            JsonObject object = objects.getOrDefault(reference.text(kind + "Name"), JsonObject.empty());
            reference.put(kind + "ID", object.text("ID"));
        }
    }

    JsonObject containerSpec() {
        return spec.make("TaskTemplate.ContainerSpec");
    }

    /// The networks, secrets and configs that it refers to, such as `network proxy`.
    Stream<String> dependencies() {
        return Stream.of(
                        Inventory.attachments(spec).stream().map(network -> "network " + network.text("Target")),
                        containerSpec().trees("Secrets").stream().map(secret -> "secret " + secret.text("SecretName")),
                        containerSpec().trees("Configs").stream().map(config -> "config " + config.text("ConfigName")))
                .flatMap(Function.identity());
    }

    private void redirectMounts(Findings findings) {
        for (JsonObject mount : containerSpec().trees("Mounts")) {
            if (mount.has("Source")) {
                mount.put("Source", redirectSource(mount.text("Source"), service.subject(), findings));
            }
        }
    }

    /// Returns the source that a mount has in Panal, and notes the mounts of Docker's own files.
    static String redirectSource(String source, String subject, Findings findings) {
        if (source.matches("(/var)?/run/docker\\.sock")) {
            findings.note(
                    subject,
                    "it gets Panal's socket: while Docker is installed, write %s in the compose file"
                            .formatted(PANAL_SOCKET));
            return PANAL_SOCKET;
        }
        if (source.matches("/var/lib/docker(/.*)?|(/var)?/run/?")) {
            findings.note(subject, "its mount of %s goes on showing Docker's files".formatted(source));
        }
        return source;
    }

    /// A pinned volume brings its task to its node by itself; all other files need a constraint.
    private void constrainPlacement(List<ServicePlan> plans, MigrationSnapshot survey, Findings findings) {
        boolean isBound = false;
        for (JsonObject mount : containerSpec().trees("Mounts")) {
            String source = mount.text("Source");
            if (service.isSingle() && isPerNodeVolume(source, plans)) {
                mount.make("VolumeOptions.Labels").put(Label.VOLUME_PIN.key(), "false");
            }
            isBound |= isHostLocal(mount)
                    || (hasLocalVolume(source) && (!service.isSingle() || isPerNodeVolume(source, plans)))
                    || source.contains(".Node.");
        }
        List<String> previous = Placements.constraints(spec);
        if (isBound && !service.isGlobal()) {
            Placements.confine(spec, locations.nodes(), survey.panal());
        }
        if (!previous.equals(Placements.constraints(spec))) {
            findings.note(
                    service.subject(),
                    "a constraint keeps it on %s, where its files are: add that to the compose file, unless all nodes have them"
                            .formatted(String.join(" and ", locations.nodes())));
        }
    }

    /// Whether the mount is a directory or disk that other nodes may lack.
    static boolean isHostLocal(JsonObject mount) {
        return (mount.text("Type").equals("bind") && !SystemPaths.isSystemPath(mount.text("Source")))
                || mount.text("VolumeOptions.DriverConfig.Options.device").matches("/[^/].*");
    }

    private boolean hasLocalVolume(String volume) {
        return locations.volumes().stream().anyMatch(held -> held.name().equals(volume));
    }

    /// Whether the name means other files on each node, so that Panal must not pin it.
    private static boolean isPerNodeVolume(String volume, List<ServicePlan> plans) {
        long nodes = plans.stream()
                .flatMap(plan -> plan.locations.volumes().stream())
                .filter(held -> held.name().equals(volume))
                .map(TaskLocations.NodeVolume::node)
                .distinct()
                .count();
        return nodes > 1 || plans.stream().anyMatch(plan -> !plan.service.isSingle() && plan.hasLocalVolume(volume));
    }

    /// The other services with one of its volumes. They have shared it in Docker, so they may in Panal.
    List<String> servicesSharingVolumes(MigrationSnapshot survey) {
        List<String> volumes = MigrationSnapshot.volumesOf(service).toList();
        return survey.services().stream()
                .filter(other -> MigrationSnapshot.volumesOf(other).anyMatch(volumes::contains))
                .map(DockerService::name)
                .filter(name -> !name.equals(service.name()))
                .toList();
    }
}
