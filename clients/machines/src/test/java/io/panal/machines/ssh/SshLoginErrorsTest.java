package io.panal.machines.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.machines.model.Address;
import io.panal.machines.model.SshLogin;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that SSH login errors are explained with a remedy, and that a remote host is checked before
/// provisioning.
class SshLoginErrorsTest {
    private static Ssh ssh(int port) throws Exception {
        return new Ssh(Address.parse("10.0.0.5"), new SshLogin("ana", port, ""), Path.of("/storage/known_hosts"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ana@10.0.0.5: Permission denied (publickey,password).                    | ssh-copy-id -p 22 ana@10.0.0.5
            Received disconnect from 10.0.0.5 port 22:2: Too many authentication failures | ssh-copy-id -p 22 ana@10.0.0.5
            ssh: connect to host 10.0.0.5 port 22: Connection refused                 | is sshd running
            ssh: connect to host 10.0.0.5 port 22: Connection timed out               | is the port open
            ssh: connect to host 10.0.0.5 port 22: No route to host                   | Is the host on
            Host key verification failed.                                             | ssh-keygen -f /storage/known_hosts -R '10.0.0.5'
            Load key "/k": error in libcrypto                                         | ssh cannot log in to 10.0.0.5: Load key
            """)
    void anSshErrorIsExplainedWithARemedy(String sshOutput, String remedy) throws Exception {
        assertThat(new SshLoginErrors(ssh(22)).explain(sshOutput)).contains(remedy);
    }

    @Test
    void theRemedyForAChangedHostKeyNamesTheRightKnownHostsFile() throws Exception {
        var sshOutput = """
                @    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @
                Offending ED25519 key in /root/.ssh/known_hosts:3
                Host key for [10.0.0.5]:2222 has changed and you have requested strict checking.
                Host key verification failed.""";
        assertThat(new SshLoginErrors(ssh(2222)).explain(sshOutput))
                .endsWith("ssh-keygen -f /root/.ssh/known_hosts -R '[10.0.0.5]:2222'");
    }

    @Test
    void aHostsFactsAreValidatedBeforeProvisioning() throws Exception {
        var facts = RemoteFacts.parse("""
                Welcome to Ubuntu! a=b
                panal:system=Ubuntu 24.04 LTS
                panal:architecture=amd64
                panal:booted=yes
                """);
        assertThat(facts).isEqualTo(new RemoteFacts("Ubuntu 24.04 LTS", "amd64", true, false, ""));
        assertThatThrownBy(() -> facts.requireInstallable(ssh(22)))
                .hasMessageContaining("echo 'ana ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ana");
        assertThatThrownBy(() -> RemoteFacts.parse("panal:system=Fedora 42\npanal:allowed=yes")
                        .requireInstallable(ssh(22)))
                .hasMessageStartingWith("10.0.0.5 runs Fedora 42: Panal's package needs Debian");
    }
}
