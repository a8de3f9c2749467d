package io.panal.node.configuration;

import io.panal.api.text.Sizes;
import io.panal.containers.plan.ContainerDefaults;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.LogDriverOptions;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.Runtimes;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Parses the daemon settings that provide defaults for containers.
final class ContainerSettings {
    /// The DNS settings without any override, with which containers resolve names like the host.
    static final NamesPlan HOST_DNS = NamesPlan.of("");

    /// A dummy container for validating the log options at startup.
    private static final LogDriverOptions.ContainerMetadata SAMPLE_CONTAINER =
            new LogDriverOptions.ContainerMetadata("0".repeat(64), "name", "image", "id", Map.of(), List.of());

    /// The field of a `runtimes` entry in `daemon.json` that names the OCI runtime's executable.
    private static final String RUNTIME_PATH_KEY = "path";
    /// The field of a `runtimes` entry in `daemon.json` that names a containerd shim.
    private static final String RUNTIME_TYPE_KEY = "runtimeType";

    private ContainerSettings() {}

    /// Parses the container defaults: logging, ulimits, shared memory, init, CDI directories and runtimes.
    ///
    /// @param resolvers the `resolv.conf` with the containers' DNS servers
    static ContainerDefaults defaults(Configuration configuration, Path resolvers) throws IOException {
        long sharedMemory = configuration.bytes("default-shm-size");
        return new ContainerDefaults(
                parseLogOptions(configuration),
                ulimits(configuration.value("default-ulimits")),
                sharedMemory > 0 ? sharedMemory : ContainerDefaults.DEFAULT.sharedMemoryBytes(),
                new ContainerDefaults.Flags(
                        configuration.isOn("init", false), configuration.isOn("no-new-privileges", false)),
                resolvers,
                deviceDirectories(configuration),
                runtimes(configuration));
    }

    /// Returns the CDI specification directories from `cdi-spec-dirs`, or the defaults. An empty string means no
    /// directories, as in dockerd.
    private static List<Path> deviceDirectories(Configuration configuration) {
        List<String> named = configuration.list("cdi-spec-dirs");
        return named.isEmpty()
                ? ContainerDefaults.DEFAULT.deviceDirectories()
                : named.stream()
                        .filter(directory -> !directory.isBlank())
                        .map(Path::of)
                        .toList();
    }

    /// Parses the settings `runtimes` and `default-runtime`, and rejects an unknown default.
    private static Runtimes runtimes(Configuration configuration) throws IOException {
        Map<String, String> programs = new TreeMap<>();
        for (Map.Entry<String, JsonNode> runtime :
                configuration.value("runtimes").properties()) {
            programs.put(runtime.getKey(), parseRuntime(runtime.getKey(), runtime.getValue()));
        }
        var runtimes = new Runtimes(
                programs, configuration.text("default-runtime").orElseGet(() -> Runtimes.chooseDefault(programs)));
        if (!runtimes.isKnown(runtimes.defaultName())) {
            throw new IOException("default-runtime: this host has no runtime %s; name its program with runtimes"
                    .formatted(runtimes.defaultName()));
        }
        return runtimes;
    }

    /// Validates an entry of `runtimes`, and returns the executable's path or the containerd shim's name.
    private static String parseRuntime(String name, JsonNode runtime) throws IOException {
        String path = runtime.path(RUNTIME_PATH_KEY).asString("");
        String shim = runtime.path(RUNTIME_TYPE_KEY).asString("");
        if (name.equals(Runtimes.RUNC)) {
            throw new IOException("runtimes: the name runc is reserved; give %s another name".formatted(runtime));
        }
        if (path.isEmpty() == shim.isEmpty() || !(shim.isEmpty() || Runtimes.isShim(shim))) {
            throw new IOException(
                    "runtimes: %s needs either the path of a program, or a runtimeType such as io.containerd.runsc.v1"
                            .formatted(name));
        }
        for (Map.Entry<String, JsonNode> more : runtime.properties()) {
            boolean asksNothing =
                    more.getValue().isContainer() && more.getValue().isEmpty();
            if (!List.of(RUNTIME_PATH_KEY, RUNTIME_TYPE_KEY).contains(more.getKey()) && !asksNothing) {
                throw new IOException(
                        "runtimes: %s: %s is not supported: name a script that calls the program with what it needs"
                                .formatted(name, more.getKey()));
            }
        }
        return path + shim;
    }

    /// Parses the default log driver and options. Validates the options at startup, so that an error does not
    /// first appear when a user creates a container.
    private static LogDriverOptions parseLogOptions(Configuration configuration) throws IOException {
        var options = new LogDriverOptions(configuration.text("log-driver").orElse(""), configuration.map("log-opts"));
        try {
            var _ = options.plan(SAMPLE_CONTAINER);
        } catch (ContainersException wrong) {
            throw new IOException("log-driver and log-opts: " + wrong.getMessage(), wrong);
        }
        return options;
    }

    /// Parses the setting `default-ulimits`, and rejects a soft limit above the hard limit.
    private static List<ContainerLimits.Ulimit> ulimits(JsonNode named) throws IOException {
        List<ContainerLimits.Ulimit> ulimits = new ArrayList<>();
        for (Map.Entry<String, JsonNode> limit : named.properties()) {
            long soft = limit.getValue().path("Soft").asLong();
            long hard = limit.getValue().path("Hard").asLong();
            if (hard >= 0 && (soft > hard || soft < 0)) {
                throw new IOException("default-ulimits: %s: the soft limit, %d, is above the hard one, %d"
                        .formatted(limit.getKey(), soft, hard));
            }
            ulimits.add(new ContainerLimits.Ulimit(limit.getKey(), soft, hard));
        }
        return ulimits;
    }

    /// Parses the containers' DNS defaults from `dns`, `dns-search` and `dns-opts`.
    static NamesPlan parseDnsSettings(Configuration configuration) throws IOException {
        for (String server : configuration.list("dns")) {
            try {
                var _ = Cidr.parseAddress(server);
            } catch (IllegalArgumentException wrong) {
                throw new IOException("dns: %s is not an IP address".formatted(server), wrong);
            }
        }
        for (String domain : configuration.list("dns-search")) {
            if (!domain.matches("\\.|[A-Za-z0-9_][A-Za-z0-9_.-]*")) {
                throw new IOException("dns-search: %s is not a valid domain".formatted(domain));
            }
        }
        return HOST_DNS.withDns(
                configuration.list("dns"), configuration.list("dns-search"), configuration.list("dns-opts"));
    }

    /// Returns `cgroup-parent` as an absolute path in the cgroup hierarchy, or empty if unset or `/`.
    static Optional<String> cgroupParent(Configuration configuration) throws IOException {
        Optional<String> group = configuration.text("cgroup-parent").map(text -> "/" + text.replaceAll("^/+|/+$", ""));
        if (group.isPresent() && List.of(group.get().split("/")).contains("..")) {
            throw new IOException("cgroup-parent: %s must be a path without ..".formatted(group.get()));
        }
        return group.filter(path -> !path.equals("/"));
    }

    /// Parses `reserved-memory`, the bytes that containers must leave to the daemon and the host; empty if unset.
    static Optional<Long> reservedMemory(Configuration configuration) throws IOException {
        Optional<String> text = configuration.text("reserved-memory");
        Optional<Long> bytes = text.flatMap(Sizes::parse).filter(size -> size == 0 || size >= 1 << 20);
        if (text.isPresent() && bytes.isEmpty()) {
            throw new IOException(
                    "reserved-memory: %s is neither 0 nor a size such as 512m or 2g".formatted(text.get()));
        }
        return bytes;
    }
}
