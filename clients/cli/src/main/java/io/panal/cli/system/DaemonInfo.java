package io.panal.cli.system;

import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import io.panal.client.json.JsonObject;
import io.panal.client.view.SwarmView;
import java.util.List;
import java.util.TreeSet;

/// Formats the server section of `panal info`.
final class DaemonInfo {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private DaemonInfo() {}

    /// Formats the daemon's `/info` response as the server section of `panal info`.
    static void append(Lines out, JsonObject info) {
        out.add(" Containers:", info.number("Containers"));
        out.add("  Running:", info.number("ContainersRunning"));
        out.add("  Paused:", info.number("ContainersPaused"));
        out.add("  Stopped:", info.number("ContainersStopped"));
        out.add(" Images:", info.number("Images"));
        out.addIfPresent(" Server Version:", info, "ServerVersion");
        out.addIfPresent(" Storage Driver:", info, "Driver");
        appendPairs(out, info, "DriverStatus", "  ");
        out.addIfPresent(" Logging Driver:", info, "LoggingDriver");
        out.addIfPresent(" Cgroup Driver:", info, "CgroupDriver");
        out.addIfPresent(" Cgroup Version:", info, "CgroupVersion");
        out.add(" Plugins:");
        out.add("  Volume:", String.join(" ", info.texts("Plugins.Volume")));
        out.add("  Network:", String.join(" ", info.texts("Plugins.Network")));
        if (info.has("Plugins.Authorization")) {
            out.add("  Authorization:", String.join(" ", info.texts("Plugins.Authorization")));
        }
        out.add("  Log:", String.join(" ", info.texts("Plugins.Log")));
        appendSwarm(out, info.tree("Swarm"));
        appendRuntimes(out, info);
        appendHost(out, info);
        appendRegistries(out, info);
    }

    /// Appends a `name: value` line for each two-element array in the list at a JSON path.
    private static void appendPairs(Lines out, JsonObject info, String path, String indentation) {
        if (info.at(path) instanceof List<?> pairs) {
            for (Object pair : pairs) {
                if (pair instanceof List<?> two && two.size() == 2) {
                    out.add(indentation + two.getFirst() + ":", two.getLast());
                }
            }
        }
    }

    /// Appends this node's swarm membership to the output of `panal info`.
    private static void appendSwarm(Lines out, JsonObject swarm) {
        String state = swarm.text("LocalNodeState");
        out.add(" Swarm:", state);
        if (state.isEmpty() || state.equals("inactive") || state.equals("locked")) {
            return;
        }
        out.add("  NodeID:", swarm.text("NodeID"));
        out.addIfPresent("  Error:", swarm, "Error");
        boolean manager = swarm.isTrue("ControlAvailable");
        out.add("  Is Manager:", manager);
        if (manager && swarm.has("Cluster") && swarm.text("Error").isEmpty() && !state.equals("error")) {
            appendCluster(out, swarm, new SwarmView(swarm.tree("Cluster")));
        }
        out.add("  Node Address:", swarm.text("NodeAddr"));
        var addresses = new TreeSet<String>();
        for (JsonObject peer : swarm.trees("RemoteManagers")) {
            addresses.add(peer.text("Addr"));
        }
        if (!addresses.isEmpty()) {
            out.add("  Manager Addresses:");
            for (String address : addresses) {
                out.add("   " + address);
            }
        }
    }

    /// Appends the swarm-wide settings that only a manager reports, such as Raft and CA settings.
    private static void appendCluster(Lines out, JsonObject swarm, SwarmView cluster) {
        JsonObject spec = cluster.spec();
        out.add("  ClusterID:", cluster.id());
        out.add("  Managers:", swarm.number("Managers"));
        out.add("  Nodes:", swarm.number("Nodes"));
        if (cluster.hasDefaultAddrPool()) {
            out.add("  Default Address Pool:", String.join("  ", cluster.defaultAddrPool()) + "  ");
            out.add("  SubnetSize:", cluster.subnetSize());
        }
        if (cluster.dataPathPort() > 0) {
            out.add("  Data Path Port:", cluster.dataPathPort());
        }
        out.add("  Orchestration:");
        out.add("   Task History Retention Limit:", spec.number("Orchestration.TaskHistoryRetentionLimit"));
        out.add("  Raft:");
        out.add("   Snapshot Interval:", spec.number("Raft.SnapshotInterval"));
        out.addIfPresent("   Number of Old Snapshots to Retain:", spec, "Raft.KeepOldSnapshots");
        out.add("   Heartbeat Tick:", spec.number("Raft.HeartbeatTick"));
        out.add("   Election Tick:", spec.number("Raft.ElectionTick"));
        out.add("  Dispatcher:");
        out.add("   Heartbeat Period:", formatDuration(spec.number("Dispatcher.HeartbeatPeriod")));
        out.add("  CA Configuration:");
        out.add("   Expiry Duration:", formatDuration(spec.number("CAConfig.NodeCertExpiry")));
        out.add("   Force Rotate:", spec.number("CAConfig.ForceRotate"));
        if (!spec.trees("CAConfig.ExternalCAs").isEmpty()) {
            out.add("   External CAs:");
        }
        for (JsonObject external : spec.trees("CAConfig.ExternalCAs")) {
            out.add("     " + external.text("Protocol") + ": " + external.text("URL"));
        }
        out.add("  Autolock Managers:", spec.isTrue("EncryptionConfig.AutoLockManagers"));
        out.add("  Root Rotation In Progress:", cluster.isRootRotationInProgress());
    }

