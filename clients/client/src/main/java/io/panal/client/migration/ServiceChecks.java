package io.panal.client.migration;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.Settings;
import io.panal.api.model.TaskState;
import io.panal.api.text.ImageNames;
import io.panal.client.route.ProxySource;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.VolumeView;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.ListedVolume;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Runs the preflight checks of a migration: records in [Findings] why Docker's services could not run in Panal,
/// before any service is stopped.
record ServiceChecks(MigrationSnapshot survey, Findings findings) {
    /// Records all obstacles to migrating one service: conflicts of name or port, an incomplete update, invalid
    /// labels, and unavailable plugins, mounts, nodes or volumes.
    ///
    /// @param stopping the names of the services that are stopped together with this service
    void check(ServicePlan plan, Set<String> stopping) {
        DockerService service = plan.service();
        if (survey.panal().services().containsKey(service.name())) {
            findings.addObstacle(
                    service.subject(),
                    "Panal has a service of this name too: to keep that one, run `panal stack move --stop-only %s`; otherwise remove it"
                            .formatted(service.stack()));
        }
        requireUpdateComplete(service);
        Settings.ofService(plan.spec().labels())
                .errors()
                .forEach(error -> findings.addObstacle(service.subject(), error.message()));
        checkPlugin(service, "Log", plan.spec().taskTemplate().logDriverName());
        service.mounts().forEach(mount -> checkMount(plan, mount));
        plan.locations().nodes().forEach(node -> survey.requireNode(node, findings));
        if (plan.locations().nodes().isEmpty() && !service.mounts().isEmpty()) {
            // The service's files may be on any node.
            survey.requireAllNodes(findings);
        }
        plan.locations().volumes().forEach(held -> checkVolume(held, stopping));
        survey.panal().services().values().forEach(other -> checkPortConflicts(plan, other));
    }

    /// Blocks the migration if the service's update or rollback is incomplete and old tasks still run.
    ///
    /// After a failed update only the old tasks work, and neither Docker nor Panal could start the old tasks
    /// again.
    void requireUpdateComplete(DockerService service) {
        ContainerSpecView desired = service.object().spec().containerSpec();
        if (!service.isMarked()
                && service.object()
                        .hasUpdateState(
                                UpdateState.UPDATING,
                                UpdateState.PAUSED,
                                UpdateState.ROLLBACK_STARTED,
                                UpdateState.ROLLBACK_PAUSED)
                && service.tasks().stream()
                        .filter(task -> task.hasDesiredState(TaskState.RUNNING))
                        .anyMatch(task -> !task.spec().containerSpec().equals(desired))) {
            findings.addObstacle(
                    service.subject(),
                    "its update is not complete, and old tasks still run: finish it, or run `docker service rollback %s`"
                            .formatted(service.name()));
        }
    }

    /// Blocks the migration if no Panal node has the log or volume driver `name`.
    private void checkPlugin(DockerService service, String type, String name) {
        boolean isKnown = name.matches("|none|local")
                || survey.panal().nodes().stream()
                        .flatMap(node -> node.plugins().stream())
                        .anyMatch(plugin ->
                                plugin.type().equals(type) && plugin.name().equals(name));
        if (!isKnown) {
            findings.addObstacle(
                    service.subject(),
                    "Panal has no %s plugin %s: change the service in Docker first"
                            .formatted(type.toLowerCase(Locale.ROOT), name));
        }
    }

    /// Records the migration errors and notes for one mount, such as an unknown volume driver or a cluster volume.
    private void checkMount(ServicePlan plan, MountView mount) {
        String subject = plan.service().subject();
        String source = mount.source();
        checkPlugin(plan.service(), "Volume", mount.driverName());
        if (mount.type().equals("cluster")) {
            findings.addObstacle(
                    subject, "Panal has no cluster volumes: put %s on NFS or a local volume".formatted(source));
        }
        boolean isElsewhere = survey.volumes().volumes().stream()
                .anyMatch(found -> found.name().equals(source) && found.state() == DockerVolumes.State.ELSEWHERE);
        if (isElsewhere && mount.driverOptions().isEmpty()) {
            findings.addObstacle(
                    subject,
                    "only Docker knows where volume %s is: write its driver_opts into the compose file, and deploy it to Docker"
                            .formatted(source));
        }
        requireSameSource(plan.service(), source);
        if (source.contains(".Task.Slot") && plan.locations().volumeNodes().size() > 1) {
            findings.note(
                    subject, "it has no safe way back, because Docker does not bring a slot to its volume's node");
        }
    }

    /// Blocks the migration if a templated mount source would expand to other names in Panal. Nodes and services
    /// have other IDs in Panal, and slots are renumbered from 1.
    private void requireSameSource(DockerService service, String source) {
        boolean hasSlot = source.contains(".Task.Slot");
        long last = service.desiredSlots().stream().reduce(0L, Math::max);
        if (source.contains(".Node.ID") || source.contains(".Service.ID") || (hasSlot && service.isGlobal())) {
            findings.addObstacle(
                    service.subject(),
                    "its mount %s has an id that differs in Panal: move it by hand, with --stop-only and `panal volume carry --as`"
                            .formatted(source));
        } else if (hasSlot && last > service.replicas()) {
            findings.addObstacle(
                    service.subject(),
                    "Panal would not run slot %1$d, which has files in %2$s: run `docker service scale %3$s=%1$d`, or move it by hand"
                            .formatted(last, source, service.name()));
        }
    }

