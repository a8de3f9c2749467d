package io.panal.node.engine.containers;

import io.panal.api.codec.Codec;
import io.panal.api.request.BlankFields;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ExtraLimits;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.LogDriverOptions;
import io.panal.containers.plan.LogPlan;
import io.panal.containers.plan.Runtimes;
import io.panal.containers.plan.SecurityPlan;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerDetails;
import io.panal.node.host.HostFacts;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a container's `HostConfig` to the JSON of the Engine API. The JSON has every field of dockerd, because
/// clients read fields without checking for absence.
final class HostConfigs {
    /// The `HostConfig` fields that `docker inspect` shows as null when unset.
    private static final List<String> NULL_BY_DEFAULT_FIELDS = List.of(
            "Binds",
            "VolumesFrom",
            "ExtraHosts",
            "Links",
            "SecurityOpt",
            "DeviceCgroupRules",
            "DeviceRequests",
            "MemorySwappiness");
    /// The fields that default to an empty array. Docker's client sends these lists empty, and omits the other
    /// lists.
    private static final List<String> EMPTY_LIST_FIELDS = List.of(
            "Dns",
            "DnsOptions",
            "DnsSearch",
            "BlkioWeightDevice",
            "BlkioDeviceReadBps",
            "BlkioDeviceWriteBps",
            "BlkioDeviceReadIOps",
            "BlkioDeviceWriteIOps",
            "Devices");
    /// The `HostConfig` fields that `docker inspect` shows as an empty string when unset.
    private static final List<String> EMPTY_STRING_FIELDS = List.of(
            "ContainerIDFile",
            "VolumeDriver",
            "Cgroup",
            "PidMode",
            "UTSMode",
            "CgroupParent",
            "CpusetCpus",
            "CpusetMems");
    /// The `HostConfig` fields that `docker inspect` shows as 0 when unset.
    private static final List<String> ZERO_BY_DEFAULT_FIELDS = List.of(
            "OomScoreAdj",
            "CpuShares",
            "BlkioWeight",
            "CpuPeriod",
            "CpuQuota",
            "CpuRealtimePeriod",
            "CpuRealtimeRuntime",
            "MemoryReservation",
            "MemorySwap",
            "CpuCount",
            "CpuPercent",
            "IOMaximumIOps",
            "IOMaximumBandwidth");

    private HostConfigs() {}

    /// Returns `HostConfig` of an inspected container: the defaults, overridden by the requested values and then
    /// by the values in effect.
    static ObjectNode toJson(ContainerPlan plan, ContainerDetails details) {
        ObjectNode node = defaults(details.isOfTask() ? "" : "no");
        for (var field : Codec.JSON.tree(details.hostConfig()).properties()) {
            if (!BlankFields.isBlank(field.getValue())) {
                node.set(field.getKey(), field.getValue());
            }
        }
        HostPlan host = plan.host();
        node.set("LogConfig", logConfigJson(host.log(), node.path("LogConfig")));
        if (!details.hostConfig().files().tmpfs().isEmpty()) {
            node.set("Tmpfs", Codec.JSON.tree(details.hostConfig().files().tmpfs()));
        }
        node.put("NetworkMode", details.displayNetworkMode());
        node.put("UsernsMode", details.hostConfig().namespaces().usernsMode());
        node.put("Isolation", details.hostConfig().namespaces().isolation());
        node.put("AutoRemove", details.isAutoRemoved());
        node.put("ReadonlyRootfs", host.security().readOnly());
        node.put("Privileged", host.security().privileged());
        putListOrNull(node, "CapAdd", host.security().capabilitiesAdded());
        putListOrNull(node, "CapDrop", host.security().capabilitiesDropped());
        putListOrNull(node, "GroupAdd", host.security().groups());
        if (host.security().sysctls().isEmpty()) {
            node.remove("Sysctls");
        } else {
            node.set("Sysctls", Codec.JSON.tree(host.security().sysctls()));
        }
        ArrayNode ulimits = node.putArray("Ulimits");
        for (ContainerLimits.Ulimit limit : host.limits().ulimits()) {
            ulimits.addObject()
                    .put("Name", limit.name())
                    .put("Hard", limit.hard())
                    .put("Soft", limit.soft());
        }
        node.put("ShmSize", host.limits().sharedMemoryBytes());
        node.put(
                "Runtime",
                host.isolation()
                        .further()
                        .flatMap(IsolationPlan.ExtraSettings::runtime)
                        .orElse(Runtimes.RUNC));
        node.put("Memory", host.limits().memoryBytes());
        putExtraLimits(node, host.limits());
        putIsolationFields(node, host);
        if (host.limits().pids() == 0) {
            node.putNull("PidsLimit");
        } else {
            node.put("PidsLimit", Math.max(0, host.limits().pids()));
        }
        if (host.init()) {
            node.put("Init", true);
        }
        return node;
    }