    private static String formatDuration(long nanoseconds) {
        return Durations.human(nanoseconds / NANOS_PER_SECOND);
    }

    private static void appendRuntimes(Lines out, JsonObject info) {
        if (info.has("Runtimes")) {
            out.add(" Runtimes:", String.join(" ", info.tree("Runtimes").map().keySet()));
            out.add(" Default Runtime:", info.text("DefaultRuntime"));
        }
        out.add(" Init Binary:", info.text("InitBinary"));
        appendComponentVersion(out, info, "containerd", "ContainerdCommit");
        appendComponentVersion(out, info, "runc", "RuncCommit");
        appendComponentVersion(out, info, "init", "InitCommit");
        if (info.has("SecurityOptions") && !info.texts("SecurityOptions").isEmpty()) {
            out.add(" Security Options:");
            for (String option : info.texts("SecurityOptions")) {
                appendSecurityOption(out, option);
            }
        }
    }

    /// Appends the version line of a component such as runc.
    ///
    /// @param path the component's field in `info`
    private static void appendComponentVersion(Lines out, JsonObject info, String name, String path) {
        out.add(" " + name + " version:", info.text(path + ".ID"));
    }

    /// Appends the lines for one security option, which has the format `name=seccomp,profile=default`.
    private static void appendSecurityOption(Lines out, String option) {
        for (String part : option.split(",", -1)) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? part : part.substring(0, equals);
            String value = part.substring(equals + 1);
            if (name.equals("name")) {
                out.add("  " + value);
            } else {
                out.add("   " + Character.toUpperCase(name.charAt(0)) + name.substring(1) + ":", value);
            }
        }
    }

    /// Appends the host's kernel, hardware, proxy settings and labels to the output of `panal info`.
    private static void appendHost(Lines out, JsonObject info) {
        out.addIfPresent(" Kernel Version:", info, "KernelVersion");
        out.addIfPresent(" Operating System:", info, "OperatingSystem");
        out.addIfPresent(" OSType:", info, "OSType");
        out.addIfPresent(" Architecture:", info, "Architecture");
        out.add(" CPUs:", info.number("NCPU"));
        out.add(" Total Memory:", Sizes.binary(info.number("MemTotal")));
        out.addIfPresent(" Name:", info, "Name");
        out.addIfPresent(" ID:", info, "ID");
        out.add(" Docker Root Dir:", info.text("DockerRootDir"));
        out.add(" Debug Mode:", info.isTrue("Debug"));
        out.addIfPresent(" HTTP Proxy:", info, "HttpProxy");
        out.addIfPresent(" HTTPS Proxy:", info, "HttpsProxy");
        out.addIfPresent(" No Proxy:", info, "NoProxy");
        if (!info.texts("Labels").isEmpty()) {
            out.add(" Labels:");
            for (String label : info.texts("Labels")) {
                out.add("  " + label);
            }
        }
    }

    private static void appendRegistries(Lines out, JsonObject info) {
        out.add(" Experimental:", info.isTrue("ExperimentalBuild"));
        JsonObject configuration = info.tree("RegistryConfig");
        var insecure = new TreeSet<String>();
        for (var index : configuration.tree("IndexConfigs").map().entrySet()) {
            if (!JsonObject.of(index.getValue()).isTrue("Secure")) {
                insecure.add(index.getKey());
            }
        }
        if (info.has("RegistryConfig")) {
            out.add(" Insecure Registries:");
            for (String registry : insecure) {
                out.add("  " + registry);
            }
            for (String range : configuration.texts("InsecureRegistryCIDRs")) {
                out.add("  " + range);
            }
        }
        if (!configuration.texts("Mirrors").isEmpty()) {
            out.add(" Registry Mirrors:");
            for (String mirror : configuration.texts("Mirrors")) {
                out.add("  " + mirror);
            }
        }
        out.add(" Live Restore Enabled:", info.isTrue("LiveRestoreEnabled"));
        out.add("");
    }
}
