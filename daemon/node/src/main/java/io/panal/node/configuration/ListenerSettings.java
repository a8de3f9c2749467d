package io.panal.node.configuration;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the daemon settings for the Engine API's sockets, TLS and the metrics address.
final class ListenerSettings {
    /// Splits a `--host` value into the scheme and the remainder.
    private static final Pattern ADDRESS = Pattern.compile("(unix|tcp|fd)://(.*)");
    private static final Pattern HOST_AND_PORT = Pattern.compile("\\[?([^\\[\\]]*?)]?:([0-9]{1,5})");
    /// The names of the daemon settings for the CA, certificate and key files, in that order.
    private static final List<String> TLS_FILES = List.of("tlscacert", "tlscert", "tlskey");

    private ListenerSettings() {}

    /// Parses the settings for the daemon's listen addresses, TLS and socket group.
    ///
    /// @param run the directory of the default `docker.sock`
    static DaemonOptions.Sockets sockets(Configuration configuration, Path run) throws IOException {
        Optional<DaemonOptions.TlsFiles> tls = tls(configuration);
        List<String> hosts = new ArrayList<>();
        for (String host : configuration.list("hosts")) {
            hosts.add(normalizeHost(host, run, tls.isPresent()));
        }
        return new DaemonOptions.Sockets(
                hosts.isEmpty() ? List.of(defaultSocket(run)) : hosts,
                tls,
                configuration.text("group").orElse("docker"),
                metrics(configuration));
    }

    /// Parses `metrics-addr`, the listen address for Prometheus metrics; empty if unset.
    private static Optional<InetSocketAddress> metrics(Configuration configuration) throws IOException {
        Optional<String> text = configuration.text("metrics-addr");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher address = HOST_AND_PORT.matcher(text.get());
        if (!address.matches()) {
            throw new IOException(
                    "metrics-addr: %s is not an address with a port, such as 127.0.0.1:9323".formatted(text.get()));
        }
        String name = address.group(1).isEmpty() ? "0.0.0.0" : address.group(1);
        return Optional.of(new InetSocketAddress(name, Integer.parseInt(address.group(2))));
    }

    /// Returns the `unix://` URL of `docker.sock` in the given runtime directory.
    private static String defaultSocket(Path run) {
        return "unix://" + run.resolve("docker.sock");
    }

    /// Validates a `--host` address, and fills in defaults like dockerd: the default Unix socket, or port 2376
    /// with TLS and 2375 without.
    private static String normalizeHost(String text, Path run, boolean usesTls) throws IOException {
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches()) {
            throw new IOException(
                    "invalid bind address (%s): it must begin with unix://, tcp:// or fd://".formatted(text));
        }
        String where = address.group(2);
        return switch (address.group(1)) {
            case "unix" -> where.isEmpty() ? defaultSocket(run) : text;
            case "tcp" -> {
                String complete = where.matches(".*:[0-9]{1,5}") ? where : where + ":" + (usesTls ? 2376 : 2375);
                yield "tcp://" + (complete.startsWith(":") ? "0.0.0.0" + complete : complete);
            }
            default -> text;
        };
    }

    /// Returns the configured CA, certificate and key files, or empty if TLS is off.
    private static Optional<DaemonOptions.TlsFiles> tls(Configuration configuration) throws IOException {
        if (!configuration.isOn("tls", false) && !configuration.isOn("tlsverify", false)) {
            return Optional.empty();
        }
        List<Path> files = new ArrayList<>();
        for (String file : TLS_FILES) {
            files.add(configuration
                    .text(file)
                    .map(Path::of)
                    .orElseThrow(() -> new IOException(
                            "TLS needs --tlscacert, --tlscert and --tlskey; --%s is missing".formatted(file))));
        }
        return Optional.of(new DaemonOptions.TlsFiles(files.getFirst(), files.get(1), files.getLast()));
    }
}
