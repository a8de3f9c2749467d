package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies edge cases of creating and removing containers: no leaked anonymous volumes, listing during removals,
/// and files that a new volume omits.
@Timeout(120)
class LeftoversTest extends SharedEngineFixture {
    private static String create(String name, String fields) throws Exception {
        return SdkCallsTest.sendRequest(
                "POST", "/containers/create?name=" + name, "{\"Image\":\"busybox\"%s}".formatted(fields));
    }

    @Test
    void sizesAreListedWhileContainersAreRemoved() throws Exception {
        for (int i = 0; i < 10; i++) {
            assertThat(create("brief" + i, "")).startsWith("HTTP/1.1 201 ");
        }
        var removals = new FutureTask<>(() -> {
            for (int i = 0; i < 10; i++) {
                assertThat(SdkCallsTest.sendRequest("DELETE", "/containers/brief" + i, ""))
                        .startsWith("HTTP/1.1 204 ");
            }
            return true;
        });

        Thread.startVirtualThread(removals);

        while (!removals.isDone()) {
            assertThat(SdkCallsTest.sendRequest("GET", "/containers/json?all=1&size=1", ""))
                    .startsWith("HTTP/1.1 200 ");
            assertThat(SdkCallsTest.sendRequest("GET", "/system/df", "")).startsWith("HTTP/1.1 200 ");
        }
        assertThat(removals.get()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            taken | 409 | "Volumes":{"/a":{}},"HostConfig":{"Binds":["/b"],"Mounts":[{"Type":"volume","Target":"/c"}]}
            free  | 400 | "HostConfig":{"Binds":["/b","/b"]}
            """)
    void aRefusedContainerLeavesNoAnonymousVolume(String name, int status, String fields) throws Exception {
        create("taken", ",\"Volumes\":{\"/own\":{}}");
        String before = host.docker.run("volume", "ls", "-q").out();

        assertThat(create(name, "," + fields)).startsWith("HTTP/1.1 " + status);

        assertThat(host.docker.run("volume", "ls", "-q").out()).isNotEmpty().isEqualTo(before);
    }

    @Test
    void aFifoThatIsNotCopiedIntoANewVolumeIsLogged() throws Exception {
        host.docker.run("run", "--name", "piped", "busybox", "sh", "-c", "mkdir /data && busybox mkfifo /data/pipe");
        host.docker.run("commit", "piped", "piped");
        var logged = new ByteArrayOutputStream();
        var handler = new StreamHandler(logged, new SimpleFormatter());
        Logger log = Logger.getLogger("io.panal.containers.lifecycle.VolumeCopy");
        log.addHandler(handler);

        try {
            host.docker.run("create", "-v", "pipes:/data", "piped", "true");
        } finally {
            log.removeHandler(handler);
            handler.close();
        }

        assertThat(logged.toString(StandardCharsets.UTF_8)).contains("were not copied", "pipes", "count=1");
    }
}
