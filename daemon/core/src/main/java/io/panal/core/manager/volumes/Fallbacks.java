package io.panal.core.manager.volumes;

import io.panal.api.codec.Feature;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Standbys;
import io.panal.api.model.Volume;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Instant;
import java.util.Optional;

/// Keeps the copy that a failover, handover or move leaves on the previous owner, and makes it the next standby.
///
/// The previous owner holds its copy until a newer standby is whole. If a standby inherits the copy instead, that
/// standby is whole at once, and its first round sends only the changes. So a second failover is an ordinary one.
final class Fallbacks {
    private Fallbacks() {}

    /// Returns `next` with the copy on the owner of `previous` as its fallback, if the volume needs a standby.
    ///
    /// @param next the volume after its change of owner
    /// @param view the state before the first volume of the group has changed its owner
    static Volume record(Volume previous, Volume next, View view, Turn turn) {
        if (!view.supports(Feature.VOLUME_FALLBACKS)
                || StandbyGroup.of(previous, view).isEmpty()) {
            return next;
        }
        // A failback leaves a copy behind that nothing has written to since its last round.
        Instant until = previous.transfer()
                .filter(Volume.Transfer::isFailback)
                .flatMap(_ -> previous.standbys().takeover())
                .map(Standby.Failover::copiedAt)
                .orElse(turn.now());
        // A node that has just sent all its files need not confirm them.
        return next.withFallback(next.home().former().stream()
                .filter(owner -> previous.isOwnedBy(owner.node()))
                .findFirst()
                .map(owner -> new Standbys.Fallback(owner.node(), until, owner.isMoved(), "")));
    }

    /// Returns the group without the fallbacks that are of no more use, so that their nodes set the copies aside.
    static StandbyGroup dropObsolete(StandbyGroup group, View view) {
        boolean isNeeded = group.fallback()
                .filter(fallback ->
                        group.copy().stream().allMatch(copy -> copy.at().isBefore(fallback.until())))
                .filter(fallback -> group.isLost(view)
                        || CopyNodes.of(group.volumes(), view).allows(fallback.node(), view))
                .isPresent();
        return group.withVolumes(group.volumes().stream()
                .map(volume -> volume.withFallback(volume.fallback()
                        .filter(fallback -> fallback.isPromised()
                                ? volume.standby().map(Standby::id).equals(Optional.of(fallback.standby()))
                                : isNeeded)))
                .toList());
    }

    /// Returns the group with a new standby that is to inherit the fallback; empty if there is no usable fallback,
    /// or the present standby is as good.
    static Optional<StandbyGroup> promise(StandbyGroup group, Turn turn, UnclaimedVolumes disks) {
        View view = turn.view();
        Optional<Node> node = group.fallback()
                .filter(fallback -> fallback.isOffered() && turn.isReachable(fallback.node()))
                .flatMap(fallback -> view.nodes().find(fallback.node()))
                .filter(holder -> Failovers.obstacleOn(holder, group, view).isEmpty());
        if (node.isEmpty()
                || group.volumes().stream()
                        .anyMatch(volume -> volume.standbys().failback().isPresent()
                                || volume.handover().isPresent())
                || Failovers.obstacle(group, view).isEmpty()
                || !(group.isLost(view) || suitsForRounds(node.get(), group, disks))) {
            return Optional.empty();
        }
        Standby standby = Standby.create(
                node.get().id(), turn.newId().value(), group.origin().name(), turn.now());
        return Optional.of(group.withVolumes(group.volumes().stream()
                .map(volume -> volume.withStandby(standby)
                        .withFallback(volume.fallback().map(fallback -> fallback.withStandby(standby.id()))))
                .toList()));
    }

    /// Returns whether a previous owner is a good place for a standby that gets rounds. After a failover the node
    /// needs room for the volumes once more, because it keeps the writes that only it has.
    private static boolean suitsForRounds(Node node, StandbyGroup group, UnclaimedVolumes disks) {
        boolean isMoved = group.origin().home().former().contains(new Volume.PreviousOwner(node.id(), true));
        return !node.isImpaired() && !node.isFlapping() && (isMoved || disks.hasRoom(node.id(), group.sizeBytes()));
    }
}
