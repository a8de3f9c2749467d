package io.panal.core.volume;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Label;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.NodeStorage.Backing;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.model.VolumeUse;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// A bind mount or a volume to which no other task of the service writes, because the service has one task, or the
/// mount names the slot.
///
/// @param source the volume's name or the host path, with the placeholders of the service and slot expanded
public record SoleWrite(ContainerSpec.Mount mount, String source) {
    private static final Pattern SLOT_PLACEHOLDER = Pattern.compile("\\{\\{[^}]*\\.Task\\.Slot");
    /// Matches a placeholder that leads a task's successor to another place.
    private static final Pattern TASK_PLACEHOLDER = Pattern.compile("\\{\\{[^}]*\\.(Task\\.(ID|Name)|Node\\.)");

    /// Returns the mounts to which only this task writes; empty if its service was removed.
    public static List<SoleWrite> of(Task task, View view) {
        TaskSpec spec = view.revisionOf(task).spec();
        return spec.mounts().isEmpty()
                ? List.of()
                : view.services()
                        .find(task.serviceId())
                        .map(service -> of(service, spec, task.origin().slot()))
                        .orElse(List.of());
    }

    /// Returns the mounts of `spec` to which only the task in this slot writes.
    public static List<SoleWrite> of(Service service, TaskSpec spec, int slot) {
        boolean hasOneTask = hasOneTask(service.spec());
        boolean hasSlots = service.spec().mode() instanceof ServiceSpec.Mode.Replicated;
        return spec.mounts().stream()
                .filter(SoleWrite::isWritable)
                .filter(mount -> !TASK_PLACEHOLDER.matcher(place(mount)).find())
                .filter(mount -> hasOneTask
                        || (hasSlots && SLOT_PLACEHOLDER.matcher(place(mount)).find()))
                .map(mount -> new SoleWrite(mount, expand(mount.source(), service, slot)))
                .toList();
    }

    /// Returns whether a service never has two tasks that should run, also not by autoscaling.
    public static boolean hasOneTask(ServiceSpec spec) {
        return VolumeUse.hasOneTask(spec.mode())
                && spec.scalePolicy().filter(policy -> policy.max() > 1).isEmpty();
    }

    private static boolean isWritable(ContainerSpec.Mount mount) {
        return (mount.isBind() || mount.type().equals("volume"))
                && !mount.readOnly()
                && !VolumeUse.driverOptions(mount).getOrDefault("o", "").matches("(.*,)?ro(,.*)?");
    }

    /// Returns the text that determines where a mount's files are.
    private static String place(ContainerSpec.Mount mount) {
        return VolumeUse.driverOptions(mount).getOrDefault("device", mount.source());
    }

    private static String expand(String text, Service service, int slot) {
        return text.contains("{{")
                ? TaskTemplate.ofSlot(service, slot).expand(text).orElse(text)
                : text;
    }

    /// Returns what the mount writes to on a node; empty for a plain volume, and for a bind mount of the node's
    /// own disk. A volume that the node has keeps its options, whatever the mount says.
    public Optional<Backing> backingOn(NodeStorage node) {
        if (mount.isBind()) {
            return node.isOnShare(source) ? Optional.of(Backing.SHARE) : Optional.empty();
        }
        Map<String, String> options = VolumeUse.driverOptions(mount);
        return Optional.ofNullable(node.volumes().get(source)).or(() -> Backing.of(options, node::isOnShare));
    }

    /// Returns whether the files are on a node's own disk, and no label lets the service run without them. The
    /// service's label for fences says that a block device is shared.
    public boolean staysOn(NodeStorage node, ServiceSpec service) {
        return VolumeUse.allowsPinning(mount.volumeLabels())
                && backingOn(node)
                        .filter(backing -> switch (backing) {
                            case SHARE -> false;
                            case DIRECTORY -> true;
                            case DEVICE -> !service.labels().containsKey(Label.FENCE.key());
                        })
                        .isPresent();
    }

    /// Returns whether a successor on another node may reach the files that a task writes on this node, and no
    /// label of the volume allows that.
    public boolean isSharedOn(NodeStorage node) {
        return !VolumeUse.allowsManyWriters(mount.volumeLabels())
                && backingOn(node)
                        .filter(backing -> switch (backing) {
                            case SHARE -> true;
                            case DIRECTORY -> false;
                            case DEVICE -> !VolumeUse.allowsPinning(mount.volumeLabels());
                        })
                        .isPresent();
    }

    /// Returns whether [#isSharedOn] holds for any node.
    public boolean isSharedAnywhere(View view) {
        return isSharedOn(NodeStorage.NONE)
                || (mount.isBind() || !VolumeUse.isNamedAndLocal(mount)
                                ? view.nodesWithStorage()
                                : view.nodesWithBackedVolume(source))
                        .stream().anyMatch(node -> isSharedOn(node.storage()));
    }
}
