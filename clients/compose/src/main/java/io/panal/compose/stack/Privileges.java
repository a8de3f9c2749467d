package io.panal.compose.stack;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.ContainerSpec.Privileges.Profile;
import io.panal.api.model.ContainerSpec.Privileges.SelinuxContext;
import io.panal.api.reason.PlanText;
import io.panal.compose.reading.FileSource.Result;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Converts a compose service's `security_opt`, `cap_add` and `cap_drop` for the container spec.
final class Privileges {
    private static final int SECCOMP_PROFILE_BYTES_MAX = 1 << 20;
    /// The name in `cap_add` or `cap_drop` that stands for every Linux capability.
    private static final String ALL_CAPABILITIES = "ALL";
    /// The `security_opt` value that disables seccomp or AppArmor.
    private static final String UNCONFINED = "unconfined";

    /// The service's definition in the compose file.
    private final ProjectPart service;
    /// The compose project, through which seccomp profiles are read.
    private final Project project;
    private boolean noNewPrivileges;
    /// The SELinux setting parsed from `security_opt`; empty for the default.
    private Optional<SelinuxContext> selinux = Optional.empty();
    /// The seccomp profile parsed from `security_opt`; empty for the default.
    private Optional<Profile> seccomp = Optional.empty();
    /// The AppArmor profile parsed from `security_opt`; empty for the default.
    private Optional<Profile> appArmor = Optional.empty();

    private Privileges(ProjectPart service, Project project) {
        this.service = service;
        this.project = project;
    }

    /// Converts a compose service's `security_opt` to the container's seccomp, AppArmor, SELinux and
    /// no-new-privileges settings.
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
            default -> reportUnsupported(option, PlanText.USE_KNOWN_SECURITY_OPTION.format());
        }
    }

    /// Reports an error for a `security_opt` item that services cannot use.
    private void reportUnsupported(String option, String advice) {
        service.reportError("security_opt", PlanText.OPTION_NOT_FOR_SERVICES.format(option, advice));
    }

    /// Returns the profile for `seccomp=unconfined` or `seccomp=FILE`. Reports an unreadable file and returns
    /// empty.
    private Optional<Profile> loadSeccompProfile(String value) {
        if (value.equals(UNCONFINED)) {
            return Optional.of(new Profile(UNCONFINED, ""));
        }
        if (project.files().read(value, SECCOMP_PROFILE_BYTES_MAX) instanceof Result.Content content) {
            return Optional.of(new Profile("custom", Base64.getEncoder().encodeToString(content.bytes())));
        }
        service.reportError("security_opt", PlanText.SECCOMP_UNREADABLE.format(value));
        return Optional.empty();
    }

    /// Parses the value of `apparmor=`: `unconfined` or `docker-default`. Reports an error for any other profile.
    private Optional<Profile> appArmor(String value) {
        return switch (value) {
            case UNCONFINED -> Optional.of(new Profile("disabled", ""));
            case "docker-default" -> Optional.of(new Profile("default", ""));
            default -> {
                reportUnsupported("apparmor=" + value, PlanText.USE_UNCONFINED_APPARMOR.format());
                yield Optional.empty();
            }
        };
    }

    /// Parses the value of `label=` in `security_opt`. Only `disable` has an effect; other values cause a warning.
    private Optional<SelinuxContext> selinux(String value) {
        if (!value.equals("disable")) {
            service.warn("security_opt", PlanText.SELINUX_LABEL_IGNORED.format(value));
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

    /// Returns the Linux capabilities listed at `key`, sorted, in upper case and prefixed with `CAP_`. `ALL`
    /// replaces all other names.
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
