package io.panal.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.Driver;
import io.panal.machines.model.EngineOptions;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineState;
import io.panal.machines.model.SshLogin;
import io.panal.machines.model.StepProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies the `generic` driver, which turns an existing host into a machine over SSH.
@RequiresRoot
class GenericHostTest {
    private static final MachineName NAME = new MachineName("server-1");

    private static MachinePlan plan(SshHost host, String key, String software) throws IOException {
        var engine = new EngineOptions(List.of(), List.of("A=100% $b"), List.of(), List.of("zone=a b"), List.of(), "");
        var driver =
                new Driver.Generic(host.address(), new SshLogin(SshLogin.ROOT, SshLogin.DEFAULT_PORT, key), software);
        return new MachinePlan(NAME, driver, engine, List.of());
    }

    @Test
    void aHostIsProvisionedAsAMachineAndSurvivesItsRemoval() throws Exception {
        try (var host = SshHost.start("10.231.21");
                var lab = Lab.open("10.231.22.1/24")) {
            var software = Files.writeString(host.file("panal.deb"), "a package\0of bytes");
            var steps = new ArrayList<String>();
            lab.machines.create(plan(host, host.privateKeyPath(), software.toString()), (_, step) -> steps.add(step));

            assertThat(steps)
                    .anyMatch(step -> step.startsWith("(server-1) Copying " + software))
                    .contains("(server-1) Installing Panal...", Machines.UP);
            assertThat(lab.machines.state(NAME)).isEqualTo(MachineState.RUNNING);
            assertThat(lab.machines.listing(NAME, Duration.ofSeconds(5)).engine())
                    .isPresent();
            assertThat(lab.shell(NAME, "cat /root/installed; uname -n; cat /etc/hostname"))
                    .isEqualTo("a package\0of bytesserver-1\nserver-1");
            assertThat(lab.shell(NAME, "cat /root/starts")).contains("--label zone=a b");
            assertThat(lab.shell(NAME, "stat -c %a /etc/panal/machine/server-key.pem"))
                    .isEqualTo("600");

            var certificate = lab.shell(NAME, "cat /etc/panal/machine/server.pem");
            lab.machines.renewCertificate(NAME);
            assertThat(lab.shell(NAME, "cat /etc/panal/machine/server.pem")).isNotEqualTo(certificate);

            assertThatThrownBy(() -> lab.machines.stop(NAME, StepProgress.silent()))
                    .hasMessageStartingWith(
                            "generic driver does not support stop: \"server-1\" is an existing server.");
            var known = lab.machines.require(NAME).plan();
            lab.machines.remove(NAME);
            steps.clear();
            lab.machines.create(plan(host, host.privateKeyPath(), ""), (_, step) -> steps.add(step));
            assertThat(steps).anyMatch(step -> step.startsWith("(server-1) Panal 1.2.3 is already installed"));
            assertThat(known).isEqualTo(plan(host, host.privateKeyPath(), software.toString()));
        }
    }

    @Test
    void aFailedSshLoginReportsARemedyAndLeavesNoMachine() throws Exception {
        try (var host = SshHost.start("10.231.21");
                var lab = Lab.open("10.231.22.1/24")) {
            var other = host.file("other").toString();
            new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", other)
                    .start()
                    .waitFor();
            assertThatThrownBy(() -> lab.machines.create(plan(host, other, ""), StepProgress.silent()))
                    .hasMessageContaining("ssh-copy-id -i %s -p 22 root@10.231.21.2", other);
            assertThat(lab.machines.names()).isEmpty();
        }
    }
}
