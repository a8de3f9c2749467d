package io.panal.core.manager.volumes;

import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.Destinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.text.Durations;
import io.panal.core.volume.BackupDependency;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Decides when a standby becomes the volume.
public final class Takeovers {
    /// A host that reboots comes back with all rows, and a take-over would lose the last ones.
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(3);

    private Takeovers() {}

    /// Why the standby could not take over if the owner were lost; empty if it could.
    public static Optional<String> obstacle(StandbyGroup group, View view) {
        Optional<Node> node = group.standby().map(Standby::node).flatMap(view.nodes()::find);
        if (node.isEmpty()) {
            return Optional.of("no node has a standby");
        }
        if (group.copy().isEmpty()) {
            return Optional.of("%s has no whole copy yet".formatted(node.get().hostname()));
        }
        return Destinations.obstacle(group.group(), node.get(), view);
    }

    /// Why the standby would not take over by itself at a time when the owner is lost; empty if it would.
    public static Optional<String> obstacleToAuto(Volume volume, View view, Instant now) {
        Optional<StandbyGroup> group = StandbyGroup.of(volume, view);
        return group.isEmpty() ? Optional.of("it has no standby") : obstacleToAuto(group.get(), view, now);
    }

    public static Optional<String> obstacleToAuto(StandbyGroup group, View view, Instant now) {
        if (!group.isAutomatic()) {
            return Optional.of("it lacks the label %s=auto".formatted(Label.VOLUME_TAKEOVER));
        }
        return obstacle(group, view)
                .or(() -> unfenced(group, view))
                .or(() -> withoutImage(group))
                .or(() -> Destinations.pendingCheck(
                        group.group(),
                        view.nodes().require(group.standby().orElseThrow().node()),
                        view))
                .or(() -> tooOld(group, now));
    }

    /// The service would lose rows, and then not even start when its node returns. A user may still take over,
    /// because no round brings the news that the image has arrived.
    private static Optional<String> withoutImage(StandbyGroup group) {
        return group.copy()
                .map(Standby.Copy::notice)
                .filter(notice -> !notice.isEmpty())
                .map(notice -> notice.replace("`", ""));
    }

    /// Names a writer that would go on if its node were only cut off.
    public static Optional<String> unfenced(StandbyGroup group, View view) {
        return writers(group, view).stream()
                .filter(task -> !task.isLeased())
                .findFirst()
                .map(task -> "service %s writes to it without a fence"
                        .formatted(
                                view.services().require(task.serviceId()).spec().name()));
    }

    private static List<Task> writers(StandbyGroup group, View view) {
        return VolumeClaims.mounting(group.volumes(), view).stream()
                .filter(task -> VolumeClaims.uses(task, view).stream()
                        .anyMatch(
                                use -> use.isWritable() && group.group().names().contains(use.name())))
                .toList();
    }

    private static Optional<String> tooOld(StandbyGroup group, Instant now) {
        Instant end = group.copy().orElseThrow().at().plus(group.acceptedLoss()).plus(rebootWait(group));
        return end.isBefore(now)
                ? Optional.of("its copy is older than %s (%s)"
                        .formatted(Durations.format(group.acceptedLoss().toNanos()), Label.VOLUME_TAKEOVER_LOSS))
                : Optional.empty();
    }

    /// How long the standby waits for an owner that was shut down in order; zero for any other.
    public static Duration rebootWait(StandbyGroup group) {
        boolean isAnnounced = group.standby()
                .flatMap(Standby::outage)
                .filter(Standby.Outage::isAnnounced)
                .isPresent();
        return isAnnounced ? REBOOT_TIMEOUT : Duration.ZERO;
    }

    /// Whether the leader lets the standby take over now. Nobody gains by that while no task waits for the data.
    static boolean isDue(StandbyGroup group, Turn turn) {
        View view = turn.view();
        Optional<Standby.Outage> outage = group.standby().flatMap(Standby::outage);
        if (outage.isEmpty() || obstacleToAuto(group, view, turn.now()).isPresent()) {
            return false;
        }
        Duration away = Duration.between(turn.dated(outage.get().since()), turn.now());
        Collection<Task> tasks = view.tasksOn(group.owner());
        // Between two tasks no lease ends, and a short silence must cost no rows either.
        boolean hasWaited = away.compareTo(Fences.LEASE) >= 0
                || tasks.stream()
                        .anyMatch(task -> task.status().is(TaskStatus.Reason.LEASE_ENDED)
                                && !task.status()
                                        .timestamp()
                                        .isBefore(outage.get().since()));
        return hasWaited
                && tasks.stream().allMatch(task -> task.isEnded() || !task.isLeased())
                && away.compareTo(rebootWait(group)) >= 0
                && turn.hears(group.standby().orElseThrow().node())
                && group.volumes().stream().allMatch(volume -> volume.transfer().isEmpty())
                && group.volumes().stream().anyMatch(volume -> isAwaited(volume, view));
    }

    private static boolean isAwaited(Volume volume, View view) {
        return view.mounts().usersOf(volume.name()).stream()
                .flatMap(user -> VolumeClaims.pinnedTo(volume.name(), user, view).stream())
                .anyMatch(Task::isLive);
    }

    /// Why a user may not let a volume's standby take over now; empty if they may.
    public static Optional<String> refusal(Volume volume, View view) {
        String name = volume.name();
        Optional<StandbyGroup> group = StandbyGroup.of(volume, view);
        if (group.isEmpty()) {
            return Optional.of("volume %1$s has no standby: the label %2$s=60s makes one while its node is up, and %3$s"
                    .formatted(name, Label.VOLUME_STANDBY, adviseRestore(volume, view)));
        }
        if (!group.get().isLost(view)) {
            return Optional.of(
                    "volume %1$s is on %2$s, which is up: `panal volume move %1$s NODE` moves it without a loss. If the node has just failed, try again when `docker node ls` shows it as down"
                            .formatted(name, volume.home().hostname()));
        }
        return group.get().volumes().stream()
                .filter(each -> each.transfer().isPresent())
                .findFirst()
                .flatMap(busy -> Transfers.obstacle(busy, view))
                .or(() -> obstacle(group.get(), view)
                        .map(reason ->
                                "the standby of volume %1$s cannot take over: %2$s. Remove that cause, or wait for %3$s; %4$s"
                                        .formatted(
                                                name, reason, volume.home().hostname(), adviseRestore(volume, view))));
    }

    /// @param request see [Volume#takenOver]
    public static void commit(StandbyGroup group, String request, Turn turn) {
        Node target = turn.view().nodes().require(group.standby().orElseThrow().node());
        group.volumes().forEach(volume -> turn.put(volume.takenOver(target, request, turn.now())));
        Duration loss = Duration.between(group.copy().orElseThrow().at(), turn.now());
        Decision.Initiator by = request.isEmpty() ? Decision.Initiator.LEADER : Decision.Initiator.USER;
        group.volumes()
                .forEach(volume -> turn.decide(new Decision.Failover(
                        volume, volume.home().hostname(), target.hostname(), VolumeReason.NODE_DOWN, loss, by)));
    }

    private static String adviseRestore(Volume volume, View view) {
        return BackupDependency.obstacleToRestore(volume, view)
                .orElse("`panal volume restore %s` returns to a backup".formatted(volume.name()));
    }
}
