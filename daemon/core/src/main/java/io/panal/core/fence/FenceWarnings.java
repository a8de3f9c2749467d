package io.panal.core.fence;

import io.panal.api.model.Label;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.MemberText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.VolumeCheckText;
import io.panal.core.store.View;
import io.panal.core.volume.PremadeVolumes;
import io.panal.core.volume.SoleWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Builds the deployment warnings about what a service's fence costs. Each warning names the label.
public final class FenceWarnings {
    private FenceWarnings() {}

    /// Returns the warning for a service that is created or updated, if any. What Panal does unasked is said once.
    ///
    /// @param before the state without the change
    public static Optional<String> of(Service service, View before) {
        if (service.spec().isFenced()) {
            return Optional.of(quorumWarning(service.spec(), before).sentence());
        }
        Optional<String> previous = before.services().find(service.id()).flatMap(old -> describeDefault(old, before));
        Optional<String> next = describeDefault(service, before);
        return next.equals(previous) ? Optional.empty() : next;
    }

    /// Describes how a service without a label for fences is kept from getting a second writer.
    private static Optional<String> describeDefault(Service service, View view) {
        ServiceSpec spec = service.spec();
        if (!Protection.isDefault(spec)) {
            return Optional.empty();
        }
        List<SoleWrite> writes = SoleWrite.of(service, spec.taskTemplate(), 1);
        Optional<SoleWrite> shared =
                writes.stream().filter(write -> write.isSharedAnywhere(view)).findFirst();
        if (shared.isEmpty()) {
            return writes.stream()
                    .filter(write -> write.backingOn(NodeStorage.NONE).equals(Optional.of(NodeStorage.Backing.DEVICE)))
                    .findFirst()
                    .map(write ->
                            VolumeCheckText.STAYS_WITH_DISK.format(spec.name(), write.source(), Label.FENCE.key()));
        }
        List<String> costs = new ArrayList<>();
        boolean canMove = !Protection.isConstrainedToOneNode(spec.taskTemplate())
                && VolumeUse.of(service, spec.taskTemplate(), 1).stream()
                        .noneMatch(use -> use.isPinned() && !PremadeVolumes.isKnown(use.name(), view));
        if (canMove) {
            costs.add(
                    Protection.allowsLeases(view)
                            ? VolumeCheckText.FENCE_STOPS_TASK.format(Fences.LEASE.toSeconds())
                            : VolumeCheckText.FENCE_AWAITS_LOST_NODE.format());
        }
        if (isStartFirst(spec)) {
            costs.add(VolumeCheckText.FENCE_FORCES_STOP_FIRST.format());
        }
        String place = shared.get().source().isEmpty()
                ? shared.get().mount().target()
                : shared.get().source();
        return costs.isEmpty()
                ? Optional.empty()
                : Optional.of(VolumeCheckText.FENCED_FOR_SHARE.format(
                        spec.name(), place, String.join("; ", costs), Label.FENCE.key()));
    }

    /// Returns the warning that split-brain protection stops a service's tasks when the managers lose quorum. Adds
    /// a note if the swarm has too few managers, and a note if the update order `start-first` is overridden.
    public static Reason quorumWarning(ServiceSpec spec, View view) {
        Reason origin = spec.settings().find(Label.FENCE).orElse(false)
                ? Reason.plain(Label.FENCE.key())
                : MemberText.FENCE_IMPLIED.with(Label.FENCE.key());
        Reason warning = MemberText.FENCED.with(spec.name(), origin, Fences.LEASE.toSeconds());
        if (view.managers().size() < 3) {
            warning = MemberText.USE_THREE_MANAGERS.with(warning);
        }
        return isStartFirst(spec) ? MemberText.UPDATED_STOP_FIRST.with(warning) : warning;
    }

    private static boolean isStartFirst(ServiceSpec spec) {
        return spec.updateConfig()
                .filter(update -> update.order() == ServiceSpec.Order.START_FIRST)
                .isPresent();
    }
}
