package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Follows the manual's first page from a [Laptop], against a fresh Debian with systemd and OpenSSH.
///
/// Pebble stands in for Let's Encrypt, and a mirror on this host for the public registry.
class FirstApplicationIT {
    private static final Path PAGE = Guide.page("start/first-application.md");
    private static final String FRESH = "../setup/fresh.sh";

    /// The script that prepares the server as a provider does, prints the host key, and keeps the server running
    /// until stdin is closed. Its arguments are the user's public key and the mirror's host.
    private static final String SERVER_SETUP = """
            { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends openssh-server sudo; } >&2 </dev/null
            for home in /root /etc/skel; do mkdir -p $home/.ssh; echo "$0" >$home/.ssh/authorized_keys; done
            echo "${1%1}2 shop.example.com" >>/etc/hosts
            useradd -m debian
            echo 'debian ALL=NOPASSWD: ALL' >/etc/sudoers.d/debian
            mkdir /etc/panal
            printf '{"registry-mirrors": ["http://%s:5000"]}' "$1" >/etc/panal/daemon.json
            cat /etc/ssh/ssh_host_ed25519_key.pub
            cat
            """;

    @Test
    void aNewUserAndAColleagueFollowThePage() throws IOException, InterruptedException {
        Path directory = Scratch.createDirectory("first-");
        String network = Scratch.allocateNetwork();
        var ana = Laptop.create(directory.resolve("ana"), Distribution.packages(), network + 2);
        var luis = Laptop.create(directory.resolve("luis"), Distribution.packages(), network + 2);
        String key = ana.run("mkdir shop .ssh; ssh-keygen -qt ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/*.pub")
                .requireSuccess();
        Path programs = Path.of(Commands.run("sh", "-c", ". ../setup/host.sh && panal_https_programs")
                .requireSuccess());
        String serverFiles = directory.resolve("server").toString();
        Process server = new ProcessBuilder(
                        "env",
                        "FRESH_NETWORK=" + network,
                        FRESH,
                        "--boot",
                        serverFiles,
                        "sh",
                        "-ec",
                        SERVER_SETUP,
                        key,
                        network + 1)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String hostKey = server.inputReader().readLine();
            assertThat(hostKey).startsWith("ssh-ed25519");
            Files.writeString(ana.home().resolve(".ssh/known_hosts"), "shop.example.com " + hostKey + "\n");
            try (var _ = ImageRegistry.start(network + 1, directory, "library/eclipse-temurin:25");
                    var pebble = new Pebble(programs, directory.resolve("pebble"), network + 1, network + 2)) {
                followPage(ana, luis, pebble);
                assertThatShellsAndASecondInstallationWorkOverSsh(ana);
            }
        } finally {
            server.getOutputStream().close();
            server.waitFor(1, TimeUnit.MINUTES);
            Commands.run(FRESH, "--rm", serverFiles).requireSuccess();
            Commands.run("rm", "-rf", directory.toString()).requireSuccess();
        }
    }

    private static void followPage(Laptop ana, Laptop luis, Pebble pebble) throws IOException {
        String[] parts = Guide.read(PAGE).split("Send him that file", 2);
        String output = runPart(ana, parts[0], pebble);
        assertThat(output).containsPattern("(?m)^3 .*rolled back");
        Guide.compare(PAGE, output);

        Commands.run(
                        "cp",
                        "-R",
                        ana.home() + "/shop",
                        ana.home() + "/luis.zip",
                        luis.home().toString())
                .requireSuccess();
        String unpacking = parts[0].replaceFirst("(?s).*(```sh\ntar .*?)panal install.*", "$1```\n");
        String _ = runPart(luis, unpacking + parts[1], pebble);
        assertThat(ana.runWithClient("cd shop; panal stack history")).containsPattern("(?m)^4 .* luis .*succeeded");
    }

    /// Runs a part of the page in the project's directory, and returns the output.
    private static String runPart(Laptop laptop, String part, Pebble pebble) throws IOException {
        Files.copy(pebble.certificate(), laptop.home().resolve("acme.pem"));
        Files.copy(pebble.root(), laptop.home().resolve("root.pem"));
        String script = Guide.script(
                part.lines().toList(),
                Path.of("shop"),
                line -> line.replace(
                        "--accept-terms", "--accept-terms --directory-ca ~/acme.pem --directory " + pebble.url()));
        String output =
                laptop.run("export CURL_CA_BUNDLE=~/root.pem\n" + script).requireSuccess();
        System.out.println(output);
        return output;
    }

    private static void assertThatShellsAndASecondInstallationWorkOverSsh(Laptop laptop) {
        assertThat(laptop.runWithClient("""
                panal swarm invite --manager
                python3 laptop.py terminal shop.example.com
                python3 laptop.py dashboard shop.example.com
                panal install root@shop.example.com luis.zip 2>&1 || echo "status $?"
                panal install --name sudoer debian@shop.example.com Downloads/panal_*.deb
                echo piped | panal -c sudoer exec -i shop_web.1 tr a-z A-Z
                """))
                .contains("this file is not the package panal", "status 1")
                .endsWith("PIPED");
    }
}