    /// Blocks the migration of each Docker volume whose name is taken by a different node-bound volume in Panal.
    /// The migrated service would otherwise start with the files of Panal's volume.
    void checkPinnedVolumeConflicts(List<ServicePlan> plans, List<VolumeView> pins) {
        for (VolumeView pin : pins) {
            plans.stream()
                    .flatMap(plan -> plan.locations().volumes().stream()
                            .filter(held -> !held.node().equals(pin.hostname())
                                    || (held.isAnonymous() && !plan.service().isStopped())))
                    .filter(held -> held.name().equals(pin.name()))
                    .forEach(held -> findings.addObstacle(
                            held.subject(),
                            "Panal has one of this name on %s: see `panal volume ls`".formatted(pin.hostname())));
        }
    }

    /// Blocks the migration of an anonymous volume if Docker's task history limit is 0 or 1. Docker would then
    /// delete the volume together with the stopped task.
    void requireTaskHistory(TaskLocations.NodeVolume volume) {
        long history = survey.docker().swarm().spec().taskHistoryRetentionLimit();
        if (volume.isAnonymous() && (history == 0 || history == 1)) {
            findings.addObstacle(
                    volume.subject(),
                    "Docker would delete it with its task: run `docker swarm update --task-history-limit 5`");
        }
    }

    /// Records an obstacle if a volume cannot be handed over to Panal, for example because a container outside the
    /// `stopping` services uses the volume.
    private void checkVolume(TaskLocations.NodeVolume volume, Set<String> stopping) {
        survey.requireNode(volume.node(), findings);
        requireTaskHistory(volume);
        Optional<ListedVolume> found = volume.findIn(survey.volumes());
        if (found.isEmpty() || found.get().state() == DockerVolumes.State.CARRIED) {
            return;
        }
        if (!found.get().obstacle().isEmpty()) {
            findings.addObstacle(volume.subject(), found.get().obstacle());
        }
        found.get().users().stream()
                .filter(user -> user.isRunning() && !stopping.contains(user.service()))
                .forEach(user -> findings.addObstacle(
                        volume.subject(), "container %s uses it too: stop that first".formatted(user.container())));
    }

    /// Blocks the migration if a service needs a published port that Panal's service `other` already occupies.
    private void checkPortConflicts(ServicePlan plan, ServiceView other) {
        for (PortView port : plan.spec().ports()) {
            if (other.ports().stream().anyMatch(taken -> isPortConflict(port, taken))) {
                findings.addObstacle(
                        plan.service().subject(),
                        "Panal's service %s has its port %d: free it".formatted(other.name(), port.publishedPort()));
            }
        }
    }

    /// Returns whether two published ports have the same number and protocol, and are not both in host mode.
    private static boolean isPortConflict(PortView one, PortView other) {
        return one.publishedPort() == other.publishedPort()
                && one.protocol().equals(other.protocol())
                && Stream.of(one, other).anyMatch(port -> !port.publishMode().equals("host"));
    }

    /// Records obstacles and notes about reverse proxies, such as a Traefik that is omitted from the migration
    /// without a replacement.
    ///
    /// Panal's proxy and another proxy cannot both bind the ports 80 and 443.
    void checkProxies(List<ServicePlan> plans, MoveRequest request) throws IOException {
        boolean needsTraefik = plans.stream()
                .map(plan -> plan.spec().labels().keySet())
                .filter(keys -> !keys.contains(Label.HTTPS.key()))
                .anyMatch(keys -> keys.stream().anyMatch(key -> key.startsWith("traefik.http.")));
        boolean readsLabels = new HttpsSettings(survey.panal().swarm().labels()).readsTraefikLabels();
        boolean hasRoutes = Stream.concat(
                        plans.stream().map(plan -> plan.spec().labels()),
                        survey.panal().services().values().stream().map(service -> service.labels()))
                .anyMatch(labels -> labels.containsKey(Label.HTTPS.key())
                        || (readsLabels && Boolean.parseBoolean(labels.get("traefik.enable"))));
        boolean omitsTraefik = survey.services().stream()
                .anyMatch(service -> isTraefik(service) && request.omitted().contains(service.name()));
        if (omitsTraefik || (needsTraefik && readsLabels)) {
            findings.note(
                    "routes", ProxySource.describe(survey.panal().networks().values()));
        }
        for (DockerService service : survey.services()) {
            boolean isMoving =
                    plans.stream().anyMatch(plan -> plan.service().id().equals(service.id()));
            if (request.omitted().contains(service.name())) {
                if (isTraefik(service) && !readsLabels && needsTraefik && !request.isForced()) {
                    findings.addObstacle(
                            service.subject(),
                            "nothing would serve its sites: first run the `panal route settings` that `panal import` prints, or add --force");
                } else if (isTraefik(service) && !readsLabels) {
                    findings.note(
                            service.subject(),
                            "its labels give no routes until `panal route settings --traefik-labels`");
                }
            } else if (hasRoutes && (isMoving || service.isRunning()) && hasWebPort(service)) {
                findings.addObstacle(
                        service.subject(),
                        "Panal's routes need its port 80 or 443: move stack %s too, with `--without %s`"
                                .formatted(service.stack(), service.name()));
            }
        }
    }

    /// Returns whether the service publishes TCP port 80 or 443.
    private static boolean hasWebPort(DockerService service) throws IOException {
        return service.originalSpec().ports().stream()
                .filter(port -> port.protocol().equals("tcp"))
                .anyMatch(port -> List.of(80L, 443L).contains(port.publishedPort()));
    }

    static boolean isTraefik(DockerService service) {
        return ImageNames.repository(service.image()).matches("(.*/)?traefik");
    }
}
