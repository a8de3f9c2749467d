package io.panal.volumes.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.volume.Repositories;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a damaged repository is never taken for a smaller one, although restic only warns and exits with 0.
@Timeout(600)
@RequiresRoot
class UnreadableSnapshotsTest {
    private static final View STATE = View.EMPTY.after(new Batch(
            Instant.EPOCH,
            List.of(new Change.Put(new Cluster(
                    new Id<>("zqegs45hm7s1qvzfvzszhbghc"),
                    Meta.UNSTAMPED,
                    Cluster.ClusterSpec.DEFAULT,
                    new Cluster.RootCa(
                            "PEM",
                            "KEY",
                            new Cluster.JoinTokens("worker", "manager"),
                            new Node.TlsInfo("PEM", "subject", "key"),
                            Optional.empty(),
                            ""),
                    new Cluster.Addressing(List.of(), 24, 4789),
                    Optional.empty())))));

    @TempDir
    private Path directory;

    private Repository root;
    private Restic.Setup setup;
    private SwarmBackups backups;

    @BeforeEach
    void describeRepository() throws IOException {
        // With this variable, restic 0.17 and 0.18 give a request up after ten attempts, instead of 15 minutes.
        Path program = Files.writeString(directory.resolve("restic"), """
                #!/bin/sh
                RESTIC_FEATURES=backend-error-redesign=false exec restic "$@"
                """);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        root = Repository.of("the file", "RESTIC_REPOSITORY=%s\nRESTIC_PASSWORD=p".formatted(directory));
        setup = new Restic.Setup(
                program.toString(),
                directory.resolve("keys"),
                directory.resolve("caches"),
                Duration.ofMinutes(2),
                Duration.ZERO,
                Duration.ZERO);
        backups = new SwarmBackups(root, setup);
    }

    @Test
    void anUnreadableStateIsNamedAndNeitherReplacedByAnOlderOneNorRobbedOfItsImage() throws Exception {
        String older = save("old", Map.of()).snapshot();
        String newest = save("new", Map.of()).snapshot().substring(0, 8);
        Path file = snapshotFile(newest);
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, 100));

        assertThat(backups.list().unreadable()).containsExactly(newest);
        assertThatThrownBy(() -> backups.find("")).hasMessageContainingAll(newest, "may be the newest");
        assertThat(restoreImages(older)).containsExactly("old");

        List<Path> before = Directories.list(file.getParent());
        assertThat(save("next", Map.of("last", 1)).notice()).contains("old snapshots stay", newest + " cannot be read");
        assertThat(before).allMatch(Files::exists);

        Files.write(file, whole);
        assertThat(restoreImages(newest)).containsExactly("new");
        assertThat(save("next", Map.of("last", 1)).notice()).isEmpty();
        assertThat(Directories.list(file.getParent())).hasSize(2);
    }

    @Test
    void aRestoreNamesAnImageWhoseSnapshotIsUnreadable() throws Exception {
        String state = save("shop", Map.of()).snapshot();
        try (Restic restic = openState()) {
            Files.write(snapshotFile(restic.list("image").backups().getFirst().id()), new byte[100]);
        }

        assertThat(restoreImages(state)).containsExactly("missing shop");
    }

    @Test
    void aFailedListingIsNoEmptyRepository() throws Exception {
        save("shop", Map.of());
        Path snapshots = directory.resolve("state/snapshots");
        FileTrees.delete(snapshots);
        Files.createSymbolicLink(snapshots, snapshots);

        assertThatThrownBy(backups::list).hasMessageContaining("cannot list its snapshots");
    }

    @Test
    void aRestoreReadsTheRepositoryAndNotAnEarlierCache() throws Exception {
        Path empty = Files.createDirectories(directory.resolve("_data"));
        try (Restic restic = openState()) {
            restic.create();
            restic.save(empty, List.of("rows"), false);
            Backup backup = restic.list("rows").backups().getFirst();
            restic.restore(backup, Files.createDirectory(directory.resolve("first")), _ -> {});
            // The packs have only directories, which are what restic caches.
            for (Path pack : Directories.list(directory.resolve("state/data"))) {
                for (Path file : Directories.list(pack)) {
                    Files.write(file, new byte[(int) Files.size(file)]);
                }
            }

            assertThatThrownBy(
                            () -> restic.restore(backup, Files.createDirectory(directory.resolve("second")), _ -> {}))
                    .hasMessageContaining("cannot be used");
        }
        assertThat(directory.resolve("first/_data")).isDirectory();
        assertThat(setup.caches()).isEmptyDirectory();
    }

    private Restic openState() throws IOException {
        return new Restic(root.derive(Repositories.STATE), setup);
    }

    /// Saves a state with one image, whose archive holds the image's name.
    private BackupResult save(String image, Map<String, Integer> keep) throws Exception {
        return backups.save(STATE, List.of(new SwarmBackups.Image(image, to -> to.write(image.getBytes(UTF_8)))), keep);
    }

    /// Restores a state, and returns the content of each image's archive, or `missing` and the image's name.
    private List<String> restoreImages(String snapshot) throws Exception {
        List<String> images = new ArrayList<>();
        backups.read(
                backups.find(snapshot),
                (_, archive) -> images.add(Files.readString(archive)),
                directory.resolve("scratch"),
                name -> images.add("missing " + name));
        return images;
    }

    private Path snapshotFile(String id) throws IOException {
        return Directories.list(directory.resolve("state/snapshots")).stream()
                .filter(file -> file.getFileName().toString().startsWith(id))
                .findFirst()
                .orElseThrow();
    }
}
