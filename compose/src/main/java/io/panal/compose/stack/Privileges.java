package io.panal.compose.stack;

import io.panal.compose.reading.FileSource.Result;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.ContainerSpec.Privileges.Profile;
import io.panal.core.model.ContainerSpec.Privileges.SelinuxContext;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Converts a compose service's `security_opt`, `cap_add` and `cap_drop` for the container spec.
final class Privileges {
    private static final int SECCOMP_PROFILE_BYTES_MAX = 1 << 20;
    private static final String ALL_CAPABILITIES = "ALL";
    private static final String UNCONFINED = "unconfined";

    private final ProjectPart service;
    private final Project project;
    private boolean noNewPrivileges;
    private Optional<SelinuxContext> selinux = Optional.empty();
    private Optional<Profile> seccomp = Optional.empty();
    private Optional<Profile> appArmor = Optional.empty();

    private Privileges(ProjectPart service, Project project) {
        this.service = service;
        this.project = project;
    }

    static ContainerSpec.Privileges plan(ProjectPart service, Project project) {
        var privileges = new Privileges(service, project);
        service.texts("security_opt").forEach(privileges::applySecurityOption);
        return new ContainerSpec.Privileges(
                Optional.empty(),
                privileges.selinux,
                privileges.seccomp,
                privileges.appArmor,
                privileges.noNewPrivileges);
    }

    /// Parses one item of `security_opt`, and stores the setting or reports an error.
    ///
    /// @param option the name and value, separated by `=` or `:`
    private void applySecurityOption(String option) {
        String[] pair = option.split("[=:]", 2);
        String value = pair.length == 2 ? pair[1] : "true";
        switch (pair[0]) {
            case "no-new-privileges" -> noNewPrivileges = !value.equals("false");
            case "seccomp" -> seccomp = loadSeccompProfile(value);
            case "apparmor" -> appArmor = appArmor(value);
            case "label" -> selinux = selinux(value);
            default ->
                reportUnsupported(
                        option, "use no-new-privileges, seccomp=FILE, seccomp=unconfined or apparmor=unconfined");
        }
    }

    private void reportUnsupported(String option, String advice) {
        service.reportError("security_opt", "\"%s\" is not available for services: %s".formatted(option, advice));
    }

    private Optional<Profile> loadSeccompProfile(String value) {
        if (value.equals(UNCONFINED)) {
            return Optional.of(new Profile(UNCONFINED, ""));
        }
        if (project.files().read(value, SECCOMP_PROFILE_BYTES_MAX) instanceof Result.Content content) {
            return Optional.of(new Profile("custom", Base64.getEncoder().encodeToString(content.bytes())));
        }
        service.reportError("security_opt", "cannot read the seccomp profile %s".formatted(value));
        return Optional.empty();
    }

    private Optional<Profile> appArmor(String value) {
        return switch (value) {
            case UNCONFINED -> Optional.of(new Profile("disabled", ""));
            case "docker-default" -> Optional.of(new Profile("default", ""));
            default -> {
                reportUnsupported(
                        "apparmor=" + value, "use apparmor=unconfined, or remove it to use the default profile");
                yield Optional.empty();
            }
        };
    }

    private Optional<SelinuxContext> selinux(String value) {
        if (!value.equals("disable")) {
            service.warn("security_opt", "\"label=%s\" has no effect: nodes have no SELinux labels".formatted(value));
            return selinux;
        }
        return Optional.of(new SelinuxContext(true, "", "", "", ""));
    }

    /// Returns the normalized and sorted capabilities of `cap_add`. `ALL` replaces all other names.
    static List<String> addedCapabilities(ProjectPart service) {
        return capabilities(service, "cap_add");
    }

    /// Returns the normalized capabilities of `cap_drop`. A capability that is also in `cap_add` is not dropped.
    static List<String> droppedCapabilities(ProjectPart service) {
        List<String> added = addedCapabilities(service);
        return capabilities(service, "cap_drop").stream()
                .filter(name -> !added.contains(name))
                .toList();
    }

    private static List<String> capabilities(ProjectPart service, String key) {
        List<String> names = service.texts(key).stream()
                .map(name -> name.strip().toUpperCase(Locale.ROOT))
                .map(name -> name.equals(ALL_CAPABILITIES) || name.startsWith("CAP_") ? name : "CAP_" + name)
                .distinct()
                .sorted(Comparator.naturalOrder())
                .toList();
        return names.contains(ALL_CAPABILITIES) ? List.of(ALL_CAPABILITIES) : names;
    }
}
