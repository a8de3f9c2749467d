package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that the docker client shows the same messages and output as with dockerd 28.5. `bench/compare.py`
/// found the cases.
@Timeout(120)
class DockerMessagesTest extends SharedEngineFixture {
    @BeforeAll
    static void startContainer() throws Exception {
        assertThat(host.docker
                        .run(
                                "run",
                                "-d",
                                "--name",
                                "runs",
                                "-v",
                                "/own",
                                "-v",
                                "kept:/kept",
                                "busybox",
                                "sleep",
                                "9999")
                        .code())
                .isZero();
    }

    @ParameterizedTest(name = "docker {0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            run --restart often busybox | invalid restart policy: unknown policy 'often'; use one of 'no', 'always'
            run --cap-add flying busybox | invalid CapAdd: unknown capability: "CAP_FLYING"
            run --uts host -h a busybox | conflicting options: hostname and the UTS mode
            run -v /:/ busybox | invalid volume specification: '/:/': invalid mount config for type "bind": invalid specification: destination can't be '/'
            run -v named:data busybox | invalid mount config for type "volume": invalid mount path: 'data'
            run --platform linux/s390x --pull never busybox | its platform (linux/amd64) does not match the specified platform (linux/s390x)
            run --network nowhere busybox | failed to set up container networking: network nowhere not found
            run busybox none | failed to create task for container: failed to create shim task
            run --link nobody:db busybox | could not get container for nobody: No such container: nobody
            run --network container:nobody busybox | joining network namespace of container: No such container: nobody
            run --network container:runs -p 80:80 busybox | port publishing and the container type network mode
            run --network container:runs --dns 1.1.1.1 busybox | conflicting options: dns and the network mode
            commit -c FETCH=1 runs | FETCH=1 is not a valid change command
            ps --filter exited=five | invalid filter 'exited=five'
            ps --filter health=fine | invalid value for health (fine): must be one of none, starting, healthy, unhealthy
            ps --filter publish=web | invalid filter 'publish=web'
            kill -s LOUD runs | cannot kill container: runs: invalid signal: LOUD
            unpause runs | is not paused
            rm runs | cannot remove container "runs": container is running: stop the container before removing
            rename runs bad/name | Error when allocating new name: Invalid container name (/bad/name)
            exec -u nobody-such runs id | unable to find user nobody-such: no matching entries in passwd file
            image inspect nobody | No such image: nobody:latest
            save nobody | No such image: nobody
            rm --link runs | cannot remove the default link name of the container
            """)
    void errorsHaveDockersMessages(String command, String expected) throws Exception {
        StockDocker.Outcome outcome = host.docker.run(command.split(" "));

        assertThat(outcome.code()).isNotZero();
        assertThat(outcome.err()).contains(expected);
    }

    @Test
    void argumentsWithSpacesAreQuoted() throws Exception {
        host.docker.run("create", "--name", "speaks", "busybox", "sh", "-c", "echo a b");

        assertThat(host.docker
                        .run("ps", "-a", "--no-trunc", "--filter", "name=speaks", "--format", "{{.Command}}")
                        .out())
                .isEqualTo("\"sh -c 'echo a b'\"\n");
    }

    @Test
    void aVolumesOptionsAreShown() throws Exception {
        assertThat(host.docker
                        .run("inspect", "-f", "{{range .Mounts}}{{.Destination}}={{.Mode}} {{end}}", "runs")
                        .out())
                .contains("/own= ", "/kept=z ");
        assertThat(host.docker
                        .run("volume", "ls", "--filter", "label=com.docker.volume.anonymous", "-q")
                        .out())
                .hasSize(65);
        assertThat(host.docker.run("volume", "rm", "-f", "never").code()).isZero();
    }

    @Test
    void onlyMatchingNamesAreListed() throws Exception {
        host.docker.run("tag", "busybox", "other:1");

        assertThat(host.docker
                        .run("images", "other", "--format", "{{.Repository}}:{{.Tag}}")
                        .out())
                .isEqualTo("other:1\n");
    }

    @Test
    void copyingIntoAFileIsRefused() throws Exception {
        assertThat(host.docker.run("cp", "/etc/hostname", "runs:/etc/passwd/").err())
                .contains("no such directory");
    }

    @Test
    void variablesOfTheRequestComeBeforeThoseOfTheImage() throws Exception {
        assertThat(host.docker
                        .run("run", "--rm", "-h", "bee", "-e", "A=1", "busybox", "env")
                        .out())
                .isEqualTo("PATH=/bin\nHOSTNAME=bee\nA=1\nCOLOUR=green\nHOME=/\n");
    }

    @Test
    void aBuildOnAMissingNetworkIsRefused() throws Exception {
        byte[] dockerfile = "FROM busybox\nRUN true\n".getBytes(StandardCharsets.UTF_8);

        assertThat(host.docker
                        .runWithStdin(dockerfile, "build", "--network", "some", "-")
                        .err())
                .contains("network some not found");
    }

    @Test
    void aDisabledHealthCheckIsShown() throws Exception {
        host.docker.run("create", "--no-healthcheck", "--name", "unwatched", "busybox");

        assertThat(host.docker
                        .run("inspect", "-f", "{{json .Config.Healthcheck}}", "unwatched")
                        .out())
                .isEqualTo("{\"Test\":[\"NONE\"]}\n");
    }
}
