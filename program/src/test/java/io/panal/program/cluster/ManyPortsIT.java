package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests large ranges of published ports on a daemon that may open far fewer files than it publishes ports.
class ManyPortsIT {
    private static final String MACHINE = "solo";
    private static final int OPEN_FILES_MAX = 2048;
    private static final String SERVE = "mkdir /www; echo version $V >/www/index.html; exec httpd -f -p %d -h /www";

    private final MachineFixture place = MachineFixture.make();

    @AfterEach
    void tearDown() {
        place.close();
    }

    @Test
    void rangesWorkOrAreRefusedAndLeaveTheDaemonItsDescriptors() throws IOException {
        createSwarm();

        for (String option : List.of("--dry-run", "--detach")) {
            ProcessResult refused = deploy("'10000-59999:10000-59999/udp'", 1, option);
            assertThat(refused.status()).isOne();
            assertThat(refused.output()).contains("media_server", "limit of 20000");
        }
        // The stock client takes minutes to parse such a range.
        assertThat(place.panal(
                                MACHINE,
                                "service",
                                "create",
                                "-d",
                                "--no-resolve-image",
                                "-p",
                                "10000-59999:10000-59999/udp",
                                "web")
                        .output())
                .contains("limit of 20000");
        assertThat(docker("network ls").requireSuccess()).doesNotContain("media");

        // The update needs a compressed entry of the log.
        for (int version = 1; version <= 2; version++) {
            deploy("'10000-29999:10000-29999'", version, "--detach").requireSuccess();
            awaitPage(place.address(MACHINE) + ":29999", "version " + version);
        }
        docker("service create -d --no-resolve-image --name later -p 30080:80 web sh -c", SERVE.formatted(80))
                .requireSuccess();
        awaitPage("[::1]:30080", "version");
        Eventually.untilAsserted(() -> assertThat(place.panal(MACHINE, "doctor").output())
                .contains("published ports have no socket")
                .doesNotContain("set aside", "no progress"));
        place.restartDaemon(MACHINE, "TERM");
        awaitPage(place.address(MACHINE) + ":29999", "version 2");
        place.panal(MACHINE, "stack", "rm", "media").requireSuccess();
        Eventually.untilAsserted(() ->
                assertThat(place.panal(MACHINE, "doctor").output()).doesNotContain("published ports have no socket"));

        docker("run -d --name plain -p 4000-6999:4000-6999 web sh -c", SERVE.formatted(6999))
                .requireSuccess();
        awaitPage(place.address(MACHINE) + ":6999", "version");
        assertThat(docker("run -d -p 10000-39999:10000-39999 web sh").output()).contains("limit of 20000");

        deploy("{target: 29999, published: 10000-29999, mode: host}", 3, "--detach")
                .requireSuccess();
        awaitPage(place.address(MACHINE) + ":29998", "version 3");
        Eventually.untilAsserted(() ->
                assertThat(docker("service ls -f name=media").requireSuccess()).contains("1/1"));
        assertThat(place.runInside(MACHINE, "cat /var/log/panal.log").requireSuccess())
                .doesNotContain("Too many open files", "too large");
    }

    private void createSwarm() {
        place.create(MACHINE);
        docker("swarm init --advertise-addr " + place.address(MACHINE)).requireSuccess();
        Path archive = place.storage().resolve("web.tar");
        Commands.run("sh", "-ec", """
                mkdir -p "$0.d/bin"; cd "$0.d"; cp /bin/busybox bin
                for name in sh mkdir httpd; do ln -s busybox bin/$name; done; tar -cf "$0" bin
                """, archive.toString()).requireSuccess();
        docker("import " + archive + " web").requireSuccess();
        // The next daemon inherits the limit from the machine's init.
        place.runInside(MACHINE, "prlimit --pid 1 --nofile=%1$d:%1$d".formatted(OPEN_FILES_MAX))
                .requireSuccess();
        place.restartDaemon(MACHINE, "TERM");
    }

    private ProcessResult docker(String words, String... more) {
        return place.docker(
                MACHINE,
                Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new));
    }

    private ProcessResult deploy(String ports, int version, String option) throws IOException {
        Path file = place.storage().resolve("media.yaml");
        Files.writeString(file, """
                services:
                  server:
                    image: web
                    command: [sh, -c, '%s']
                    environment: {V: '%d'}
                    stop_grace_period: 1s
                    ports: [%s]
                """.formatted(SERVE.formatted(29_999).replace("$", "$$"), version, ports));
        return place.panal(MACHINE, "stack", "deploy", "--resolve-image=never", "-f", file.toString(), option, "media");
    }

    private void awaitPage(String address, String text) {
        Eventually.untilAsserted(() -> assertThat(place.runInside(MACHINE, "curl -gsS --max-time 2 http://" + address)
                        .output())
                .contains(text));
    }
}
