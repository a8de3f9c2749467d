package io.panal.proxy.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Replaces the program and the OpenSSL of a real HAProxy, while clients send requests.
@ParameterizedClass(name = "HAProxy {0}")
@ValueSource(strings = "of this host")
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SAME_THREAD)
@RequiresRoot
class HaproxyUpgradeTest extends HaproxyHarness {
    private Process server;

    @BeforeAll
    static void prepare() throws Throwable {
        enterNamespace();
    }

    @Override
    HaproxyProgram program() {
        return new HaproxyProgram(testDirectory.toString());
    }

    /// Installs copies of the host's HAProxy and libssl, and serves a route with them.
    @BeforeEach
    void install() throws Exception {
        inDirectory("""
                mkdir lib; cp /usr/sbin/haproxy real; cp -L /usr/lib/*-linux-gnu/libssl.so.3 lib/
                printf '#!/bin/sh\\nLD_LIBRARY_PATH=%s/lib exec %s/real "$@"\\n' $PWD $PWD >haproxy; chmod +x haproxy
                """);
        server = new ProcessBuilder("node", "-e", """
                require('http').createServer((request, response) => setTimeout(() => response.end('ok\\n'), 20))
                    .listen(8080, () => console.log('ready'))
                """).start();
        assertThat(server.inputReader().readLine()).isEqualTo("ready");
        serve("a.test:8080");
    }

    @AfterEach
    void stopServer() {
        server.destroy();
    }

    private String inDirectory(String script) throws IOException {
        return run("set -e; cd %s\n%s".formatted(testDirectory, script));
    }

    private ProcessHandle current() {
        return new HaproxySocket(new HaproxyFiles(testDirectory.resolve("run")))
                .queryProcess()
                .orElseThrow();
    }

    private long responses() throws IOException {
        return Files.readAllLines(testDirectory.resolve("responses")).size();
    }

    /// Replaces files and lets the daemon notice, under requests on new and on kept connections.
    private void upgradeUnderLoad(String replacement) throws Exception {
        Files.writeString(testDirectory.resolve("responses"), "");
        Process clients = new ProcessBuilder("bash", "-c", """
                rm -f done
                for client in 1 2 3; do
                    until [ -e done ]; do curl -fsSk --cacert /dev/null --connect-to ::127.0.0.1: 'https://a.test/[1-3]'; done &
                done >>responses 2>&1
                wait
                """)
                .directory(testDirectory.toFile())
                .start();
        try {
            await(() -> responses() > 10);
            inDirectory(replacement);
            haproxy.applyUpgrade();
            long before = responses();
            await(() -> responses() > before + 30);
        } finally {
            Files.writeString(testDirectory.resolve("done"), "");
            clients.waitFor();
        }
        assertThat(Set.copyOf(Files.readAllLines(testDirectory.resolve("responses"))))
                .containsExactly("ok");
    }

    private void assertReplacedOnce(String replacement) throws Exception {
        ProcessHandle old = current();
        haproxy.applyUpgrade();
        assertThat(current()).isEqualTo(old);

        upgradeUnderLoad(replacement);

        ProcessHandle fresh = current();
        await(() -> !old.isAlive());
        assertThat(Files.readAllLines(Path.of("/proc/" + fresh.pid() + "/maps")))
                .noneMatch(line -> line.contains(testDirectory.toString()) && line.endsWith("(deleted)"));
        haproxy.applyUpgrade();
        assertThat(current()).isEqualTo(fresh);
    }

    @Test
    void aReplacedLibraryOrProgramReachesTheProcessWithoutAFailedRequest() throws Exception {
        assertReplacedOnce("cp lib/libssl.so.3 new; mv new lib/libssl.so.3");
        assertReplacedOnce("cp real new; mv new real");
        assertReplacedOnce("cp %s/haproxy new; mv new real".formatted(haproxy3Directory));
        assertThat(current().info().command().orElseThrow()).startsWith(haproxy3Directory);
    }

    @Test
    void theNextDaemonUpgradesAnAdoptedProcess() throws Exception {
        ProcessHandle old = current();
        haproxy.detach();
        inDirectory("cp real new; mv new real");

        startDaemon();
        upgradeUnderLoad("true");

        assertThat(current()).isNotEqualTo(old);
    }

    @Test
    void theNextDaemonReloadsOnlyTheConfigurationOfAnotherRelease() throws Exception {
        ProcessHandle old = current();
        haproxy.detach();
        startDaemon();
        serve("a.test:8080");
        assertThat(current()).isEqualTo(old);

        haproxy.detach();
        inDirectory("sed -i 1d run/haproxy.cfg");
        startDaemon();
        serve("a.test:8080");
        assertThat(current()).isNotEqualTo(old);
    }

    @Test
    void thePreviousProcessServesUntilTheNewProgramWorks() throws Exception {
        ProcessHandle old = current();

        upgradeUnderLoad("cp /usr/bin/false new; mv new real");
        assertThat(current()).isEqualTo(old);

        upgradeUnderLoad("cp /usr/sbin/haproxy new; mv new real");
        assertThat(current()).isNotEqualTo(old);
    }
}
