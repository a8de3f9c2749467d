package io.panal.proxy.keepalived;

import io.panal.core.agent.AddressOrder;
import io.panal.core.codec.Codec;
import io.panal.kernel.disk.PathIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// Reads and writes the directory through which the daemon, `watch.sh` and keepalived exchange the configuration
/// and state of a moving address.
record KeepalivedFiles(Path directory) {
    private static final long LOG_BYTES_MAX = 256 << 10;

    /// The saved desired state of a moving address, from which the next daemon resumes.
    ///
    /// @param boot the identity of the running kernel and network namespace, because the directory may outlast
    ///     both
    /// @param peers the addresses to which the holder sends VRRP advertisements
    /// @param hasRoutes whether the swarm has routes, which the node's proxy must serve
    record StoredOrder(String boot, AddressOrder order, List<String> peers, boolean hasRoutes) {}

    /// Returns a string that identifies this boot and this process's network namespace.
    static String readBootIdentity() throws IOException {
        return PathIdentity.of(Path.of("/proc/self/ns/net"));
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    /// Reads the saved order. Returns empty if the file is unreadable or from another boot.
    Optional<StoredOrder> load() {
        try {
            StoredOrder stored = Codec.BINARY.read(Files.readAllBytes(path("order")), StoredOrder.class);
            return stored.boot().equals(readBootIdentity()) ? Optional.of(stored) : Optional.empty();
        } catch (IOException | Codec.Malformed _) {
            return Optional.empty();
        }
    }

    /// Saves an order, and writes the files for `watch.sh` and keepalived. A changed configuration is validated
    /// with `keepalived --config-test` before a reload is requested.
    ///
    /// @param device the name of the interface for VRRP
    void store(StoredOrder stored, String device) throws IOException, InterruptedException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        write("order", Codec.BINARY.write(stored));
        write("hook", stored.order().hook().map(KeepalivedFiles::curlOptions).orElse(""));
        if (stored.hasRoutes()) {
            write("routes", "");
        } else {
            Files.deleteIfExists(path("routes"));
        }
        String configuration = renderConfiguration(stored, device);
        if (!configuration.strip().equals(read("vrrp.conf"))) {
            write("next.conf", configuration);
            Programs.run(
                    "keepalived",
                    "--config-test",
                    "--use-file",
                    path("next.conf").toString());
            Files.move(path("next.conf"), path("vrrp.conf"), StandardCopyOption.ATOMIC_MOVE);
            write("reload", "");
        }
    }

    private String renderConfiguration(StoredOrder stored, String device) throws IOException {
        AddressOrder order = stored.order();
        // Without a peer keepalived would use multicast. Packets to the moving address stay on its holder.
        return resource("vrrp.conf")
                .replace("@DIRECTORY@", directory.toString())
                .replace("@DEVICE@", device)
                .replace("@ROUTER_ID@", Integer.toString(order.routerId()))
                .replace("@SOURCE@", order.source())
                .replace(
                        "@PEERS@",
                        stored.peers().isEmpty()
                                ? order.address()
                                : stored.peers().stream().sorted().collect(Collectors.joining("\n        ")))
                .replace("@ADDRESS@", withHostPrefix(order.address()));
    }

    static String withHostPrefix(String address) {
        return address + (address.contains(":") ? "/128" : "/32");
    }

    /// Formats a hook's HTTP request as a curl configuration file. A file keeps the secrets off the command line,
    /// which every user can read.
    private static String curlOptions(AddressOrder.Hook hook) {
        boolean hasBody = !hook.body().isEmpty() || !hook.method().equals("GET");
        return formatCurlOption("request", hook.method())
                + formatCurlOption("url", hook.url())
                + hook.headers().stream()
                        .map(header -> formatCurlOption("header", header))
                        .collect(Collectors.joining())
                + (hasBody ? formatCurlOption("data-raw", hook.body()) : "");
    }

    private static String formatCurlOption(String name, String text) {
        return name + " = \""
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r") + "\"\n";
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(KeepalivedFiles.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Returns the trimmed content of a file in the address's directory, or an empty string if the file is
    /// missing.
    String read(String name) throws IOException {
        return Files.exists(path(name)) ? Files.readString(path(name)).strip() : "";
    }

    void write(String name, String text) throws IOException {
        write(name, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Replaces a file in the address's directory atomically.
    private void write(String name, byte[] content) throws IOException {
        Files.move(Files.write(path("draft"), content), path(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Empties keepalived's log if the file exceeds [#LOG_BYTES_MAX], because the directory is in memory.
    void limitLog() throws IOException {
        if (path("log").toFile().length() > LOG_BYTES_MAX) {
            Files.write(path("log"), new byte[0]);
        }
    }
}
