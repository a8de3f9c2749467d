package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainersSettings;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Adds the environment variables of legacy links (`--link`) to a container's specification at each start, because
/// the linked containers' addresses change.
final class LinkVariables {
    /// The file in the container's directory that holds the environment without link variables.
    private static final String ORIGINAL_ENVIRONMENT_FILE = "environment.json";

    /// The environment variables that every container has, and that a link does not pass on.
    private static final Set<String> STANDARD_VARIABLES = Set.of("HOME", "HOSTNAME", "PATH");

    private final ContainersSettings settings;
    /// Reads and updates the containers' OCI specifications in containerd.
    private final ContainerRecords records;

    LinkVariables(ContainersSettings settings, ContainerRecords records) {
        this.settings = settings;
        this.records = records;
    }

    /// Rewrites a container's environment with the current link variables. The container's own variables take
    /// precedence.
    void inject(String id, List<Supervisor.Link> links) throws IOException {
        Path path = settings.directory(id).resolve(ORIGINAL_ENVIRONMENT_FILE);
        if (links.isEmpty() && !Files.exists(path)) {
            return;
        }
        List<String> ownEnvironment = originalEnvironment(id);
        if (!Files.exists(path)) {
            new DurableFile(path).save(JsonMapper.shared().writeValueAsBytes(ownEnvironment));
        }
        List<String> all = new ArrayList<>();
        for (Supervisor.Link link : links) {
            all.addAll(variablesFor(link, originalEnvironment(link.otherId())));
        }
        all.addAll(ownEnvironment);
        Map<String, String> byName = new LinkedHashMap<>();
        all.forEach(pair -> byName.put(pair.split("=", 2)[0], pair));
        var specification = (ObjectNode) records.specification(id);
        ArrayNode variables = specification.withObjectProperty("process").putArray("env");
        byName.values().forEach(variables::add);
        records.updateSpecification(id, JsonMapper.shared().writeValueAsBytes(specification));
    }

    /// Returns a container's environment without the link variables.
    private List<String> originalEnvironment(String id) throws IOException {
        var kept = new DurableFile(settings.directory(id).resolve(ORIGINAL_ENVIRONMENT_FILE)).load();
        JsonNode list = kept.isPresent()
                ? JsonMapper.shared().readTree(kept.get())
                : records.specification(id).at("/process/env");
        return list.valueStream().map(pair -> pair.asString("")).toList();
    }

    /// Returns the `ALIAS_PORT`, `ALIAS_NAME` and `ALIAS_ENV_*` variables for one link.
    ///
    /// @param environment the environment of the linked container
    private static List<String> variablesFor(Supervisor.Link link, List<String> environment) {
        String alias = link.name().substring(link.name().lastIndexOf('/') + 1);
        String prefix = alias.toUpperCase(Locale.ROOT).replace('-', '_');
        List<String> variables = new ArrayList<>();
        // The first port is the lowest one, of TCP if there is any.
        List<String[]> ports = link.ports().stream()
                .map(port -> port.toLowerCase(Locale.ROOT))
                .filter(port -> port.matches("[0-9]{1,5}(/[a-z]+)?"))
                .map(port -> (port.contains("/") ? port : port + "/tcp").split("/", 2))
                .sorted(Comparator.<String[], Boolean>comparing(port -> !port[1].equals("tcp"))
                        .thenComparingInt(port -> Integer.parseInt(port[0])))
                .toList();
        for (String[] port : ports) {
            String url = "%s://%s:%s".formatted(port[1], link.address(), port[0]);
            String name = "%s_PORT_%s_%s".formatted(prefix, port[0], port[1].toUpperCase(Locale.ROOT));
            if (variables.isEmpty()) {
                variables.add(prefix + "_PORT=" + url);
            }
            variables.addAll(List.of(
                    name + "=" + url,
                    name + "_ADDR=" + link.address(),
                    name + "_PORT=" + port[0],
                    name + "_PROTO=" + port[1]));
        }
        variables.add(prefix + "_NAME=" + link.name());
        environment.stream()
                .filter(pair -> !STANDARD_VARIABLES.contains(pair.split("=", 2)[0]))
                .forEach(pair -> variables.add(prefix + "_ENV_" + pair));
        return variables;
    }
}
