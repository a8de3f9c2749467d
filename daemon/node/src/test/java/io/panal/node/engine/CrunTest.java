package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.plan.Runtimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies containers on Debian's crun, which may be too old to be the default runtime. .github/CONTRIBUTING.md
/// explains how to run all suites on a newer crun.
class CrunTest extends SharedEngineFixture {
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"true, 0", "nothing, 127", "/bin/nothing, 127", "/etc/hosts, 126", "/etc, 126"})
    void aCommandThatCannotRunHasDockersExitCode(String command, int code) throws Exception {
        var outcome = host.docker.run("run", "--rm", "--runtime=crun", "busybox", command);
        assertThat(outcome.code()).as(outcome.err()).isEqualTo(code);
    }

    @Test
    void aContainerKeepsItsRuntimeAndItsLimits() throws Exception {
        host.docker.run("run", "-d", "--name=own", "--runtime=crun", "--pids-limit=33", "busybox", "sleep", "99");
        host.docker.run("restart", "-t0", "own");

        assertThat(host.docker
                        .run("inspect", "-f", "{{.HostConfig.Runtime}}", "own")
                        .out())
                .isEqualTo("crun\n");
        assertThat(host.docker
                        .run("exec", "own", "cat", "/sys/fs/cgroup/pids.max", "/sys/fs/cgroup/pids/pids.max")
                        .out())
                .isEqualTo("33\n");
        assertThat(host.docker.run("rm", "-f", "own").code()).isZero();
    }

    @ParameterizedTest(name = "crun {0} beside runc {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            1.8.1   | 1.1.5 | runc
            1.26    | 1.1.5 | runc
            1.27    | 1.1.5 | crun
            1.31    | 1.1.5 | crun
            1.27    | 1.3.3 | runc
            1.31    | 1.3.3 | runc
            1.32    | 1.3.3 | crun
            1.100   | 1.3.3 | crun
            2.0     | 1.1.5 | runc
            UNKNOWN | 1.1.5 | runc
            """)
    void crunIsTheDefaultWhereItIsAtLeastAsSafe(String crun, String runc, String chosen, @TempDir Path place)
            throws IOException {
        var programs = Map.of("crun", writeRuntime(place, "crun", crun), "runc", writeRuntime(place, "runc", runc));

        assertThat(Runtimes.chooseDefault(programs)).isEqualTo(chosen);
    }

    private static String writeRuntime(Path place, String name, String version) throws IOException {
        Path program = Files.writeString(place.resolve(name), "#!/bin/sh\necho %s version %s".formatted(name, version));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        return program.toString();
    }
}
