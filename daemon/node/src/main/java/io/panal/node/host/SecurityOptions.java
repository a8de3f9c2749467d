package io.panal.node.host;

import io.panal.api.text.Booleans;
import io.panal.containers.plan.ContainersException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A container's parsed `--security-opt` options, each written as `name=value` or, by old clients, as
/// `name:value`.
///
/// @param noNewPrivileges whether setuid programs cannot gain privileges
/// @param filtered whether seccomp filters system calls
/// @param seccomp the seccomp profile; empty for the default
/// @param appArmor the name of the AppArmor profile; empty for the default
/// @param writableCgroups whether the container may write to cgroups; by default only a privileged container may
record SecurityOptions(
        boolean noNewPrivileges,
        boolean filtered,
        Optional<String> seccomp,
        Optional<String> appArmor,
        Optional<Boolean> writableCgroups) {
    /// The name of Docker's default AppArmor profile. Compose files that use this name get Panal's default
    /// profile.
    private static final String DOCKER_APPARMOR_PROFILE = "docker-default";

    /// Parses `HostConfig.SecurityOpt`. Later options override earlier options.
    ///
    /// @throws ContainersException for an invalid option, with dockerd's message where dockerd has a message
    static SecurityOptions of(List<String> options) throws ContainersException {
        var read = new SecurityOptions(false, true, Optional.empty(), Optional.empty(), Optional.empty());
        for (String option : options) {
            read = read.withOption(option);
        }
        return read;
    }

    /// Returns a copy with a further `--security-opt` value applied.
    private SecurityOptions withOption(String option) throws ContainersException {
        if (option.equals("no-new-privileges") || option.equals("writable-cgroups")) {
            return withOption(option + "=true");
        }
        if (option.equals("disable")) {
            return withOption("label=disable");
        }
        // Like Docker, looks for the equals sign first: a profile contains many colons.
        String[] parts = option.split(option.contains("=") ? "=" : ":", 2);
        if (parts.length == 1) {
            throw ContainersException.failure("invalid --security-opt 1: \"%s\"".formatted(option));
        }
        String value = parts[1];
        return switch (parts[0]) {
            case "no-new-privileges" ->
                new SecurityOptions(parseBoolean(option, value), filtered, seccomp, appArmor, writableCgroups);
            case "seccomp" ->
                switch (value) {
                    case "unconfined" ->
                        new SecurityOptions(noNewPrivileges, false, Optional.empty(), appArmor, writableCgroups);
                    case "builtin", "" ->
                        new SecurityOptions(noNewPrivileges, true, Optional.empty(), appArmor, writableCgroups);
                    default ->
                        new SecurityOptions(noNewPrivileges, true, Optional.of(value), appArmor, writableCgroups);
                };
            case "apparmor" ->
                new SecurityOptions(
                        noNewPrivileges,
                        filtered,
                        seccomp,
                        Optional.of(value).filter(name -> !name.isEmpty() && !name.equals(DOCKER_APPARMOR_PROFILE)),
                        writableCgroups);
            case "label" -> {
                if (!value.equals("disable") && hasSelinux()) {
                    throw ContainersException.invalid(
                            "--security-opt %s is not supported: containers have no SELinux labels here; run the container without it"
                                    .formatted(option));
                }
                yield this;
            }
            case "writable-cgroups" ->
                new SecurityOptions(
                        noNewPrivileges, filtered, seccomp, appArmor, Optional.of(parseBoolean(option, value)));
            default -> throw invalidOptionError(option);
        };
    }

    /// Returns whether this host has SELinux. Without SELinux, dockerd accepts and ignores labels.
    static boolean hasSelinux() {
        return Files.exists(Path.of("/sys/fs/selinux/enforce"));
    }

    /// Returns whether a security option sets an SELinux label.
    static boolean isLabel(String option) {
        return option.matches("label[=:](?!disable$).*");
    }

    private static ContainersException invalidOptionError(String option) {
        return ContainersException.failure("invalid --security-opt 2: \"%s\"".formatted(option));
    }

    private static boolean parseBoolean(String option, String value) throws ContainersException {
        return Booleans.parse(value).orElseThrow(() -> invalidOptionError(option));
    }
}
