package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Runs the manual's commands that no guide runs from their page: each `panal` command of a `bash` block.
///
/// Each command goes through the real launcher to a swarm of one node, and must succeed or be in [#REFUSALS].
class ManualCommandsIT {
    /// Matches a call of `panal`, apart from the source tree's scripts that make packages and images.
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:^|\\$\\(|\\./|[=@]\\S+ |sudo |[|&;] )panal (?!package|image)([^#|;&)\n]+)");

    /// The commands that need more than this test has, as a pattern and the text that only the parsed and started
    /// command can print. The exit code of `doctor` depends on this host.
    private static final String REFUSALS = """
            swarm init .*                    => already part of a swarm
            swarm invite.*                   => this manager was not installed from a package
            swarm restore --advertise-addr.* => the repository has backups of several swarms
            .* --traefik-service .*          => cannot read Traefik's /etc/traefik/traefik.yml
            .* --oidc-issuer .*              => the OIDC provider does not respond
            doctor.*                         => connections to other nodes
            machine .*                       => machines need root
            """;

    /// The script that creates the objects and files which the pages presuppose.
    private static final String SETUP = """
            set -e
            cd /root
            printf 'RESTIC_REPOSITORY=/srv/backups\\nRESTIC_PASSWORD=secret\\n' >backups.env
            docker secret create backups backups.env
            echo secret >secret.txt
            echo CF_DNS_API_TOKEN=token | docker secret create dns -
            echo 'services: {web: {image: busybox, deploy: {replicas: 0}}}' >compose.yaml
            for name in proxy proxy_traefik db cache; do docker service create -d --replicas 0 --name $name busybox; done
            panal user add pipeline --deploy shop | docker context import luis -
            panal swarm backup --to backups
            """;

    /// The script that runs a command in a directory, and ends a server once the server has printed its link.
    private static final String RUNNER = """
            cd '%s'
            : >output
            (exec %s) >output 2>&1 &
            while kill -0 $! 2>/dev/null; do
                if grep -q '^The .* is open: ' output; then kill $!; wait; exit 0; fi
                sleep 0.1
            done
            cat output
            wait $!
            """;

    @Test
    void eachCommandOfABashBlockRuns() throws IOException {
        PageServer.buildPage();
        List<String> commands = readCommands();
        assertThat(commands).contains("--context luis dashboard");
        try (var place = MachineFixture.make()) {
            place.create("one");
            try (var _ = ImageRegistry.start(place, "library/busybox")) {
                place.panal("one", "swarm", "init", "--advertise-addr", place.address("one"))
                        .requireSuccess();
                place.runInside("one", SETUP).requireSuccess();
                assertThat(commands)
                        .filteredOn(command -> !command.startsWith("play"))
                        .allSatisfy(command -> assertRuns(place, command));
            }
        }
    }

    private static void assertRuns(MachineFixture place, String command) {
        // These machines would need a server or a hypervisor. Without root, the commands create nothing.
        String program =
                command.startsWith("machine") ? "setpriv --reuid 65534 env -C / HOME=/tmp/nobody panal " : "panal ";
        String line = program + command.replace("192.0.2.", place.network()).replace("id.example.com", "127.0.0.1:9");
        ProcessResult result = place.runInside("one", RUNNER.formatted("/root", line));
        assertThat(result.output()).doesNotContain("Exception in thread");
        REFUSALS.lines()
                .map(row -> row.split(" +=> ", 2))
                .filter(row -> command.matches(row[0]))
                .findFirst()
                .ifPresentOrElse(
                        row -> assertThat(result.output()).contains(row[1]),
                        () -> assertThat(result.status()).as(result.output()).isZero());
    }

    /// Returns the distinct arguments of `panal` in all `bash` blocks, in the order of the pages' paths.
    private static List<String> readCommands() throws IOException {
        var text = new StringBuilder();
        for (String section : List.of("concepts", "guides", "reference", "start")) {
            for (Path page :
                    Directories.list(Guide.page(section)).stream().sorted().toList()) {
                text.append(Files.readString(page).replace("\\\n", ""));
            }
        }
        return Pattern.compile("(?s)```bash\n(.*?)```")
                .matcher(text)
                .results()
                .flatMap(block -> COMMAND.matcher(block.group(1)).results())
                .map(command -> command.group(1).strip())
                .distinct()
                .toList();
    }

    @Test
    void thePlaygroundsCommandsWork() throws IOException {
        Path directory = Scratch.createDirectory("play-");
        Files.writeString(directory.resolve("compose.yml"), "services: {}\n");
        String program = PageServer.LAUNCHER + " play --directory " + directory;
        try {
            assertThat(readCommands())
                    .filteredOn(command -> command.startsWith("play"))
                    .isNotEmpty()
                    .allSatisfy(command -> {
                        // A server listens on a free port of loopback, because this host may be reachable.
                        String line = command.substring("play".length()).replace("0.0.0.0:8880", "127.0.0.1:0")
                                + (command.equals("play") ? " --listen 127.0.0.1:0" : "");
                        Commands.run("bash", "-c", RUNNER.formatted(directory, program + line))
                                .requireSuccess();
                    });
        } finally {
            Commands.run("bash", "-c", program + " rm --all").requireSuccess();
        }
    }

    @Test
    void theCommandsForLocalMachinesWork() throws IOException {
        try (var place = MachineFixture.make()) {
            Files.writeString(place.storage().resolve("stack.yml"), "services: {}\n");
            String script = Guide.script(
                    Guide.read(Guide.page("reference/machines.md")).lines().toList(),
                    place.storage(),
                    line -> line.replace("machine create", "machine create --cidr " + place.cidr()));
            var environment = Map.of(
                    "MACHINE_STORAGE_PATH",
                    place.storage().toString(),
                    "SHELL",
                    "/bin/bash",
                    "PATH",
                    place.launcher().getParent() + ":" + System.getenv("PATH"));

            assertThat(Commands.run(environment, List.of("bash", "-c", script), Duration.ofMinutes(10))
                            .requireSuccess())
                    .contains("Name: worker-1");
        }
    }
}
