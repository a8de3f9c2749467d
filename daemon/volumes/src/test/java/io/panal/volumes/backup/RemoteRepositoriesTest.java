package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests backups on an S3 server with delay, pages and refusals, and on an SFTP server with a limit of
/// connections.
@Timeout(600)
@RequiresRoot
class RemoteRepositoriesTest {
    private static final List<String> TAGS = List.of("rows");

    @TempDir
    private Path directory;

    private final List<Process> servers = new ArrayList<>();

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Process server : servers) {
            server.destroy();
            server.waitFor();
        }
    }

    @Test
    void restoringAndPruningTakeNoRequestForEachDirectory() throws Exception {
        Path data = directory.resolve("_data");
        for (int number = 0; number < 5000; number++) {
            Path leaf = Files.createDirectories(data.resolve("%d/%d".formatted(number / 100, number)));
            Files.writeString(leaf.resolve("file"), "row " + number);
        }
        try (var restic = new Restic(startS3("--refuse-every=0"), setup())) {
            restic.create();
            restic.save(data, TAGS, false);
            restic.save(data, TAGS, false);
            Backup backup = restic.list("rows").backups().getLast();

            int before = requests().size();
            restic.restore(backup, Files.createDirectory(directory.resolve("restored")), _ -> {});
            int restored = requests().size();
            restic.applyRetention("rows", Map.of("last", 1));

            assertThat(restored - before).isLessThan(20);
            assertThat(requests().size() - restored).isLessThan(60);
            assertThat(restic.list("rows").backups()).containsExactly(backup);
        }
        try (Stream<Path> files = Files.walk(directory.resolve("restored"))) {
            assertThat(files.filter(Files::isRegularFile)).hasSize(5000);
        }
        assertThat(directory.resolve("restored/_data/49/4999/file")).hasContent("row 4999");
        assertThat(setup().caches()).isEmptyDirectory();
    }

    @Test
    void shortPagesAndRefusalsLoseNoSnapshot() throws Exception {
        try (var restic = new Restic(startS3("--page-keys=2", "--refuse-every=9"), setup())) {
            restic.create();
            for (byte number = 1; number <= 5; number++) {
                byte content = number;
                restic.save("dump", to -> to.write(content), TAGS);
            }
            assertThat(restic.list("rows").requireComplete()).hasSize(5);

            restic.applyRetention("rows", Map.of("last", 3));

            List<Backup> kept = restic.list("rows").requireComplete();
            assertThat(kept).hasSize(3);
            assertThat(restic.read(kept.getFirst(), "dump")).containsExactly(3);
        }
        assertThat(String.join("\n", requests())).contains("continuation-token=", "\n503 ", "\n500 ", "\n429 ");
    }

    @Test
    void aBackupWaitsUntilAnSftpServerHasAConnectionFree() throws Exception {
        try (var server = new SftpServer(directory.resolve("sftp"));
                var restic = new Restic(server.repository(), setup());
                var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            restic.create();
            server.occupyAllConnections();

            Future<String> saved = scope.submit(() -> restic.save("dump", to -> to.write(7), TAGS));
            server.awaitRefusals(2);
            server.freeAConnection();

            String id = saved.get();
            Backup backup =
                    Backup.findByIdPrefix(restic.list("rows").backups(), id).orElseThrow();
            assertThat(restic.read(backup, "dump")).containsExactly(7);
        }
    }

    @Test
    void anSftpServerThatStaysBusyIsNeitherEmptyNorSilent() throws Exception {
        try (var server = new SftpServer(directory.resolve("sftp"))) {
            server.occupyAllConnections();
            var series = new RepositorySeries(server.repository(), setup().withConnectionWait(Duration.ZERO));

            assertThatThrownBy(() -> series.openForWriting("rows", "ours").close())
                    .hasMessageContainingAll("turns the connection away", "different schedules");
        }
    }

    private Restic.Setup setup() {
        return Restic.Setup.standard(directory.resolve("run"), directory);
    }

    /// Starts `setup/s3-server`, and returns a repository there.
    private Repository startS3(String... options) throws IOException {
        List<String> words = new ArrayList<>(
                List.of("../../setup/s3-server", directory.resolve("s3").toString(), "127.0.0.1"));
        words.addAll(List.of(options));
        Process server = new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        servers.add(server);
        return Repository.of(
                "the file", Files.readString(Path.of(server.inputReader().readLine())));
    }

    /// Returns a line for each request that the S3 server has received.
    private List<String> requests() throws IOException {
        return Files.readAllLines(directory.resolve("s3/requests"));
    }
}
