package io.panal.containers.specification;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.SecurityPlan;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the default AppArmor profile, and which containers get the profile. Compiles the rules with the parser
/// from Debian's package, without loading the rules into the kernel.
class AppArmorTest {
    private static final Path FOLDER = Path.of("target", "apparmor").toAbsolutePath();

    private static String shell(String line) throws Exception {
        Files.createDirectories(FOLDER);
        var process = new ProcessBuilder("sh", "-c", line)
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .start();
        var out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return out + "status " + process.waitFor();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void apparmorParserAcceptsTheDefaultProfile(boolean versioned) throws Exception {
        var got = shell("[ -x sbin/apparmor_parser ] || { apt-get download apparmor && dpkg -x apparmor_*.deb .; }");
        assertThat(got).endsWith("status 0");
        Files.writeString(FOLDER.resolve("profile"), AppArmor.profileText(versioned));

        assertThat(shell("sbin/apparmor_parser --skip-kernel-load --skip-cache --base etc/apparmor.d profile"))
                .endsWith("status 0");
        assertThat(shell("sbin/apparmor_parser --names --base etc/apparmor.d profile"))
                .contains(AppArmor.PROFILE);
    }

    @Test
    void aContainerHasTheProfileUnlessItIsPrivilegedOrItsUserChoseAnother() {
        var with = new HostFeatures(true, true, -1, true);
        var without = new HostFeatures(true, true, -1, false);
        var defaultPlan = HostPlan.standard("ab".repeat(32));
        var privileged = defaultPlan.withSecurity(
                new SecurityPlan(true, false, false, true, List.of(), List.of(), List.of(), Map.of()));

        assertThat(RuntimeSpecification.appArmorProfile(defaultPlan, with)).contains(AppArmor.PROFILE);
        assertThat(RuntimeSpecification.appArmorProfile(defaultPlan, without)).isEmpty();
        assertThat(RuntimeSpecification.appArmorProfile(privileged, with)).isEmpty();
        assertThat(RuntimeSpecification.appArmorProfile(defaultPlan.withIsolation(isolationWithProfile("web")), with))
                .contains("web");
        assertThat(RuntimeSpecification.appArmorProfile(
                        defaultPlan.withIsolation(isolationWithProfile(IsolationPlan.UNCONFINED)), with))
                .isEmpty();
    }

    private static IsolationPlan isolationWithProfile(String profile) {
        var defaults = IsolationPlan.standard();
        return new IsolationPlan(
                defaults.seccomp(),
                Optional.of(profile),
                defaults.paths(),
                defaults.namespaces(),
                defaults.parentGroup(),
                defaults.devices(),
                defaults.rules(),
                defaults.killScore(),
                Optional.empty());
    }
}
