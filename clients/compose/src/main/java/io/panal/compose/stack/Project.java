package io.panal.compose.stack;

import io.panal.compose.reading.FileSource;
import java.util.Map;

/// The context for planning one stack: the parsed compose project, and the top-level definitions that services
/// refer to.
///
/// @param name the stack's name
record Project(
        String name,
        ProjectPart root,
        ProjectObjects networks,
        ProjectObjects volumes,
        ProjectObjects configs,
        ProjectObjects secrets,
        CopiedFiles copies,
        Sources sources) {
    /// Creates the context for planning the stack `name` from a parsed compose project.
    static Project of(String name, ProjectPart root, Sources sources) {
        return new Project(
                name,
                root,
                new ProjectObjects(name, root, "networks"),
                new ProjectObjects(name, root, "volumes"),
                new ProjectObjects(name, root, "configs"),
                new ProjectObjects(name, root, "secrets"),
                new CopiedFiles(),
                sources);
    }

    /// The inputs that planning needs from the client's host.
    ///
    /// @param files the reader for the files of configs, secrets and seccomp profiles
    /// @param environment the variables for configs and secrets
    record Sources(FileSource files, ClientHost client, Map<String, String> environment) {}

    /// Returns the reader for the files of configs, secrets and seccomp profiles.
    FileSource files() {
        return sources.files();
    }

    /// Returns access to the host with the compose file, for bind mounts and build contexts.
    ClientHost client() {
        return sources.client();
    }

    /// Returns a name with the stack's prefix, such as `shop_web`.
    String fullName(String service) {
        return name + "_" + service;
    }

    /// Returns a service's name in the swarm: with the stack's prefix, and with dots replaced by hyphens.
    ///
    /// Compose allows dots in a service name, and a swarm does not. The dotted name remains a DNS alias.
    String serviceName(String service) {
        return fullName(service.replace('.', '-'));
    }

    /// Returns a copy of `labels` with `com.docker.stack.namespace` set to the stack's name.
    Map<String, String> withStackLabel(Map<String, String> labels) {
        return networks.withStackLabel(labels);
    }

    /// Converts a compose secret's name in a label's value to the name for the swarm, and marks the secret as
    /// used. A secret without a definition in the compose file counts as external.
    ///
    /// Only a secret with a custom name changes the value. Other values stay as the docker client would send them,
    /// because managers try the stack's prefix on lookup.
    ///
    /// @return the label's value for the swarm
    String resolveSecretInLabel(String secret, ProjectPart labels, String label) {
        if (!root().partsByName("secrets").containsKey(secret)) {
            secrets().requireExisting(secret, labels.place(label));
            return secret;
        }
        var _ = secrets().resolveReference(secret, labels, label);
        return secrets().fullName(secret).equals(fullName(secret))
                ? secret
                : secrets().fullName(secret);
    }
}
