package io.panal.client.migration;

import io.panal.api.model.Label;
import io.panal.api.volume.SystemPaths;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The migration plan for one Docker service: where the tasks and volumes are, and the spec to create in Panal.
///
/// @param spec the service spec for Panal; references to secrets and configs have empty ids until the secrets and
///     configs are copied
record ServicePlan(DockerService service, TaskLocations locations, ServiceSpecView spec) {
    /// The path of Panal's API socket, which replaces `docker.sock` in bind mounts.
    static final String PANAL_SOCKET = "/run/panal/docker.sock";

    /// Plans the migration of Docker's services, and records notes and obstacles in `findings`. Skips jobs and
    /// already migrated services.
    static List<ServicePlan> of(List<DockerService> services, MigrationSnapshot survey, Findings findings)
            throws IOException {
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

    /// Rewrites the spec's references to networks, secrets, configs, nodes and anonymous volumes to be valid in
    /// Panal.
    private void translateSpec(MigrationSnapshot survey, Findings findings) {
        List<TaskSpecView.Attachment> attachments = Inventory.attachments(spec);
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

    /// Sets Panal's ids in the spec's references to secrets or configs.
    ///
    /// @param kind the key prefix, `Secret` or `Config`
    /// @param objects Panal's objects of that kind, by name
    private void resolveReferences(String kind, Map<String, SecretView> objects) {
        for (JsonObject reference : containerSpec().trees(kind + "s")) {
            SecretView object = objects.getOrDefault(reference.text(kind + "Name"), new SecretView(JsonObject.empty()));
            reference.put(kind + "ID", object.id());
        }
    }

    /// Returns the mutable `ContainerSpec` of the service to create in Panal.
    ContainerSpecView containerSpec() {
        return new ContainerSpecView(spec.make("TaskTemplate.ContainerSpec"));
    }

    /// Returns the networks, secrets and configs that the spec refers to, each as kind and name, such as
    /// `network proxy`.
    Stream<String> dependencies() {
        return Stream.of(
                        Inventory.attachments(spec).stream().map(network -> "network " + network.target()),
                        containerSpec().secrets().stream().map(secret -> "secret " + secret.secretName()),
                        containerSpec().configs().stream().map(config -> "config " + config.configName()))
                .flatMap(Function.identity());
    }

    /// Replaces bind mounts of Docker's socket with Panal's socket, and adds a note for each mount of Docker's own
    /// directories.
    private void redirectMounts(Findings findings) {
        for (MountView mount : containerSpec().mounts()) {
            if (mount.hasSource()) {
                mount.put("Source", redirectSource(mount.source(), service.subject(), findings));
            }
        }
    }

    /// Returns the mount source to use in Panal: Docker's socket becomes Panal's socket, and other paths are
    /// unchanged. Adds a note for mounts of the socket or of Docker's own directories.
    ///
    /// @param subject the service or container, as named in the note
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

    /// Adds placement constraints that keep the service on the nodes with the service's local files.
    ///
    /// The scheduler already places a task on the node of a pinned volume; all other local files need a
    /// constraint.
    private void constrainPlacement(List<ServicePlan> plans, MigrationSnapshot survey, Findings findings) {
        boolean isBound = false;
        for (MountView mount : containerSpec().mounts()) {
            String source = mount.source();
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

    /// Returns whether the mount is a host directory or disk that other nodes may lack.
    static boolean isHostLocal(MountView mount) {
        return (mount.type().equals("bind") && !SystemPaths.isSystemPath(mount.source()))
                || mount.device().matches("/[^/].*");
    }

    /// Returns whether a node-local volume of this name migrates with the service.
    private boolean hasLocalVolume(String volume) {
        return locations.volumes().stream().anyMatch(held -> held.name().equals(volume));
    }

    /// Returns whether the volume name refers to different files on each node, so that Panal must not bind the
    /// volume to a single node.
    private static boolean isPerNodeVolume(String volume, List<ServicePlan> plans) {
        long nodes = plans.stream()
                .flatMap(plan -> plan.locations.volumes().stream())
                .filter(held -> held.name().equals(volume))
                .map(TaskLocations.NodeVolume::node)
                .distinct()
                .count();
        return nodes > 1 || plans.stream().anyMatch(plan -> !plan.service.isSingle() && plan.hasLocalVolume(volume));
    }

    /// Returns the names of the other services that mount a volume of this service. Services that shared a volume
    /// in Docker may share the volume in Panal too.
    List<String> servicesSharingVolumes(MigrationSnapshot survey) {
        List<String> volumes = MigrationSnapshot.volumesOf(service).toList();
        return survey.services().stream()
                .filter(other -> MigrationSnapshot.volumesOf(other).anyMatch(volumes::contains))
                .map(DockerService::name)
                .filter(name -> !name.equals(service.name()))
                .toList();
    }
}
