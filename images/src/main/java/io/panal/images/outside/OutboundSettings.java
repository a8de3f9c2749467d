package io.panal.images.outside;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The settings for connections to servers outside the swarm.
public final class OutboundSettings {
    private static final Path DOCKER_CERTIFICATES_DIRECTORY = Path.of("/etc/docker/certs.d");

    private static volatile OutboundSettings ofProcess = new OutboundSettings(System.getenv(), DOCKER_CERTIFICATES_DIRECTORY);

    static {
        // By default the JDK keeps a password from a proxy when it asks for a tunnel. It reads this setting once.
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    private final Map<String, String> environment;
    private final Path certificates;

    /// @param environment the variables, as in [System#getenv]
    /// @param certificates has a directory for each registry with certificates of its own
    public OutboundSettings(Map<String, String> environment, Path certificates) {
        this.environment = Map.copyOf(environment);
        this.certificates = certificates;
    }

    /// The settings in this process's environment.
    public static OutboundSettings ofProcess() {
        return ofProcess;
    }

    /// Settings without any proxy, for servers that this program has started itself.
    public static OutboundSettings direct() {
        return new OutboundSettings(Map.of(), DOCKER_CERTIFICATES_DIRECTORY);
    }

    /// Replaces variables of this process's environment, as dockerd does with its settings when it starts. Java
    /// cannot change the real environment.
    public static void override(Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.putAll(variables);
        ofProcess = new OutboundSettings(environment, DOCKER_CERTIFICATES_DIRECTORY);
    }

    public Proxies proxies() {
        return new Proxies(environment);
    }

    /// The variables that make another program use the same proxies and the same authorities.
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

    SystemCas systemCas() {
        return new SystemCas(environment);
    }

    Path certificates() {
        return certificates;
    }
}
