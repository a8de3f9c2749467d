package io.panal.images.outside;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Holds the HTTP proxies, trusted CAs and client certificates for connections to servers outside the swarm.
public final class OutboundSettings {
    /// Docker's standard directory for per-registry CA and client certificates.
    private static final Path DOCKER_CERTIFICATES_DIRECTORY = Path.of("/etc/docker/certs.d");

    /// The process-wide settings, taken from the environment variables and the daemon's overrides.
    private static volatile OutboundSettings ofProcess =
            new OutboundSettings(System.getenv(), DOCKER_CERTIFICATES_DIRECTORY);

    static {
        // By default the JDK keeps a password from a proxy when it asks for a tunnel. It reads this setting once.
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    /// The environment variables from which proxy and CA settings are read.
    private final Map<String, String> environment;
    /// The directory with per-registry certificates, normally `/etc/docker/certs.d`.
    private final Path certificates;

    /// Creates settings from environment variables and a directory like `/etc/docker/certs.d`.
    ///
    /// @param environment the environment variables, as in [System#getenv]
    /// @param certificates the directory with a subdirectory for each registry that has separate certificates
    public OutboundSettings(Map<String, String> environment, Path certificates) {
        this.environment = Map.copyOf(environment);
        this.certificates = certificates;
    }

    /// Returns the proxy and CA settings from this process's environment variables, including the changes of
    /// [#override].
    public static OutboundSettings ofProcess() {
        return ofProcess;
    }

    /// Returns settings without any proxy, for connections to servers that Panal has started itself.
    public static OutboundSettings direct() {
        return new OutboundSettings(Map.of(), DOCKER_CERTIFICATES_DIRECTORY);
    }

    /// Overrides environment variables in the process-wide settings, as dockerd does with the configured values at
    /// startup. Java cannot change the real environment.
    public static void override(Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.putAll(variables);
        ofProcess = new OutboundSettings(environment, DOCKER_CERTIFICATES_DIRECTORY);
    }

    /// Returns the HTTP proxies that the environment variables configure.
    public Proxies proxies() {
        return new Proxies(environment);
    }

    /// Returns the environment variables that make a child process use the same proxies and the same trusted CAs.
    public Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>(proxies().variables());
        for (String name : List.of(SystemCas.FILE_VARIABLE, SystemCas.DIRECTORIES_VARIABLE)) {
            String value = environment.getOrDefault(name, "");
            if (!value.isEmpty()) {
                variables.put(name, value);
            }
        }
        return variables;
    }

    /// Returns the locator of the host's trusted CA files, honouring `SSL_CERT_FILE` and `SSL_CERT_DIR`.
    SystemCas systemCas() {
        return new SystemCas(environment);
    }

    /// Returns the directory with per-registry certificates, normally `/etc/docker/certs.d`.
    Path certificates() {
        return certificates;
    }
}
