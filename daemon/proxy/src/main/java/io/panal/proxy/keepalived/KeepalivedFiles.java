package io.panal.proxy.keepalived;

import io.panal.api.codec.Codec;
import io.panal.core.agent.AddressOrder;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Reads and writes the configuration and state files of a moving address. The daemon, `watch.sh` and keepalived
/// share the directory.
record KeepalivedFiles(Path directory) {
    private static final long LOG_BYTES_MAX = 256 << 10;

    /// Matches the URL of a request that starts an action at Hetzner or DigitalOcean, and captures the API's root.
    /// Both report the progress at `ROOT/actions/ID`.
    private static final Pattern ACTION_REQUEST = Pattern.compile("(.+/v[0-9]+)/[^/]+/[^/]+/actions(/[^/]*)?");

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

    /// Returns the path of a file in this keepalived's directory.
    Path path(String name) {
        return directory.resolve(name);
    }

    /// Reads the saved desired state of the moving address. Returns empty if the file is unreadable or from
    /// another boot.
    Optional<StoredOrder> load() {
        try {
            StoredOrder stored = Codec.BINARY.read(Files.readAllBytes(path("order")), StoredOrder.class);
            return stored.boot().equals(readBootIdentity()) ? Optional.of(stored) : Optional.empty();
        } catch (IOException | Codec.Malformed _) {
            return Optional.empty();
        }
    }

    /// Saves the leader's desired configuration of a moving address, and writes the files for keepalived and the
    /// supervisor script `watch.sh`. A changed configuration is validated with `keepalived --config-test` before a
    /// reload is requested.
    ///
    /// @param device the name of the interface for VRRP
    void store(StoredOrder stored, String device) throws IOException, InterruptedException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        write("order", Codec.BINARY.write(stored));
        storeHook(stored.order().hook());
        if (stored.hasRoutes()) {
            write("routes", "");
        } else {
            Files.deleteIfExists(path("routes"));
        }
        // From here on `watch.sh` chooses the address's interface.
        if (read("address.conf").isEmpty()) {
            write("address.conf", withHostPrefix(stored.order().address()) + "\n");
        }
        String configuration = renderConfiguration(stored, device);
        if (!configuration.strip().equals(read("vrrp.conf"))) {
            write("next.conf", configuration);
            testConfiguration("next.conf");
            Files.move(path("next.conf"), path("vrrp.conf"), StandardCopyOption.ATOMIC_MOVE);
            write("reload", "");
        }
    }

    /// Fails unless the installed keepalived accepts a configuration file of this directory.
    void testConfiguration(String name) throws IOException, InterruptedException {
        Programs.run("keepalived", "--config-test", "--use-file", path(name).toString());
    }

    /// Writes the script that sends the hook, and curl's options for the request and for the queries of its action.
    void storeHook(Optional<AddressOrder.Hook> hook) throws IOException {
        Optional<String> actions = hook.map(request -> ACTION_REQUEST.matcher(request.url()))
                .filter(Matcher::matches)
                .map(url -> url.group(1) + "/actions/");
        write("hook.sh", resource("hook.sh"));
        write("action-url", actions.orElse(""));
        write("action", hook.map(KeepalivedFiles::formatHeaders).orElse(""));
        write("hook", hook.map(KeepalivedFiles::curlOptions).orElse(""));
    }

    /// Fills in the template of keepalived's `vrrp.conf`, for VRRP on the given network interface.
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
                                : stored.peers().stream().sorted().collect(Collectors.joining("\n        ")));
    }

    /// Appends `/32` to an IPv4 address, or `/128` to an IPv6 address.
    static String withHostPrefix(String address) {
        return address + (address.contains(":") ? "/128" : "/32");
    }

    /// Formats a hook's HTTP request as a curl configuration file. A file keeps the secrets off the command line,
    /// which every user can read.
    private static String curlOptions(AddressOrder.Hook hook) {
        boolean hasBody = !hook.body().isEmpty() || !hook.method().equals("GET");
        return formatCurlOption("request", hook.method())
                + formatCurlOption("url", hook.url())
                + formatHeaders(hook)
                + (hasBody ? formatCurlOption("data-raw", hook.body()) : "");
    }

    private static String formatHeaders(AddressOrder.Hook hook) {
        return hook.headers().stream()
                .map(header -> formatCurlOption("header", header))
                .collect(Collectors.joining());
    }

    /// Formats a line of a curl configuration file, with the value quoted and escaped.
    private static String formatCurlOption(String name, String text) {
        return name + " = \""
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r") + "\"\n";
    }

    /// Reads a script or template from the classpath.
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

    /// Replaces a file in this keepalived's directory atomically.
    void write(String name, String text) throws IOException {
        write(name, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Replaces a file unless it has this text already.
    void update(String name, String text) throws IOException {
        if (!Files.exists(path(name)) || !read(name).equals(text.strip())) {
            write(name, text);
        }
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
