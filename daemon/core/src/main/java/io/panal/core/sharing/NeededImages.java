package io.panal.core.sharing;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Member;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.Task;
import io.panal.api.model.TaskExtensions;
import io.panal.api.model.TaskSpec;
import io.panal.api.text.ImageNames;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Computes the images that the tasks and hooks of the swarm's services need, now or after a rollback.
public final class NeededImages {
    /// The number of successful releases per stack whose images are kept. The images of the whole history could
    /// fill a disk.
    private static final int SUCCESSFUL_RELEASES_KEPT = 3;

    private NeededImages() {}

    /// Normalizes an image reference for comparison: the digest if present, and otherwise the fully qualified name
    /// with a tag.
    public static String key(String name) {
        return ImageNames.hasDigest(name)
                ? name.substring(name.indexOf('@') + 1)
                : ImageNames.full(ImageNames.withDefaultTag(name));
    }

    /// Returns the [#key] of every image needed by a current or previous service spec, a remaining task, or a
    /// recent stack release.
    public static NavigableSet<String> of(View view) {
        NavigableSet<String> keys = new TreeSet<>();
        for (Service service : view.services().all()) {
            Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())
                    .forEach(spec ->
                            addTaskImages(spec.taskTemplate(), spec.extensions().taskExtensions(), keys));
        }
        // A paused update leaves tasks of older revisions.
        for (Revision revision : view.revisions().all()) {
            boolean isInUse = view.services()
                            .find(revision.serviceId())
                            .filter(service ->
                                    service.revision().equals(revision.id()) || revision.isKeptForRollbackOf(service))
                            .isPresent()
                    || view.tasksOf(revision.serviceId()).stream().anyMatch(task -> isUsedByTask(revision, task));
            if (isInUse) {
                addTaskImages(revision.spec(), revision.extensions(), keys);
            }
            if (isInUse && !revision.managerDigest().isEmpty()) {
                keys.add(revision.managerDigest());
            }
        }
        view.revisions().all().stream()
                .flatMap(revision -> revision.release().stream())
                .map(release -> release.origin().stack())
                .distinct()
                .forEach(stack -> addReleaseImages(new StackHistory(stack, view), keys));
        return keys;
    }

    /// Returns the keys of [#of], and those of every release that a history keeps. An image that was built for a
    /// stack may exist only on the manager that has built it.
    public static NavigableSet<String> ofAllReleases(View view) {
        NavigableSet<String> keys = of(view);
        for (Revision entry : view.revisions().all()) {
            if (entry.history().map(StackRecord.Sized::content).orElse(null) instanceof Member member) {
                addImages(member, keys);
            }
        }
        return keys;
    }

    private static void addImages(Member member, NavigableSet<String> keys) {
        addTaskImages(member.spec().taskTemplate(), member.spec().extensions().taskExtensions(), keys);
        if (!member.managerDigest().isEmpty()) {
            keys.add(member.managerDigest());
        }
    }

    /// Adds to `keys` the images of a stack's latest successful deployments and of the default rollback target.
    private static void addReleaseImages(StackHistory history, NavigableSet<String> keys) {
        Stream<StackRelease> good =
                history.releases().stream().filter(StackRelease::hasSucceeded).limit(SUCCESSFUL_RELEASES_KEPT);
        for (Member member : Stream.concat(good, history.defaultRollbackTarget().stream())
                .flatMap(release -> history.members(release).stream())
                .toList()) {
            addImages(member, keys);
        }
    }

    /// Returns whether the task was created from the revision and still holds resources.
    private static boolean isUsedByTask(Revision revision, Task task) {
        return !task.isReleased() && task.origin().revision().equals(revision.id());
    }

    /// Adds to `keys` the images of a task's container and pre-start hooks.
    private static void addTaskImages(TaskSpec spec, Optional<TaskExtensions> extensions, NavigableSet<String> keys) {
        Stream.concat(
                        spec.containerSpec().stream().map(ContainerSpec::image),
                        extensions.stream()
                                .flatMap(extras -> extras.hooks().preStart().stream())
                                .map(ServiceExtensions.Hook::image))
                .filter(name -> !name.isEmpty())
                .forEach(name -> keys.add(key(name)));
    }
}
