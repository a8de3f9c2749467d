package io.panal.containers.specification;

import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.SecurityPlan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Determines a container's capabilities. Source: capabilities(7) and Docker's default list.
public final class Capabilities {
    /// All Linux capabilities in the kernel's order: the list index is the capability's number.
    private static final List<String> ALL = List.of(
            "CAP_CHOWN",
            "CAP_DAC_OVERRIDE",
            "CAP_DAC_READ_SEARCH",
            "CAP_FOWNER",
            "CAP_FSETID",
            "CAP_KILL",
            "CAP_SETGID",
            "CAP_SETUID",
            "CAP_SETPCAP",
            "CAP_LINUX_IMMUTABLE",
            "CAP_NET_BIND_SERVICE",
            "CAP_NET_BROADCAST",
            "CAP_NET_ADMIN",
            "CAP_NET_RAW",
            "CAP_IPC_LOCK",
            "CAP_IPC_OWNER",
            "CAP_SYS_MODULE",
            "CAP_SYS_RAWIO",
            "CAP_SYS_CHROOT",
            "CAP_SYS_PTRACE",
            "CAP_SYS_PACCT",
            "CAP_SYS_ADMIN",
            "CAP_SYS_BOOT",
            "CAP_SYS_NICE",
            "CAP_SYS_RESOURCE",
            "CAP_SYS_TIME",
            "CAP_SYS_TTY_CONFIG",
            "CAP_MKNOD",
            "CAP_LEASE",
            "CAP_AUDIT_WRITE",
            "CAP_AUDIT_CONTROL",
            "CAP_SETFCAP",
            "CAP_MAC_OVERRIDE",
            "CAP_MAC_ADMIN",
            "CAP_SYSLOG",
            "CAP_WAKE_ALARM",
            "CAP_BLOCK_SUSPEND",
            "CAP_AUDIT_READ",
            "CAP_PERFMON",
            "CAP_BPF",
            "CAP_CHECKPOINT_RESTORE");

    /// The capabilities that Docker grants to an unprivileged container.
    private static final List<String> DEFAULT_CAPABILITIES = List.of(
            "CAP_CHOWN",
            "CAP_DAC_OVERRIDE",
            "CAP_FSETID",
            "CAP_FOWNER",
            "CAP_MKNOD",
            "CAP_NET_RAW",
            "CAP_SETGID",
            "CAP_SETUID",
            "CAP_SETFCAP",
            "CAP_SETPCAP",
            "CAP_NET_BIND_SERVICE",
            "CAP_SYS_CHROOT",
            "CAP_KILL",
            "CAP_AUDIT_WRITE");

    private Capabilities() {}

    /// Returns a container's capabilities: Docker's defaults (all if privileged), with the plan's additions and
    /// drops applied.
    ///
    /// @param available the bit mask of root's capabilities on this host; a container cannot get more
    /// @throws ContainersException if the plan names an unknown capability
    public static List<String> of(SecurityPlan plan, long available) throws ContainersException {
        List<String> added = normalizeNames("CapAdd", plan.capabilitiesAdded());
        List<String> dropped = normalizeNames("CapDrop", plan.capabilitiesDropped());
        Set<String> granted =
                new LinkedHashSet<>(plan.privileged() || added.contains("ALL") ? ALL : DEFAULT_CAPABILITIES);
        if (dropped.contains("ALL") && !added.contains("ALL")) {
            granted.clear();
        }
        dropped.forEach(granted::remove);
        // A capability that is both added and dropped is added, unless `ALL` is added: then it is dropped.
        if (!added.contains("ALL")) {
            granted.addAll(added);
        }
        granted.removeIf(name -> (available >> ALL.indexOf(name) & 1) == 0);
        return List.copyOf(granted);
    }

    /// Converts capability names to the form `CAP_NAME`, and rejects unknown names.
    private static List<String> normalizeNames(String field, List<String> rawNames) throws ContainersException {
        var names = new ArrayList<String>();
        for (var text : rawNames) {
            var upper = text.toUpperCase(Locale.ROOT);
            var name = upper.equals("ALL") || upper.startsWith("CAP_") ? upper : "CAP_" + upper;
            if (!name.equals("ALL") && !ALL.contains(name)) {
                throw ContainersException.invalid("invalid %s: unknown capability: \"%s\"".formatted(field, name));
            }
            names.add(name);
        }
        return names;
    }
}