    /// Writes the swap, memory reservation, block I/O and CPU settings into the `HostConfig` JSON.
    private static void putExtraLimits(ObjectNode node, ContainerLimits limits) {
        ExtraLimits extraLimits = limits.extraLimits();
        // The default is as much swap as memory.
        node.put("MemorySwap", extraLimits.swapBytes() == 0 ? 2 * limits.memoryBytes() : extraLimits.swapBytes());
        node.put("MemoryReservation", extraLimits.reservedBytes());
        if (extraLimits.swappiness().isPresent()) {
            node.put("MemorySwappiness", extraLimits.swappiness().get());
        } else {
            node.putNull("MemorySwappiness");
        }
        node.put("BlkioWeight", extraLimits.diskWeight().orElse(0));
        node.put("CpuShares", extraLimits.cpuShares());
        node.put("CpuPeriod", extraLimits.periodMicros());
        node.put("CpusetCpus", extraLimits.cpus());
        node.put("CpusetMems", extraLimits.memoryNodes());
        // A limit that was set as a quota is shown as one: a request with both would be refused when a client
        // recreates the container.
        node.put("NanoCpus", node.path("CpuQuota").asLong(0) > 0 ? 0 : Math.max(0, limits.nanoCpus()));
    }

    /// Writes the cgroup namespace mode, OOM score, and masked and read-only paths into the `HostConfig` JSON.
    private static void putIsolationFields(ObjectNode node, HostPlan host) {
        IsolationPlan isolation = host.isolation();
        boolean isOwn = isolation.privateCgroupNamespace().orElse(HostFacts.isCgroupUnified());
        node.put("CgroupnsMode", isOwn ? "private" : "host");
        node.put("OomScoreAdj", isolation.killScore());
        if (host.security().privileged()) {
            node.putNull("MaskedPaths");
            node.putNull("ReadonlyPaths");
            return;
        }
        IsolationPlan.Paths paths =
                isolation.paths().orElse(new IsolationPlan.Paths(SecurityPlan.MASKED, SecurityPlan.READ_ONLY));
        node.set("MaskedPaths", Codec.JSON.tree(paths.masked()));
        node.set("ReadonlyPaths", Codec.JSON.tree(paths.readOnly()));
    }

    /// Returns the `HostConfig` of a container that was created without any options.
    private static ObjectNode defaults(String restartPolicy) {
        ObjectNode node = JsonBodies.object();
        NULL_BY_DEFAULT_FIELDS.forEach(node::putNull);
        EMPTY_LIST_FIELDS.forEach(node::putArray);
        EMPTY_STRING_FIELDS.forEach(key -> node.put(key, ""));
        ZERO_BY_DEFAULT_FIELDS.forEach(key -> node.put(key, 0));
        node.putObject("PortBindings");
        node.putObject("RestartPolicy").put("Name", restartPolicy).put("MaximumRetryCount", 0);
        node.put("PublishAllPorts", false);
        node.put("OomKillDisable", false);
        node.put("IpcMode", "private");
        node.putArray("ConsoleSize").add(0).add(0);
        return node;
    }

    /// Writes the strings as a JSON array, or null for an empty collection.
    private static void putListOrNull(ObjectNode node, String key, Collection<String> words) {
        if (words.isEmpty()) {
            node.putNull(key);
        } else {
            node.set(key, Codec.JSON.tree(words));
        }
    }

    /// Returns `HostConfig.LogConfig`, and takes from the plan the values that the user has not set.
    ///
    /// @param requestedConfig the user's log options
    private static ObjectNode logConfigJson(LogPlan plan, JsonNode requestedConfig) {
        ObjectNode log = JsonBodies.object();
        String driver = requestedConfig.path("Type").asString("");
        log.put("Type", driver.isEmpty() ? plan.kept() ? "json-file" : "none" : driver);
        if (requestedConfig.path("Config") instanceof ObjectNode options) {
            log.set("Config", options.deepCopy());
            return log;
        }
        ObjectNode options = log.putObject("Config");
        if (LogDriverOptions.isDefaultRotation(plan)) {
            return log;
        }
        if (plan.maxBytes() > 0) {
            options.put("max-size", Long.toString(plan.maxBytes()));
        }
        if (plan.maxFiles() > 1) {
            options.put("max-file", Integer.toString(plan.maxFiles()));
        }
        return log;
    }
}
