package io.panal.core.model;

import io.panal.core.model.ServiceExtensions.Hook;
import io.panal.core.model.ServiceExtensions.Hooks;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The part of [ServiceExtensions] that a task's node needs.
public record TaskExtensions(Hooks hooks, ServiceHostOptions host) {
    public static final TaskExtensions NONE = new TaskExtensions(Hooks.NONE, ServiceHostOptions.NONE);

    /// The settings that an administrator must allow, because each removes some isolation between container and
    /// host.
    public static final List<String> HOST_PRIVILEGES = List.of("privileged", "devices", "pid", "ipc");

    private static final String HOST = "host";

    public TaskExtensions {
        hooks = hooks == null ? Hooks.NONE : hooks;
        host = host == null ? ServiceHostOptions.NONE : host;
    }

    /// Which of [#HOST_PRIVILEGES] the task uses.
    public NavigableSet<String> requiredPrivileges() {
        NavigableSet<String> needed = new TreeSet<>();
        boolean isPrivileged = Stream.of(hooks.preStart(), hooks.postStart(), hooks.preStop())
                .flatMap(List::stream)
                .anyMatch(Hook::privileged);
        if (host.privileged() || isPrivileged) {
            needed.add("privileged");
        }
        if (!host.devices().isEmpty()
                || !host.deviceRequests().isEmpty()
                || !host.deviceCgroupRules().isEmpty()) {
            needed.add("devices");
        }
        if (host.pidMode().equals(HOST)) {
            needed.add("pid");
        }
        if (host.ipcMode().equals(HOST)) {
            needed.add("ipc");
        }
        return needed;
    }

    /// Why the swarm does not allow these settings, with the command that allows them; empty if it does.
    public Optional<String> refusal(NavigableSet<String> allowed) {
        NavigableSet<String> missing = requiredPrivileges();
        missing.removeAll(allowed);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        NavigableSet<String> all = new TreeSet<>(allowed);
        all.addAll(missing);
        return Optional.of(
                "this swarm does not allow services to use %s: to allow it, type: panal swarm update --allow %s"
                        .formatted(String.join(", ", missing), String.join(",", all)));
    }
}
