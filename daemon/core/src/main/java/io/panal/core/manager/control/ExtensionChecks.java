package io.panal.core.manager.control;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Label;
import io.panal.api.model.OneOff;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.TaskExtensions;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.core.store.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Validates the service settings that Panal adds to Docker's service spec: schedules, dependencies, hooks and
/// host options.
final class ExtensionChecks {
    /// The PID namespace modes that a service may use.
    private static final List<String> PID_MODES = List.of("", "host");
    /// The IPC namespace modes that a service may use.
    private static final List<String> IPC_MODES = List.of("", "host", "none", "private", "shareable");

    private ExtensionChecks() {}

    /// Returns the first error in a service's schedule, dependencies, hooks or host options; empty if all are
    /// valid.
    static Optional<String> validate(ServiceSpec spec, View view) {
        ServiceExtensions extensions = spec.extensions();
        if (extensions.schedule().isPresent()
                && (spec.mode() instanceof Mode.Replicated || spec.mode() instanceof Mode.Global)) {
            return Optional.of(ControlText.SCHEDULE_NEEDS_JOB.format());
        }
        boolean isOneOff = OneOff.isOneOff(spec.labels());
        boolean isSingleRun = spec.mode() instanceof Mode.ReplicatedJob job
                && job.totalCompletions().equals(Optional.of(1L))
                && extensions.schedule().isEmpty()
                && spec.ports().isEmpty()
                && spec.routeClaim().equals(RouteClaim.NONE);
        boolean changesKind = view.serviceNamed(spec.name())
                .filter(stored -> OneOff.isOneOff(stored.spec().labels()) != isOneOff)
                .isPresent();
        if ((isOneOff && !isSingleRun) || changesKind) {
            return Optional.of(ServiceCheckText.LABEL_ONLY_FOR_RUN.format(Label.ONE_OFF));
        }
        return findDependencyCycle(spec.name(), extensions, view)
                .or(() -> extensions.taskExtensions().flatMap(ExtensionChecks::checkSerializable))
                .or(() -> validateHooks(extensions.hooks()))
                .or(() -> validateHostOptions(extensions.host()))
                .or(() -> extensions
                        .taskExtensions()
                        .flatMap(wishes -> wishes.refusal(view.cluster()
                                .map(Cluster::spec)
                                .map(Cluster.ClusterSpec::allowedHostAccess)
                                .orElse(new TreeSet<>()))));
    }

    /// Returns an error message if the service's dependencies form a cycle, in which no service would ever start.
    /// A dependency that does not exist yet is checked on creation.
    private static Optional<String> findDependencyCycle(String name, ServiceExtensions extensions, View view) {
        NavigableMap<String, String> reachedFrom = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>();
        extensions.dependsOn().keySet().forEach(other -> {
            reachedFrom.put(other, name);
            open.add(other);
        });
        while (!open.isEmpty()) {
            String next = open.remove();
            if (next.equals(name)) {
                return Optional.of(ServiceCheckText.SERVICES_NEVER_START.format(describeCycle(name, reachedFrom)));
            }
            for (String other : view.serviceNamed(next)
                    .map(Service::spec)
                    .map(spec -> spec.extensions().dependsOn())
                    .orElse(Map.of())
                    .keySet()) {
                if (reachedFrom.putIfAbsent(other, next) == null) {
                    open.add(other);
                }
            }
        }
        return Optional.empty();
    }

    /// Formats a dependency cycle as `a depends on b depends on a`.
    ///
    /// @param reachedFrom a map from each service to the service that depends on it
    private static String describeCycle(String name, NavigableMap<String, String> reachedFrom) {
        Deque<String> path = new ArrayDeque<>(List.of(name));
        String at = reachedFrom.getOrDefault(name, name);
        while (!at.equals(name)) {
            path.addFirst(at);
            at = reachedFrom.getOrDefault(at, name);
        }
        path.addFirst(name);
        return String.join(ServiceCheckText.DEPENDS_ON.format("", ""), path);
    }

    /// Returns an error message if a task's hooks or host options do not survive a serialization round trip.
    ///
    /// The leader later compares the values from the labels with the copy stored through Raft, so both must be
    /// equal.
    private static Optional<String> checkSerializable(TaskExtensions requested) {
        return Codec.BINARY
                        .read(Codec.BINARY.write(requested), TaskExtensions.class)
                        .equals(requested)
                ? Optional.empty()
                : Optional.of(ServiceCheckText.EXTENSION_NOT_TEXT.format());
    }

    /// Returns an error message if a lifecycle hook lacks a command, or misuses an option that only `pre_start`
    /// has.
    private static Optional<String> validateHooks(Hooks hooks) {
        boolean isEmpty = Stream.of(hooks.preStart(), hooks.postStart(), hooks.preStop())
                .flatMap(List::stream)
                .anyMatch(hook -> hook.command().isEmpty() && hook.image().isEmpty());
        if (isEmpty) {
            return Optional.of(ServiceCheckText.HOOK_WITHOUT_COMMAND.format());
        }
        boolean isInside = Stream.of(hooks.postStart(), hooks.preStop())
                .flatMap(List::stream)
                .anyMatch(ExtensionChecks::hasOwnContainer);
        return isInside ? Optional.of(ServiceCheckText.ONLY_PRE_START_HAS_IMAGE.format()) : Optional.empty();
    }

    /// Returns whether a hook sets `image` or `per_replica`, which apply only to hooks in a separate container.
    private static boolean hasOwnContainer(Hook hook) {
        return !hook.image().isEmpty() || hook.perReplica();
    }

    /// Returns an error message for a network, PID or IPC mode that services cannot use, or a negative `ShmSize`.
    private static Optional<String> validateHostOptions(ServiceHostOptions host) {
        if (!host.networkMode().isEmpty()) {
            return Optional.of(ServiceCheckText.NETWORK_MODE_UNAVAILABLE.format(host.networkMode()));
        }
        if (!PID_MODES.contains(host.pidMode())) {
            return Optional.of(ServiceCheckText.PID_MODE_UNAVAILABLE.format(host.pidMode()));
        }
        if (!IPC_MODES.contains(host.ipcMode())) {
            return Optional.of(ServiceCheckText.IPC_MODE_UNAVAILABLE.format(host.ipcMode()));
        }
        return host.shmSize() < 0 ? Optional.of(ServiceCheckText.NEGATIVE_SHM_SIZE.format()) : Optional.empty();
    }
}
