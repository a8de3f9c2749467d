package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies containers that share another container's PID namespace or IPC namespace.
@Timeout(300)
class SharedSpacesTest extends SharedEngineFixture {
    private static StockDocker.Outcome docker(String... words) throws Exception {
        return host.docker.run(words);
    }

    @Test
    void aContainerSeesTheProcessesAndTheSharedMemoryOfAnother() throws Exception {
        docker(
                "run",
                "-d",
                "--name",
                "main",
                "--ipc",
                "shareable",
                "busybox",
                "sh",
                "-c",
                "echo in > /dev/shm/a; exec sleep 1234");

        host.awaitOutput("in", "exec", "main", "cat", "/dev/shm/a");
        assertThat(docker("run", "--rm", "--pid", "container:main", "busybox", "ps")
                        .out())
                .contains("sleep 1234");
        assertThat(docker("run", "--name", "next", "--ipc", "container:main", "busybox", "cat", "/dev/shm/a")
                        .out())
                .isEqualTo("in\n");
        String id = docker("inspect", "main", "--format", "{{.Id}}").out();
        assertThat(docker("inspect", "next", "--format", "{{.HostConfig.IpcMode}}")
                        .out())
                .isEqualTo("container:" + id);
        docker("stop", "-t", "0", "main");
        assertThat(docker("start", "next").err()).contains("container %s is not running".formatted(id.strip()));
        docker("rm", "-f", "main", "next");
    }

    @Test
    void sharingAPrivateNamespaceIsRefused() throws Exception {
        docker("run", "-d", "--name", "alone", "busybox", "sleep", "1234");

        assertThat(docker("run", "--rm", "--ipc", "container:alone", "busybox", "true")
                        .err())
                .contains("non-shareable IPC");
        assertThat(docker("run", "--rm", "--pid", "container:nobody", "busybox", "true")
                        .err())
                .contains("No such container: nobody");
        assertThat(docker("run", "--rm", "--pid", "foo", "busybox", "true").code())
                .isNotZero();
        docker("rm", "-f", "alone");
    }

    @Test
    void sharedMemoryCanBeDisabledOrTakenFromAnotherContainer() throws Exception {
        String[] look = {"busybox", "sh", "-c", "stat -c %d:%i /dev/shm; ls -d /dev/mqueue"};
        docker("run", "-d", "--name", "open", "--ipc", "host", "busybox", "sleep", "1234");

        StockDocker.Outcome none = docker("run", "--rm", "--ipc", "none", look[0], look[1], look[2], look[3]);
        String host = docker("run", "--rm", "--ipc", "host", look[0], look[1], look[2], look[3])
                .out();

        assertThat(none.out()).isEqualTo("/dev/mqueue\n");
        assertThat(none.err()).contains("No such file");
        assertThat(docker("run", "--rm", "--ipc", "container:open", look[0], look[1], look[2], look[3])
                        .out())
                .isEqualTo(host);
        docker("rm", "-f", "open");
    }
}
