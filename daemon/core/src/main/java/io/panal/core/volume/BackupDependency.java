package io.panal.core.volume;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.VolumeText;
import io.panal.api.volume.Repositories;
import io.panal.api.volume.SystemPaths;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The ways in which a backup repository can depend on the volume's own node, so that a restore fails when that
/// node is lost.
///
/// Users with the viewer role see these messages, so the messages quote nothing from the repository's secret.
public enum BackupDependency {
    /// The backup repository is a directory on the volume's own node.
    DIRECTORY(VolumeText.BACKUP_IN_DIRECTORY.format()),
    /// The backup repository is in a swarm service whose data is only on the volume's own node.
    SERVICE(VolumeText.BACKUP_IN_SERVICE.format()),
    /// The backup repository is in a server outside the swarm's services, at the address of the volume's own node.
    SERVER(VolumeText.BACKUP_ON_SERVER.format()),
    /// The repository survives in a service on another node, but the secret has the lost node's address.
    ADDRESS(VolumeText.BACKUP_BEHIND_ADDRESS.format());

    /// Captures the host and port of a restic repository URL for S3, SFTP or REST.
    private static final Pattern REMOTE = Pattern.compile(
            "(?:s3|sftp|rest):(?:https?:)?(?://)?(?:[^/]*@)?(?<host>\\[[^\\]]+]|[^:/]+)(?::(?<port>[0-9]{1,5})(?=/|$))?");

    /// The explanation for users of why the backup depends on the volume's node.
    private final String description;

    BackupDependency(String description) {
        this.description = description;
    }

    /// Explains to users how a backup repository depends on the volume's own node, as a phrase that continues "its
    /// backup ...".
    public String description() {
        return description;
    }

    /// Returns how the volume's backup repository depends on the volume's node; empty if the cluster state shows
    /// no dependency.
    public static Optional<BackupDependency> of(Volume volume, View view) {
        String location = view.repositoryNamed(VolumeSettings.of(volume).repository(), volume.labels())
                .flatMap(Repositories::location)
                .orElse("");
        if (location.startsWith("/")) {
            return Optional.of(DIRECTORY);
        }
        Matcher remote = REMOTE.matcher(location);
        if (!remote.lookingAt() || volume.owner().isEmpty()) {
            return Optional.empty();
        }
        String host = remote.group("host").replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT);
        int port = remote.group("port") == null ? defaultPort(location) : Integer.parseInt(remote.group("port"));
        return ofServer(host, port, volume, view);
    }

    /// Returns why a restore cannot recover a volume whose node is down or removed; empty if a restore may work.
    public static Optional<String> obstacleToRestore(Volume volume, View view) {
        boolean isOwnerUp = volume.owner()
                .flatMap(view.nodes()::find)
                .filter(node -> node.status().state() == Node.State.READY)
                .isPresent();
        return isOwnerUp
                ? Optional.empty()
                : of(volume, view).map(dependency -> VolumeText.ITS_BACKUP.format(dependency.description));
    }

    /// Returns the default port of a backup repository's URL: 22 for SFTP, 80 for HTTP, and otherwise 443.
    private static int defaultPort(String location) {
        if (location.startsWith("sftp:")) {
            return 22;
        }
        return location.contains(":http://") ? 80 : 443;
    }

    /// Determines whether and why losing the volume's node would also make the backup server at this host and port
    /// unavailable; empty if no such dependency is known.
    private static Optional<BackupDependency> ofServer(String host, int port, Volume volume, View view) {
        Id<Node> owner = volume.owner().orElseThrow();
        boolean namesOwner = !isLoopback(host)
                && (host.equalsIgnoreCase(volume.home().hostname())
                        || view.nodes()
                                .find(owner)
                                .filter(node -> isFixedAddressOf(node, host))
                                .isPresent());
        Collection<Service> servers = servicesAt(host, port, view);
        if (servers.isEmpty()) {
            return namesOwner || isLoopback(host) ? Optional.of(SERVER) : Optional.empty();
        }
        if (servers.stream().anyMatch(service -> hasDataOnlyOn(owner, service, view))) {
            return Optional.of(SERVICE);
        }
        return namesOwner ? Optional.of(ADDRESS) : Optional.empty();
    }

    /// Returns the services of this swarm that respond at an address, by a published port or by a route.
    private static Collection<Service> servicesAt(String host, int port, View view) {
        Collection<Service> publishing = view.servicesPublishing(PortConfig.Protocol.TCP, port);
        Collection<Service> routed = view.servicesClaimingHost(host);
        if (publishing.isEmpty()) {
            return routed;
        }
        boolean isOfSwarm = isLoopback(host)
                || !routed.isEmpty()
                || view.movingAddresses().stream()
                        .anyMatch(moving -> moving.address().equals(host))
                || view.nodes().all().stream().anyMatch(node -> isFixedAddressOf(node, host));
        return isOfSwarm ? Stream.concat(publishing.stream(), routed.stream()).toList() : List.of();
    }

    /// Returns whether all of a service's persistent data is on `node`. A service with a standby copy, or with
    /// replicas on other nodes, survives the node's loss.
    private static boolean hasDataOnlyOn(Id<Node> node, Service service, View view) {
        List<Volume> volumes = VolumeUse.all(service)
                .filter(VolumeUse::isWritable)
                .flatMap(use -> view.volumeNamed(use.name()).stream())
                .toList();
        if (!volumes.isEmpty()) {
            return volumes.stream()
                    .allMatch(volume -> volume.isOwnedBy(node)
                            && volume.standby().flatMap(Standby::copy).isEmpty());
        }
        boolean writesToHost = service.spec().mounts().stream()
                .anyMatch(mount -> (mount.isBind() && !mount.readOnly() && !SystemPaths.isSystemPath(mount.source()))
                        || VolumeUse.writableBindDirectory(mount).isPresent());
        return writesToHost
                && view.tasksOf(service.id()).stream()
                        .filter(task -> task.pace().runningSince().isPresent())
                        .flatMap(task -> task.nodeId().stream())
                        .distinct()
                        .toList()
                        .equals(List.of(node));
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    /// Returns whether `host` is the node's host name or an address of the node, other than a moving address.
    private static boolean isFixedAddressOf(Node node, String host) {
        boolean isMoving = node.addressReport().stateOf(host).isPresent();
        return !isMoving
                && (host.equalsIgnoreCase(node.hostname())
                        || node.senderAddresses().contains(host));
    }
}
