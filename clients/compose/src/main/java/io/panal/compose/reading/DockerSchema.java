package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Set;

/// Recognizes compose files that `docker stack deploy` refuses, and that therefore were not written for it.
///
/// Source: `docker stack config` of version 28.2, with which `DockerReaderTest` compares samples.
final class DockerSchema {
    private static final Set<String> TOP_LEVEL_KEYS = split("version services networks volumes secrets configs");
    private static final Set<String> SERVICE_KEYS = split("""
            build cap_add cap_drop cgroup_parent cgroupns_mode command configs container_name credential_spec depends_on
            deploy devices dns dns_search domainname entrypoint env_file environment expose external_links extra_hosts
            healthcheck hostname image init ipc isolation labels links logging mac_address network_mode networks
            oom_score_adj pid ports privileged read_only restart secrets security_opt shm_size stdin_open
            stop_grace_period stop_signal sysctls tmpfs tty ulimits user userns_mode volumes working_dir""");
    private static final Set<String> PORT_KEYS = split("mode protocol published target");
    private static final Set<String> NETWORK_KEYS =
            split("attachable driver driver_opts external internal ipam labels name");
    private static final Set<String> ATTACHMENT_KEYS = split("aliases driver_opts ipv4_address ipv6_address");

    private DockerSchema() {}

    private static Set<String> split(String words) {
        return Set.of(words.split("\\s+"));
    }

    /// Returns false if a file, as it is written, has something that only Compose knows.
    static boolean mayAccept(Mapping file) {
        Mapping services = file.mappingAt("services");
        return hasOnly(file, TOP_LEVEL_KEYS)
                && allHaveOnly(file.mappingAt("networks"), NETWORK_KEYS)
                && services.entries().keySet().stream()
                        .map(services::mappingAt)
                        .allMatch(DockerSchema::mayAcceptService);
    }

    private static boolean mayAcceptService(Mapping service) {
        List<Tree> ports = service.items("ports");
        return hasOnly(service, SERVICE_KEYS)
                && service.mappingAt("depends_on").entries().isEmpty()
                && allHaveOnly(service.mappingAt("networks"), ATTACHMENT_KEYS)
                && service.items("env_file").stream().noneMatch(Mapping.class::isInstance)
                && ports.stream().allMatch(port -> !(port instanceof Mapping keys) || hasOnly(keys, PORT_KEYS));
    }

    /// Returns false if a line of an `env_file`, read literally, gives a name with a space, as `export A=1` does.
    static boolean acceptsVariables(Mapping project) {
        Mapping services = project.mappingAt("services");
        return services.entries().keySet().stream()
                .flatMap(name -> services.mappingAt(name).mappingAt("environment").entries().keySet().stream())
                .noneMatch(variable -> variable.contains(" "));
    }

    private static boolean allHaveOnly(Mapping byName, Set<String> keys) {
        return byName.entries().keySet().stream().allMatch(name -> hasOnly(byName.mappingAt(name), keys));
    }

    private static boolean hasOnly(Mapping mapping, Set<String> keys) {
        return mapping.entries().keySet().stream().allMatch(key -> keys.contains(key) || key.startsWith("x-"));
    }
}
