package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a swarm on a host where other programs, such as a Docker swarm, occupy the swarm's ports.
class SwarmPortsTest {
    private final List<Process> others = new ArrayList<>();

    @TempDir
    private Path place;

    private Process start(DaemonProcess daemon, String command) throws IOException {
        List<String> words = new ArrayList<>(daemon.networkNamespacePrefix());
        words.addAll(List.of("sh", "-ec", command));
        others.add(new ProcessBuilder(words).inheritIO().start());
        return others.getLast();
    }

    private long listen(DaemonProcess daemon, int port) throws IOException, InterruptedException {
        long id = start(daemon, "exec busybox httpd -f -p " + port).pid();
        start(daemon, "until ss -Hltn 'sport = :%d' | grep -q .; do :; done".formatted(port))
                .waitFor();
        return id;
    }

    private static String docker(DaemonProcess daemon, String line) {
        return daemon.runCli(daemon.socket(), line.split(" "));
    }

    @Test
    void portsInUseAreNamedBeforeAnythingChangesAndOthersCanBeChosen() throws Exception {
        var daemon = new DaemonProcess(place, Map.of(), List.of(), List.of("--swarm-transfer-port", "7947"));
        try {
            assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                    .isTrue();
            long managers = listen(daemon, 2377);
            long transfers = listen(daemon, 7947);
            start(daemon, "ip link add other up type vxlan id 7 dstport 4789").waitFor();
            String init = "swarm init --advertise-addr 127.0.0.1";

            assertThat(docker(daemon, init))
                    .contains("2377/tcp, for managers, by busybox (process %d)".formatted(managers))
                    .contains("7947/tcp, for images and volumes, by busybox (process %d)".formatted(transfers))
                    .contains("4789/udp, for overlay networks, by a tunnel in the kernel");
            assertThat(docker(daemon, "swarm join --advertise-addr 127.0.0.1 127.0.0.1:1"))
                    .contains("2377/tcp", "--listen-addr", "7947/tcp", "swarm-transfer-port");
            assertThat(docker(daemon, "info --format {{.Swarm.LocalNodeState}}"))
                    .startsWith("inactive");

            ProcessHandle transfer = ProcessHandle.of(transfers).orElseThrow();
            transfer.destroy();
            transfer.onExit().join();
            assertThat(docker(daemon, init + " --listen-addr 0.0.0.0:2387 --data-path-port 4889"))
                    .contains("Swarm initialized", "127.0.0.1:2387");
            assertThat(daemon.get("/nodes")).contains("\"TransferPort\":7947");

            String taken = "in use on this node by busybox (process %d)".formatted(managers);
            assertThat(docker(daemon, "service create -d --no-resolve-image --replicas 0 -p 2377:80 web"))
                    .contains(taken);
            assertThat(DaemonProcess.awaitCondition(() -> daemon.get("/info").contains(taken)))
                    .isTrue();
        } finally {
            others.forEach(Process::destroyForcibly);
            daemon.closeWithContainers();
        }
    }
}
