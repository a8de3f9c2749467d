package io.panal.core.volume;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Settings;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PreflightText;
import io.panal.api.reason.VolumeCheckText;
import io.panal.api.setting.LabelPlace;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Prevents tasks from starting with an empty volume while the data is still in a Docker daemon on a server, not
/// yet handed over with `panal volume carry`.
public final class UncarriedVolumes {
    private UncarriedVolumes() {}

    /// Returns whether a volume's labels allow starting empty although Docker has a volume of the same name.
    public static boolean ignoresDocker(Map<String, String> labels) {
        return Settings.of(labels, LabelPlace.VOLUME).value(Label.VOLUME_IGNORE_DOCKER);
    }

    /// Prevents a service from mounting a volume whose data has not been migrated from Docker yet. Returns the
    /// error message, or empty if the mount is allowed.
    ///
    /// For a volume that is bound to one node, Docker's copies on other servers are stale once Panal has the
    /// files. Any other volume has separate data on each server.
    ///
    /// @param isAllowed whether the service may run on a node
    public static Optional<String> refusal(
            VolumeUse use, Predicate<Node> isAllowed, UnclaimedVolumes unclaimed, View view) {
        List<Node> holders = unclaimed.nodesWithDockerCopy(use.name(), view);
        if (holders.isEmpty()
                || ignoresDocker(use.labels())
                || view.nodes().all().stream().noneMatch(isAllowed)) {
            return Optional.empty();
        }
        Optional<Id<Node>> owner = view.volumeNamed(use.name()).flatMap(Volume::owner);
        boolean isInPanal = unclaimed.isShared(use.name(), view)
                || !unclaimed
                        .holders(List.of(use.name()), Volume.Content.FILLED, view)
                        .isEmpty();
        List<String> servers = holders.stream()
                .filter(node -> (use.isPinned() || use.mayFollow())
                        ? owner.map(node.id()::equals).orElse(!isInPanal)
                        : isAllowed.test(node) && owner.stream().allMatch(node.id()::equals))
                .map(Node::hostname)
                .sorted()
                .toList();
        if (servers.isEmpty()) {
            return Optional.empty();
        }
        String arguments = "--node %s %s".formatted(servers.size() == 1 ? servers.getFirst() : "NODE", use.name());
        return Optional.of(formatRefusal(use.name(), String.join(" and ", servers), arguments));
    }

    /// Returns the error message with which a node rejects a container whose volume is still in the local Docker.
    public static String localRefusal(String name) {
        return formatRefusal(name, VolumeCheckText.THIS_SERVER.format(), name);
    }

    /// Formats the error that a volume's data is still in Docker, with the `panal volume carry` command that
    /// migrates the data.
    private static String formatRefusal(String name, String servers, String arguments) {
        return PreflightText.VOLUME_STILL_IN_DOCKER.format(name, servers, arguments, Label.VOLUME_IGNORE_DOCKER);
    }

    /// Returns an error message if the named volume is pinned to another node, so that the data on `node` is not
    /// the data that services use.
    public static Optional<String> pinnedElsewhere(String name, Id<Node> node, View view) {
        boolean isOnEachNode = view.servicesMounting(name).stream()
                .flatMap(VolumeUse::all)
                .anyMatch(use -> use.name().equals(name) && !use.isPinned() && !use.mayFollow());
        return view.volumeNamed(name)
                .filter(volume -> volume.owner().isPresent() && !volume.isOwnedBy(node) && !isOnEachNode)
                .map(volume ->
                        "Panal has volume %1$s on %2$s: give that node, or `panal volume rm %1$s` if you do not need its files"
                                .formatted(name, volume.home().hostname()));
    }

    /// Returns whether the leader has received the node's report that the volume was handed over from Docker to
    /// Panal.
    public static boolean isInPanalOn(String name, Id<Node> node, UnclaimedVolumes unclaimed, View view) {
        return unclaimed.nodesWithDockerCopy(name, view).stream()
                        .noneMatch(holder -> holder.id().equals(node))
                && (unclaimed.has(node, name)
                        || view.volumeNamed(name)
                                .filter(volume -> volume.isOwnedBy(node))
                                .isPresent());
    }
}
