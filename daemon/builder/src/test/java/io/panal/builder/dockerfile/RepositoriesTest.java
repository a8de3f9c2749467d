package io.panal.builder.dockerfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.BasicAuthenticator;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.panal.kernel.testing.RequiresPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that fetching a Git build context neither leaks credentials nor applies Git configuration from the
/// repository.
@RequiresPrograms("git")
class RepositoriesTest {
    @TempDir
    private Path directory;

    private void git(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("git", "-c", "user.name=a", "-c", "user.email=a@b"));
        command.addAll(List.of(words));
        Process git = new ProcessBuilder(command)
                .directory(directory.resolve("served").toFile())
                .inheritIO()
                .start();
        assertThat(git.waitFor()).isZero();
    }

    private static int findFreePort() throws IOException {
        try (ServerSocket any = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return any.getLocalPort();
        }
    }

    @Test
    void aPasswordInTheAddressReachesTheServerAndNotTheFiles() throws Exception {
        Path served = Files.createDirectory(directory.resolve("served"));
        git("init", "--quiet");
        git("commit", "--quiet", "--allow-empty", "-m", "all");
        git("update-server-info");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", SimpleFileServer.createFileHandler(served))
                .setAuthenticator(new BasicAuthenticator("git") {
                    @Override
                    public boolean checkCredentials(String user, String password) {
                        return password.equals("marker-word");
                    }
                });
        Files.move(served.resolve(".git"), served.resolve("own.git"));
        server.start();
        try {
            Path archive = directory.resolve("files.tar");
            String remote = "127.0.0.1:%d/own.git".formatted(server.getAddress().getPort());
            var address = Repositories.parseAddress("http://me:marker-word@" + remote);

            Repositories.fetch(address.orElseThrow(), true, "", Build.SecretProvider.NOTHING, archive);

            assertThat(Files.readString(archive, StandardCharsets.ISO_8859_1))
                    .contains("url = http://" + remote)
                    .doesNotContain("marker-word");
        } finally {
            server.stop(0);
        }
    }

    /// Verifies that Git ignores configuration files in an untrusted repository, which could name programs to run
    /// on this host. Git fails on invalid configuration, so success proves that the files were not read.
    @Test
    void gitConfigFilesInARepositoryAreIgnored() throws Exception {
        Path served = Files.createDirectory(directory.resolve("served"));
        Files.writeString(served.resolve(".gitconfig"), "no settings\n");
        Files.createDirectories(served.resolve(".config/git"));
        Files.writeString(served.resolve(".config/git/config"), "no settings\n");
        git("init", "--quiet");
        git("add", ".");
        git("commit", "--quiet", "-m", "all");
        int port = findFreePort();
        Process server = new ProcessBuilder(
                        "git",
                        "daemon",
                        "--verbose",
                        "--export-all",
                        "--listen=127.0.0.1",
                        "--port=" + port,
                        "--base-path=" + directory)
                .redirectErrorStream(true)
                .start();
        try (BufferedReader serverOutput = server.inputReader(StandardCharsets.UTF_8)) {
            assertThat(serverOutput.readLine()).contains("Ready");
            Path archive = directory.resolve("scratch/files.tar");
            Files.createDirectory(directory.resolve("scratch"));
            var address = Repositories.parseAddress("git://127.0.0.1:%d/served".formatted(port));

            Repositories.fetch(address.orElseThrow(), false, "", Build.SecretProvider.NOTHING, archive);

            try (FileSet files = FileSet.open(archive)) {
                assertThat(files.find(".gitconfig")).isPresent();
                assertThat(files.find(".git")).isEmpty();
            }
            try (var left = Files.list(directory.resolve("scratch"))) {
                assertThat(left).containsExactly(archive);
            }
        } finally {
            server.descendants().forEach(ProcessHandle::destroy);
            server.destroy();
        }
    }
}
