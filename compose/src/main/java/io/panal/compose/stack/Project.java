package io.panal.compose.stack;

import io.panal.compose.reading.FileSource;
import java.util.Map;

/// The input of a plan, with the definitions that services use.
///
/// @param name the name of the stack
record Project(
        String name,
        ProjectPart root,
        ProjectObjects networks,
        ProjectObjects volumes,
        ProjectObjects configs,
        ProjectObjects secrets,
        CopiedFiles copies,
        Sources sources) {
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

    /// What a plan needs from the client's host.
    ///
    /// @param files reads the files of configs, secrets and seccomp profiles
    /// @param environment variables for configs and secrets
    record Sources(FileSource files, ClientHost client, Map<String, String> environment) {}

    FileSource files() {
        return sources.files();
    }

    ClientHost client() {
        return sources.client();
    }

    /// Such as `shop_web`.
    String fullName(String service) {
        return name + "_" + service;
    }

    /// Compose allows dots in the name of a service, and a swarm does not. The name with dots stays a DNS name.
    String serviceName(String service) {
        return fullName(service.replace('.', '-'));
    }

    Map<String, String> withStackLabel(Map<String, String> labels) {
        return networks.withStackLabel(labels);
    }

    /// Makes the secret that a label names a part of the stack. Managers try the stack's prefix themselves, so the
    /// label stays as the stock client sends it, unless the secret has another name.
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
