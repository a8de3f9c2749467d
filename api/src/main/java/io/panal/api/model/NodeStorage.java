package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The storage that a node has beside its plain volumes: shares, and volumes with driver options. The cluster
/// state keeps it, so that a new leader knows it of a node that is down.
///
/// The node is untrusted, so the lists are truncated.
///
/// @param volumes the named volumes that mount something, by name
/// @param sharedPaths the host directories below which everything is on a share
/// @param homes the volumes on the node's disk to which a service has last written here; set by the leader
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record NodeStorage(Map<String, Backing> volumes, List<String> sharedPaths, List<Home> homes) {
    /// The storage of a node that has only plain volumes.
    public static final NodeStorage NONE = new NodeStorage(Map.of(), List.of(), List.of());

    /// Limits the volumes of one node, and so the size of its record in the state.
    private static final int VOLUMES_MAX = 512;

    private static final int PATHS_MAX = 64;
    private static final int NAME_CHARACTERS_MAX = 255;

    public NodeStorage {
        Map<String, Backing> kept = new TreeMap<>();
        volumes.entrySet().stream()
                .filter(volume -> volume.getKey().length() <= NAME_CHARACTERS_MAX && volume.getValue() != null)
                .limit(VOLUMES_MAX)
                .forEach(volume -> kept.put(volume.getKey(), volume.getValue()));
        volumes = Collections.unmodifiableMap(kept);
        sharedPaths = sharedPaths.stream()
                .filter(path -> path.length() <= NAME_CHARACTERS_MAX)
                .limit(PATHS_MAX)
                .sorted()
                .toList();
        homes = homes.stream()
                .filter(home -> kept.getOrDefault(home.volume(), Backing.SHARE) != Backing.SHARE)
                .toList();
    }

    /// What a volume with driver options mounts.
    public enum Backing {
        /// Storage that several nodes can write to: a network or cluster file system, or a block device whose
        /// name means the same disk on each host.
        SHARE,
        /// A directory on the node's own disk.
        DIRECTORY,
        /// A block device such as `/dev/sdb1`, which on another host is another disk.
        DEVICE;

        /// Matches the network and cluster file systems, and FUSE.
        private static final Pattern SHARED_TYPE = Pattern.compile(
                "nfs4?|cifs|smb3|ceph|glusterfs|lustre|gfs2|ocfs2|beegfs|gpfs|pvfs2|panfs|wekafs|afs|9p|virtiofs|vboxsf|fuse(\\..*)?");
        /// Matches the FUSE file systems that are known to keep their files on the host.
        private static final Pattern LOCAL_FUSE_TYPE = Pattern.compile(
                "fuse\\.(mergerfs|unionfs|fuse-overlayfs|gocryptfs|encfs|cryfs|shfs|lxcfs|snapfuse|squashfuse|portal)");
        /// Matches the usual file systems of disks, whose device may also be a file.
        private static final Pattern DISK_TYPE = Pattern.compile("ext[234]|xfs|btrfs|f2fs");
        /// Matches the block devices that are named by their identity, or that a network provides.
        private static final Pattern SHARED_DEVICE = Pattern.compile(
                "/dev/(disk/by-(id|uuid|partuuid)/|disk/by-path/.*(iscsi|fc)-|mapper/(mpath|3[0-9a-f]{16})|rbd|drbd|nbd).*");

        /// Classifies a volume by its driver options; empty for a plain volume, and for one in memory.
        ///
        /// @param isOnShare a test of whether a host directory is on a share
        public static Optional<Backing> of(Map<String, String> options, Predicate<String> isOnShare) {
            Optional<String> directory = VolumeUse.boundPath(options);
            if (directory.isPresent()) {
                return Optional.of(isOnShare.test(directory.get()) ? SHARE : DIRECTORY);
            }
            String type = options.getOrDefault("type", "");
            String device = options.getOrDefault("device", "");
            boolean isLocalDevice = device.startsWith("/dev/")
                    && !isSharedType(type)
                    && !SHARED_DEVICE.matcher(device).matches();
            boolean isLocalImage =
                    DISK_TYPE.matcher(type).matches() && !device.startsWith("/dev/") && !isOnShare.test(device);
            return switch (type) {
                case "", "none", "tmpfs", "ramfs" -> Optional.empty();
                case "overlay", "zfs" -> Optional.of(DIRECTORY);
                default -> Optional.of(isLocalDevice || isLocalImage ? DEVICE : SHARE);
            };
        }

        /// Returns whether other hosts may write to a mounted file system of this type.
        public static boolean isSharedType(String type) {
            return SHARED_TYPE.matcher(type).matches()
                    && !LOCAL_FUSE_TYPE.matcher(type).matches();
        }
    }

    /// Records that a service's data is in a volume on this node's disk.
    ///
    /// @param service the service's name, which outlives `stack rm`
    public record Home(String service, String volume) {}

    /// Returns whether a host path is on a share.
    public boolean isOnShare(String path) {
        String plain = path.replaceAll("/(\\.?/)+", "/") + "/";
        return sharedPaths.stream().anyMatch(shared -> plain.startsWith(shared + "/"));
    }

    /// Returns the node's new report with the homes of this record, as far as their volumes still exist.
    public NodeStorage withReport(NodeStorage report) {
        return new NodeStorage(report.volumes, report.sharedPaths, homes);
    }

    /// Returns a copy with one more home.
    public NodeStorage withHome(Home home) {
        List<Home> next = new ArrayList<>(homes);
        next.add(home);
        return new NodeStorage(volumes, sharedPaths, next);
    }

    /// Returns a copy without the homes that match.
    public NodeStorage withoutHomes(Predicate<Home> isObsolete) {
        return new NodeStorage(
                volumes, sharedPaths, homes.stream().filter(isObsolete.negate()).toList());
    }
}
