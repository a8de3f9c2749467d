package io.panal.compose.stack;

import io.panal.api.model.ContainerSpec.ConfigReference;
import io.panal.api.model.ContainerSpec.FileTarget;
import io.panal.api.model.ContainerSpec.SecretReference;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Converts a compose service's `configs` and `secrets` to references with the path, owner and mode of each file
/// in the container.
final class FileTargets {
    /// The permissions of a mounted config or secret without `mode`.
    private static final int DEFAULT_FILE_MODE = 0444;

    /// The container directory for secrets whose target is a bare file name.
    private static final String SECRETS_DIRECTORY = "/run/secrets/";

    private FileTargets() {}

    /// Returns the service's config references, each with the file's path, owner and mode, sorted by name.
    static List<ConfigReference> configs(ProjectPart service, Project project) {
        ProjectObjects configs = project.configs();
        return service.parts("configs").stream()
                .filter(part -> isDefined(part, configs))
                .map(part -> new ConfigReference(
                        Optional.of(file(part, configTarget(part))), "", configs.fullName(source(part))))
                .sorted(Comparator.comparing(ConfigReference::configName))
                .toList();
    }

    /// Returns the service's secret references, each with the file's path, owner and mode, sorted by name.
    static List<SecretReference> secrets(ProjectPart service, Project project) {
        ProjectObjects secrets = project.secrets();
        return service.parts("secrets").stream()
                .filter(part -> isDefined(part, secrets))
                .map(part -> new SecretReference(
                        Optional.of(file(part, secretTarget(part))), "", secrets.fullName(source(part))))
                .sorted(Comparator.comparing(SecretReference::secretName))
                .toList();
    }

    /// Returns whether the compose project defines the referenced config or secret. Marks the definition as used,
    /// or else reports an error.
    private static boolean isDefined(ProjectPart part, ProjectObjects defined) {
        return defined.resolveReference(source(part), part, "source").isPresent();
    }

    /// Returns the name under which the compose file defines the referenced config or secret.
    private static String source(ProjectPart part) {
        return part.text("source").orElse("");
    }

    /// Returns a config's target as the docker client sends the target: the default path in `/` is shortened to
    /// the bare name.
    private static String configTarget(ProjectPart part) {
        String target = part.text("target").orElse(source(part));
        return target.equals("/" + source(part)) ? source(part) : target;
    }

    /// Returns a secret's target as the docker client sends the target: a path directly in `/run/secrets` is
    /// shortened to the bare name.
    private static String secretTarget(ProjectPart part) {
        String target = part.text("target").orElse(source(part));
        String name = target.startsWith(SECRETS_DIRECTORY) ? target.substring(SECRETS_DIRECTORY.length()) : target;
        return name.isEmpty() || name.contains("/") ? target : name;
    }

    /// Returns the path, owner and mode of a config or secret in the container. The defaults are root and `0444`.
    private static FileTarget file(ProjectPart part, String target) {
        return new FileTarget(
                target,
                part.text("uid").orElse("0"),
                part.text("gid").orElse("0"),
                part.fileMode("mode").orElse(DEFAULT_FILE_MODE));
    }
}
