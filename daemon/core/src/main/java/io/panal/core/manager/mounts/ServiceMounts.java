package io.panal.core.manager.mounts;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.ContainerSpec.Mount;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.model.VolumeUse;
import io.panal.api.volume.SystemPaths;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Tells for each path in a service's containers where its files are on the node.
final class ServiceMounts {
    private final Service service;
    /// The mounts, by their normalized target.
    private final Map<String, Mount> byTarget = new TreeMap<>();
    /// The normalized targets of the service's configs and secrets.
    private final Set<String> fileTargets = new TreeSet<>();

    /// The files that a task sees at a path.
    ///
    /// @param target the path in the container
    /// @param mount the mount at or above `target`
    /// @param volume the named volume with its path, also if it binds a directory; empty for a bind mount
    record Mounted(String target, Mount mount, DataLocation location, Optional<DataLocation> volume) {
        /// Returns whether the service writes to the files, and they are not the system's.
        boolean isWritten() {
            boolean isSystem =
                    location.kind() == DataLocation.Kind.HOST_PATH && SystemPaths.isSystemPath(location.name());
            return !mount.readOnly() && !isSystem;
        }

        /// Returns whether the files are the service's data: it writes to them, and they are no cache.
        boolean isData() {
            return isWritten() && VolumeUse.allowsPinning(mount.volumeLabels());
        }

        /// Returns the values that identify the files. Two mounts show the same files if they have one in common.
        List<Object> identities() {
            boolean isShare = location.kind() == DataLocation.Kind.VOLUME && !device().isEmpty();
            return isShare ? List.of(location, List.of(device(), location.path())) : List.of(location);
        }

        /// Returns whether both show the same files. A volume keeps its device if a mount names none.
        boolean hasSameFilesAs(Mounted other) {
            boolean isSameVolume = volume.isPresent() && volume.equals(other.volume);
            if (isSameVolume) {
                return device().isEmpty() || other.device().isEmpty() || device().equals(other.device());
            }
            return identities().stream().anyMatch(other.identities()::contains);
        }

        /// Returns the words for the files in a message.
        String describe() {
            return location.kind() == DataLocation.Kind.VOLUME && !device().isEmpty()
                    ? "%s (%s)".formatted(location.describe(), device())
                    : location.describe();
        }

        private String device() {
            return VolumeUse.driverOptions(mount).getOrDefault("device", "");
        }
    }

    ServiceMounts(Service service) {
        this.service = service;
        service.spec().mounts().forEach(mount -> byTarget.put(normalize(mount.target()), mount));
        service.spec().taskTemplate().containerSpec().stream()
                .flatMap(container -> Stream.concat(
                        container.configs().stream().flatMap(config -> config.file().stream()),
                        container.secrets().stream().flatMap(secret -> secret.file().stream())))
                .forEach(file -> fileTargets.add(normalize(file.name())));
    }

    Service service() {
        return service;
    }

    String name() {
        return service.spec().name();
    }

    /// Returns the mounts, by their normalized target.
    Map<String, Mount> byTarget() {
        return byTarget;
    }

    /// Returns whether a config or secret lies at a path, as the copy of a host's files does.
    boolean hasFileAt(String target) {
        return fileTargets.contains(target);
    }

    /// Returns whether the service is replicated and has at most one task, which keeps its anonymous volumes.
    boolean isSingle() {
        return service.spec().mode() instanceof ServiceSpec.Mode.Replicated mode && mode.count() <= 1;
    }

    /// Returns the slots that may differ in what they mount at a target; at least the first.
    IntStream slotsOf(Mount mount) {
        long count = mount.source().contains("{{") && service.spec().mode() instanceof ServiceSpec.Mode.Replicated mode
                ? mode.count()
                : 1;
        return IntStream.rangeClosed(1, Math.clamp(count, 1, Integer.MAX_VALUE));
    }

    /// Returns what the first slot mounts.
    Stream<Mounted> ofFirstSlot() {
        return byTarget.keySet().stream().flatMap(target -> find(target, 1).stream());
    }

    /// Returns the mount at a path, or else the nearest one above it.
    Optional<Mount> findCovering(String path) {
        for (String at = path; !at.isEmpty(); at = at.substring(0, at.lastIndexOf('/'))) {
            if (byTarget.containsKey(at)) {
                return Optional.of(byTarget.get(at));
            }
        }
        return Optional.empty();
    }

    /// Returns the files that a slot sees at a path; empty unless they are in a named volume or on the host, and
    /// outlive the task.
    Optional<Mounted> find(String path, int slot) {
        Optional<Mount> covering = findCovering(path).filter(ServiceMounts::outlivesTask);
        if (covering.isEmpty()) {
            return Optional.empty();
        }
        Mount mount = covering.get();
        String source = mount.source().contains("{{")
                ? TaskTemplate.ofSlot(service, slot).expand(mount.source()).orElse(mount.source())
                : mount.source();
        String below = mount.volumeOptions().map(Mount.VolumeOptions::subpath).orElse("") + "/"
                + path.substring(normalize(mount.target()).length());
        Optional<DataLocation> volume = mount.isBind()
                ? Optional.empty()
                : Optional.of(new DataLocation(
                        DataLocation.Kind.VOLUME, source, normalize(below).substring(1)));
        Optional<String> hostPath =
                mount.isBind() ? Optional.of(source) : VolumeUse.boundPath(VolumeUse.driverOptions(mount));
        return hostPath.map(top -> DataLocation.ofHostPath(normalize(top + "/" + below)))
                .or(() -> volume)
                .map(location -> new Mounted(path, mount, location, volume));
    }

    /// Returns whether a mount is a volume without a name.
    static boolean isAnonymous(ContainerSpec.Mount mount) {
        return mount.type().equals("volume") && mount.source().isEmpty();
    }

    private static boolean outlivesTask(Mount mount) {
        boolean isOfTask = mount.source().contains(".Task.ID") || mount.source().contains(".Task.Name");
        boolean isInMemory =
                VolumeUse.driverOptions(mount).getOrDefault("type", "").equals("tmpfs");
        return (mount.isBind() || mount.type().equals("volume"))
                && !mount.source().isEmpty()
                && !isOfTask
                && !isInMemory;
    }

    /// Returns a path as an absolute one without `.`, `..` and surplus slashes.
    private static String normalize(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add(part);
            }
        }
        return "/" + String.join("/", parts);
    }
}
