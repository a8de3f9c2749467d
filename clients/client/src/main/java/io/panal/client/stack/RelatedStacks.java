package io.panal.client.stack;

import io.panal.api.model.ContainerSpec.Mount;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.VolumeUse;
import io.panal.api.request.Operation;
import io.panal.api.volume.SystemPaths;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.MountView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.VolumeView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the stacks that a project has under other names, for a command that takes the name from the project's
/// directory. That name changes with the directory's, and Panal 0.4.0 took it from the target of a symbolic link.
///
/// @param name the name that the directory gives
/// @param physicalName the name that the directory gives after its links are resolved
public record RelatedStacks(EngineClient engine, String name, String physicalName) {
    /// Limits the further stacks that an error names.
    private static final int NAMED_MAX = 5;

    /// What identifies a project, whatever its name. The names lack the stack's prefix.
    private static final class Outline {
        final String stack;
        final Set<String> services = new TreeSet<>();
        /// The volumes whose names begin with the stack's.
        final Set<String> volumes = new TreeSet<>();
        /// The mounts of these volumes and of host directories to which services write, as `SERVICE:TARGET`.
        final Set<String> mounts = new TreeSet<>();
        /// The time of the last change, in a form that sorts.
        String changedAt = "";

        Outline(String stack) {
            this.stack = stack;
        }

        void addMount(String service, String source, String target, Map<String, String> labels) {
            boolean isOwnVolume = source.startsWith(stack + "_") && VolumeUse.allowsPinning(labels);
            if (isOwnVolume) {
                volumes.add(withoutPrefix(source));
            }
            if (isOwnVolume || (source.startsWith("/") && !SystemPaths.isSystemPath(source))) {
                mounts.add(withoutPrefix(service) + ":" + target);
            }
        }

        void recordChange(String time) {
            changedAt = time.compareTo(changedAt) > 0 ? time : changedAt;
        }

        String withoutPrefix(String name) {
            return name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name;
        }
    }

    /// Fails if a deployment would start the project a second time, without the data that it has under another
    /// name.
    public void requireNoneFor(StackPlan plan) throws CommandFailure, IOException {
        Outline file = outlineOf(plan);
        if (!isLinked() && (file.mounts.isEmpty() || hasServices())) {
            return;
        }
        Map<String, Outline> stacks = fetchOutlines();
        boolean isNew = !stacks.containsKey(name);
        List<String> related = select(
                stacks,
                other -> (isOldName(other) && overlaps(other, file) && (isNew || !other.services.isEmpty()))
                        || (isNew && looksAlike(other, file)));
        if (!related.isEmpty()) {
            throw CommandFailure.because("""
                    this directory gives the stack the name %1$s, but %2$s. Stack %1$s would not have that data.
                      To keep the data in use, write `name: "%3$s"` at the top of the compose file, or run `panal stack deploy %3$s`
                    If you mean a separate stack, name it: `panal stack deploy %1$s`
                    Nothing was changed.\
                    """.formatted(name, describe(related), related.getFirst()));
        }
    }

    /// Fails if the stack has no services, and one does that has the name of the link's target or of its like.
    public void requireNone() throws CommandFailure, IOException {
        if (isLinked() && !hasServices()) {
            List<String> related = select(fetchOutlines(), other -> isOldName(other) && !other.services.isEmpty());
            if (!related.isEmpty()) {
                throw CommandFailure.because(
                        "this directory gives the stack the name %s, which has no services, and %s: name the stack, or write `name: \"%s\"` at the top of the compose file"
                                .formatted(name, describe(related), related.getFirst()));
            }
        }
    }

    private boolean isLinked() {
        return !name.equals(physicalName);
    }

    private boolean hasServices() throws IOException {
        return !ServiceView.listOf(engine.list(StackPaths.listInStack(Operation.SERVICE_LIST, name, Map.of())))
                .isEmpty();
    }

    /// Returns whether a stack has the name of the link's target, apart from the numbers and hashes that change
    /// with each release.
    private boolean isOldName(Outline other) {
        return isLinked() && withoutNumbers(other.stack).equals(withoutNumbers(physicalName));
    }

    private static String withoutNumbers(String name) {
        return name.replaceAll("[a-f]*+[0-9][0-9a-f]*+", "#");
    }

    private static boolean overlaps(Outline other, Outline file) {
        return !Collections.disjoint(other.services, file.services)
                || !Collections.disjoint(other.volumes, file.volumes);
    }

    /// Returns whether a stack has data, and is the file's apart from added or removed services. Of a removed
    /// stack only the volumes are known.
    private static boolean looksAlike(Outline other, Outline file) {
        if (other.services.isEmpty()) {
            return !file.volumes.isEmpty() && other.volumes.containsAll(file.volumes);
        }
        return (file.services.containsAll(other.services) || other.services.containsAll(file.services))
                && !Collections.disjoint(other.mounts, file.mounts)
                && (other.volumes.isEmpty() || !Collections.disjoint(other.volumes, file.volumes));
    }

    /// Returns the names of the other stacks that match: first those with services, and among them the newest.
    private List<String> select(Map<String, Outline> stacks, Predicate<Outline> isRelated) {
        return stacks.values().stream()
                .filter(other -> !other.stack.equals(name) && isRelated.test(other))
                .sorted(Comparator.comparing((Outline other) -> other.services.isEmpty())
                        .thenComparing(other -> other.changedAt, Comparator.reverseOrder()))
                .map(other -> other.stack)
                .toList();
    }

    private static String describe(List<String> stacks) {
        String first = "stack %s looks like this project".formatted(stacks.getFirst());
        return stacks.size() == 1
                ? first
                : "%s (the newest; also %s)"
                        .formatted(first, String.join(", ", stacks.subList(1, Math.min(stacks.size(), NAMED_MAX + 1))));
    }

    private static Outline outlineOf(StackPlan plan) {
        var outline = new Outline(plan.name());
        for (ServiceSpec spec : plan.services()) {
            outline.services.add(outline.withoutPrefix(spec.name()));
            for (Mount mount : spec.mounts()) {
                if (!mount.readOnly()) {
                    outline.addMount(spec.name(), mount.source(), mount.target(), mount.volumeLabels());
                }
            }
        }
        return outline;
    }

    /// Fetches the outlines of all stacks that have services or pinned volumes, by name.
    private Map<String, Outline> fetchOutlines() throws IOException {
        Map<String, Outline> stacks = new TreeMap<>();
        for (ServiceView service : ServiceView.listOf(engine.list(Operation.SERVICE_LIST))) {
            Outline outline = stacks.computeIfAbsent(stackOf(service.labels()), Outline::new);
            outline.services.add(outline.withoutPrefix(service.name()));
            outline.recordChange(service.updatedAt());
            for (MountView mount : service.spec().mounts()) {
                if (!mount.isReadOnly()) {
                    outline.addMount(service.name(), mount.source(), mount.target(), mount.volumeLabels());
                }
            }
        }
        for (VolumeView volume : SwarmVolumes.list(engine).orElse(List.of())) {
            Outline outline = stacks.computeIfAbsent(stackOf(volume.labels()), Outline::new);
            if (volume.name().startsWith(outline.stack + "_")) {
                outline.volumes.add(outline.withoutPrefix(volume.name()));
            }
            outline.recordChange(volume.createdAt());
        }
        stacks.remove("");
        return stacks;
    }

    private static String stackOf(Map<String, String> labels) {
        return labels.getOrDefault(StackPlan.LABEL, "");
    }
}
