package io.panal.cli.system;

import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import io.panal.client.json.JsonObject;
import io.panal.client.view.InfoView;
import io.panal.client.view.SwarmView;
import java.util.List;
import java.util.TreeSet;

/// Formats the server section of `panal info`.
final class DaemonInfo {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private DaemonInfo() {}

    /// Formats the daemon's `/info` response as the server section of `panal info`.
    static void append(Lines out, InfoView info) {
        out.add(" Containers:", info.containers());
        out.add("  Running:", info.containersRunning());
        out.add("  Paused:", info.containersPaused());
        out.add("  Stopped:", info.containersStopped());
        out.add(" Images:", info.images());
        out.addIfPresent(" Server Version:", info, "ServerVersion");
        out.addIfPresent(" Storage Driver:", info, "Driver");
        appendPairs(out, info, "DriverStatus", "  ");
        out.addIfPresent(" Logging Driver:", info, "LoggingDriver");
        out.addIfPresent(" Cgroup Driver:", info, "CgroupDriver");
        out.addIfPresent(" Cgroup Version:", info, "CgroupVersion");
        out.add(" Plugins:");
        out.add("  Volume:", String.join(" ", info.volumePlugins()));
        out.add("  Network:", String.join(" ", info.networkPlugins()));
        if (info.hasAuthorizationPlugins()) {
            out.add("  Authorization:", String.join(" ", info.authorizationPlugins()));
        }
        out.add("  Log:", String.join(" ", info.logPlugins()));
        appendSwarm(out, info.swarm());
        appendRuntimes(out, info);
        appendHost(out, info);
        appendRegistries(out, info);
    }

    /// Appends a `name: value` line for each two-element array in the list at a JSON path.
    private static void appendPairs(Lines out, InfoView info, String path, String indentation) {
        if (info.at(path) instanceof List<?> pairs) {
            for (Object pair : pairs) {
                if (pair instanceof List<?> two && two.size() == 2) {
                    out.add(indentation + two.getFirst() + ":", two.getLast());
                }
            }
        }
    }

    /// Appends this node's swarm membership to the output of `panal info`.
    private static void appendSwarm(Lines out, InfoView.Membership swarm) {
        String state = swarm.localNodeState();
        out.add(" Swarm:", state);
        if (state.isEmpty() || state.equals("inactive") || state.equals("locked")) {
            return;
        }
        out.add("  NodeID:", swarm.nodeId());
        out.addIfPresent("  Error:", swarm, "Error");
        boolean manager = swarm.isManager();
        out.add("  Is Manager:", manager);
        if (manager && swarm.hasCluster() && swarm.error().isEmpty() && !state.equals("error")) {
            appendCluster(out, swarm, swarm.cluster());
        }
        out.add("  Node Address:", swarm.nodeAddr());
        var addresses = new TreeSet<String>();
        for (JsonObject peer : swarm.remoteManagers()) {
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
    private static void appendCluster(Lines out, InfoView.Membership swarm, SwarmView cluster) {
        SwarmView.Spec spec = cluster.spec();
        out.add("  ClusterID:", cluster.id());
        out.add("  Managers:", swarm.managers());
        out.add("  Nodes:", swarm.nodes());
        if (cluster.hasDefaultAddrPool()) {
            out.add("  Default Address Pool:", String.join("  ", cluster.defaultAddrPool()) + "  ");
            out.add("  SubnetSize:", cluster.subnetSize());
        }
        if (cluster.dataPathPort() > 0) {
            out.add("  Data Path Port:", cluster.dataPathPort());
        }
        out.add("  Orchestration:");
        out.add("   Task History Retention Limit:", spec.taskHistoryRetentionLimit());
        out.add("  Raft:");
        out.add("   Snapshot Interval:", spec.snapshotInterval());
        out.addIfPresent("   Number of Old Snapshots to Retain:", spec, "Raft.KeepOldSnapshots");
        out.add("   Heartbeat Tick:", spec.heartbeatTick());
        out.add("   Election Tick:", spec.electionTick());
        out.add("  Dispatcher:");
        out.add("   Heartbeat Period:", formatDuration(spec.heartbeatPeriodNanos()));
        out.add("  CA Configuration:");
        out.add("   Expiry Duration:", formatDuration(spec.certificateExpiryNanos()));
        out.add("   Force Rotate:", spec.forceRotate());
        if (!spec.externalCas().isEmpty()) {
            out.add("   External CAs:");
        }
        for (SwarmView.ExternalCa external : spec.externalCas()) {
            out.add("     " + external.protocol() + ": " + external.url());
        }
        out.add("  Autolock Managers:", spec.isAutolocked());
        out.add("  Root Rotation In Progress:", cluster.isRootRotationInProgress());
    }

    private static String formatDuration(long nanoseconds) {
        return Durations.human(nanoseconds / NANOS_PER_SECOND);
    }

    private static void appendRuntimes(Lines out, InfoView info) {
        if (info.hasRuntimes()) {
            out.add(" Runtimes:", String.join(" ", info.runtimes().map().keySet()));
            out.add(" Default Runtime:", info.defaultRuntime());
        }
        out.add(" Init Binary:", info.initBinary());
        appendComponentVersion(out, info, "containerd", "ContainerdCommit");
        appendComponentVersion(out, info, "runc", "RuncCommit");
        appendComponentVersion(out, info, "init", "InitCommit");
        if (info.hasSecurityOptions() && !info.securityOptions().isEmpty()) {
            out.add(" Security Options:");
            for (String option : info.securityOptions()) {
                appendSecurityOption(out, option);
            }
        }
    }

    /// Appends the version line of a component such as runc.
    ///
    /// @param path the component's field in `info`
    private static void appendComponentVersion(Lines out, InfoView info, String name, String path) {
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
    private static void appendHost(Lines out, InfoView info) {
        out.addIfPresent(" Kernel Version:", info, "KernelVersion");
        out.addIfPresent(" Operating System:", info, "OperatingSystem");
        out.addIfPresent(" OSType:", info, "OSType");
        out.addIfPresent(" Architecture:", info, "Architecture");
        out.add(" CPUs:", info.cpus());
        out.add(" Total Memory:", Sizes.binary(info.memoryBytes()));
        out.addIfPresent(" Name:", info, "Name");
        out.addIfPresent(" ID:", info, "ID");
        out.add(" Docker Root Dir:", info.dockerRootDir());
        out.add(" Debug Mode:", info.isDebug());
        out.addIfPresent(" HTTP Proxy:", info, "HttpProxy");
        out.addIfPresent(" HTTPS Proxy:", info, "HttpsProxy");
        out.addIfPresent(" No Proxy:", info, "NoProxy");
        if (!info.labels().isEmpty()) {
            out.add(" Labels:");
            for (String label : info.labels()) {
                out.add("  " + label);
            }
        }
    }

    private static void appendRegistries(Lines out, InfoView info) {
        out.add(" Experimental:", info.isExperimentalBuild());
        JsonObject configuration = info.registryConfig();
        var insecure = new TreeSet<String>();
        for (var index : configuration.tree("IndexConfigs").map().entrySet()) {
            if (!JsonObject.of(index.getValue()).isTrue("Secure")) {
                insecure.add(index.getKey());
            }
        }
        if (info.hasRegistryConfig()) {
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
        out.add(" Live Restore Enabled:", info.isLiveRestoreEnabled());
        out.add("");
    }
}
