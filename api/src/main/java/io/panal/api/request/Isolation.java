package io.panal.api.request;

import io.panal.api.model.ContainerSpec;
import io.panal.api.reason.ServiceCheckText;
import java.util.Base64;
import java.util.List;

/// Validates a service's isolation and security settings, and rejects settings that no node supports.
public final class Isolation {
    /// The kernel's limit for the absolute value of `oom_score_adj`.
    private static final int OOM_SCORE_ADJ_MAX = 1000;

    private Isolation() {}

    /// Rejects a service's unsupported isolation mode, OOM score adjustment or security options.
    public static void check(ContainerSpec container) {
        if (!List.of("", "default").contains(container.isolation())) {
            throw ApiRefusal.invalid(
                    "invalid isolation (%s): linux only supports 'default'".formatted(container.isolation()));
        }
        if (Math.abs(container.oomScoreAdj()) > OOM_SCORE_ADJ_MAX) {
            throw ApiRefusal.invalid(
                    "Invalid value %d, range for oom score adj is [-1000, 1000]".formatted(container.oomScoreAdj()));
        }
        container.privileges().ifPresent(Isolation::check);
    }

    /// Rejects Windows credential specs, SELinux contexts, and invalid seccomp or AppArmor settings.
    private static void check(ContainerSpec.Privileges privileges) {
        if (privileges.credentialSpec().stream()
                .flatMap(spec -> spec.values().stream())
                .anyMatch(value -> !value.isEmpty())) {
            throw ApiRefusal.invalid(ServiceCheckText.CREDENTIAL_SPEC_UNSUPPORTED.format());
        }
        privileges
                .selinuxContext()
                .filter(context -> !(context.user() + context.role() + context.type() + context.level()).isEmpty())
                .ifPresent(_ -> {
                    throw ApiRefusal.invalid(ServiceCheckText.SELINUX_UNSUPPORTED.format());
                });
        privileges.seccomp().ifPresent(Isolation::checkSeccomp);
        privileges.appArmor().ifPresent(profile -> {
            if (!List.of("", "default", "disabled").contains(profile.mode())) {
                throw ApiRefusal.invalid(ServiceCheckText.INVALID_APPARMOR_MODE.format(profile.mode()));
            }
        });
    }

    /// Validates a service's seccomp mode. A Base64 profile is required for `custom`, and forbidden otherwise.
    private static void checkSeccomp(ContainerSpec.Privileges.Profile seccomp) {
        if (!List.of("", "default", "unconfined", "custom").contains(seccomp.mode())) {
            throw ApiRefusal.invalid(ServiceCheckText.INVALID_SECCOMP_MODE.format(seccomp.mode()));
        }
        if (seccomp.mode().equals("custom") == seccomp.profile().isEmpty()) {
            throw ApiRefusal.invalid(ServiceCheckText.SECCOMP_PROFILE_MISMATCH.format());
        }
        try {
            var _ = Base64.getDecoder().decode(seccomp.profile());
        } catch (IllegalArgumentException _) {
            throw ApiRefusal.invalid(ServiceCheckText.SECCOMP_PROFILE_NOT_BASE64.format());
        }
    }
}
