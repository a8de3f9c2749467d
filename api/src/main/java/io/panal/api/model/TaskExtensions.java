package io.panal.api.model;

import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.reason.PlanText;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The lifecycle hooks and host options of a task: the part of [ServiceExtensions] that the task's node needs.
public record TaskExtensions(Hooks hooks, ServiceHostOptions host) {
    /// The value for a task without lifecycle hooks or host options.
    public static final TaskExtensions NONE = new TaskExtensions(Hooks.NONE, ServiceHostOptions.NONE);

    /// The names of the settings that an administrator must allow, because each removes some isolation between
    /// container and host.
    public static final List<String> HOST_PRIVILEGES = List.of("privileged", "devices", "pid", "ipc");

    /// The PID or IPC mode that shares the host's namespace.
    private static final String HOST = "host";

    public TaskExtensions {
        hooks = hooks == null ? Hooks.NONE : hooks;
        host = host == null ? ServiceHostOptions.NONE : host;
    }

    /// Returns the names from [#HOST_PRIVILEGES] that the task's host options and hooks use.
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

    /// Returns an error message, with the command that fixes the error, if the task needs host privileges beyond
    /// `allowed`; empty otherwise.
    public Optional<String> refusal(NavigableSet<String> allowed) {
        NavigableSet<String> missing = requiredPrivileges();
        missing.removeAll(allowed);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        NavigableSet<String> all = new TreeSet<>(allowed);
        all.addAll(missing);
        return Optional.of(
                PlanText.HOST_RIGHTS_NEED_PERMISSION.format(String.join(", ", missing), String.join(",", all)));
    }
}
