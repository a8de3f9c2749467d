package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that walking, reading and deleting an untrusted directory tree never escapes through symlinks, mounts
/// or races. The attacker controls `tree`, and tries to reach the file `marker` outside.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FileTreesTest {
    @TempDir
    private Path directory;

    private Path tree;
    private Path outside;
    private Path marker;

    @BeforeEach
    void createDirectories() throws IOException {
        tree = Files.createDirectory(directory.resolve("tree"));
        outside = Files.createDirectory(directory.resolve("outside"));
        marker = Files.writeString(outside.resolve("marker"), "of the host");
    }

    @Test
    void aQuotaCountsEmptyFilesAndLetsNoDepthHideFiles() throws IOException {
        long before = FileTrees.allocatedBytes(tree);
        Files.createFile(tree.resolve("empty"));
        assertThat(FileTrees.allocatedBytes(tree)).isEqualTo(before + 4096);

        Files.createDirectories(tree.resolve("d/".repeat(130)));
        assertThat(FileTrees.allocatedBytes(tree)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void entriesAreVisitedInSortedOrder() throws IOException {
        List<String> names = IntStream.range(100, 200).mapToObj(String::valueOf).toList();
        for (String name : names.reversed()) {
            Files.createFile(tree.resolve(name));
        }
        List<String> seen = new ArrayList<>();

        FileTrees.walk(
                FileHandle.bytes(tree),
                (path, _) -> path.length == 0 || seen.add(new String(path, StandardCharsets.UTF_8)));

        assertThat(seen).isEqualTo(names);
    }

    @Test
    void linksAndPipesAreDeletedAndNotFollowed() throws IOException {
        Files.createSymbolicLink(tree.resolve("link"), outside);
        NamedPipes.make(tree.resolve("pipe"));
        Files.writeString(tree.resolve("file"), "abc");
        Path link = Files.createSymbolicLink(directory.resolve("link"), outside);

        assertThat(FileTrees.sizeBytes(tree)).isEqualTo(3);
        assertThat(FileTrees.delete(tree)).isEqualTo(3);
        assertThat(FileTrees.delete(tree) + FileTrees.sizeBytes(tree) + FileTrees.delete(link))
                .isZero();
        assertThat(directory.toFile().list()).containsExactly("outside");
        assertThat(marker).exists();
    }

    @Test
    void aLinkThatReplacesADirectoryDuringAWalkIsNotFollowed() throws IOException {
        Path inner = Files.createDirectory(tree.resolve("inner"));
        Files.createFile(inner.resolve("own"));
        List<String> seen = new ArrayList<>();

        FileTrees.walk(FileHandle.bytes(tree), (path, _) -> {
            seen.add(new String(path, StandardCharsets.UTF_8));
            if (seen.getLast().equals("inner") && !Files.isSymbolicLink(inner)) {
                Files.move(inner, directory.resolve("moved"));
                Files.createSymbolicLink(inner, outside);
            }
            return true;
        });

        assertThat(seen).contains("inner/own").doesNotContain("inner/marker");
    }

    @Test
    void aLinkThatReplacesADirectoryDuringADeletionIsNotFollowed() throws Exception {
        Path inner = Files.createDirectory(tree.resolve("inner"));
        for (int i = 0; i < 1000; i++) {
            Files.createLink(inner.resolve("file" + i), marker);
            Files.createLink(outside.resolve("file" + i), marker);
        }
        var deletion = new FutureTask<>(() -> FileTrees.delete(tree));
        Thread.ofPlatform().start(deletion);
        while ((int) Files.getAttribute(marker, "unix:nlink") == 2001) {
            Thread.onSpinWait();
        }
        boolean _ = inner.toFile().renameTo(directory.resolve("moved").toFile());
        try {
            Files.createSymbolicLink(inner, outside);
            deletion.get();
        } catch (IOException | ExecutionException _) {
            // Either side may lose the race.
        }

        assertThat(outside.toFile().list()).hasSize(1001);
    }

    @Test
    void aTreeOfAnyDepthIsDeleted() throws IOException {
        Files.writeString(tree.resolve("file"), "abc");
        for (int i = 0; i < 3000; i++) {
            Path above = Files.createDirectory(directory.resolve("above"));
            Files.move(tree, above.resolve("level"));
            Files.move(above, tree);
        }

        assertThatThrownBy(() -> FileTrees.walk(FileHandle.bytes(tree), (_, _) -> true))
                .hasMessageContaining("nested more than 128 deep");
        assertThat(FileTrees.sizeBytes(tree)).isZero();
        assertThat(FileTrees.delete(tree)).isEqualTo(3);
        assertThat(tree).doesNotExist();
    }

    @Test
    @RequiresRoot
    void aDeletionDoesNotEnterAMount() throws IOException {
        Path point = Files.createDirectory(tree.resolve("point"));
        var mount = new PrivateRoot.Mount("bind", outside.toString(), point.toString(), false, "");

        assertThatThrownBy(() -> PrivateRoot.run(Path.of("/"), List.of(mount), () -> FileTrees.delete(tree)))
                .hasMessageContaining("something is mounted there");
        assertThat(marker).exists();
    }

    @Test
    @RequiresRoot
    void aMountFollowsALinkOnlyInsideItsRoot() throws IOException {
        Files.createDirectories(Path.of(tree + outside.toString()));
        Files.createSymbolicLink(tree.resolve("link"), outside);
        var mount = new PrivateRoot.Mount("bind", outside.toString(), "/link", true, "");

        assertThat(PrivateRoot.run(tree, List.of(mount), () -> Files.exists(marker) && !Files.isWritable(marker)))
                .isTrue();
    }

    @Test
    void aHandleReadsTheOpenedFileAndOnlyARegularFile() throws IOException {
        Path file = Files.writeString(tree.resolve("file"), "own");
        try (FileHandle handle = FileHandle.resolveInRoot(tree, "/../file")) {
            Files.delete(file);
            NamedPipes.make(file);

            try (var content = handle.content()) {
                assertThat(content).hasContent("own");
            }
        }
        try (FileHandle pipe = FileHandle.resolveInRoot(tree, "file")) {
            assertThatThrownBy(pipe::content).hasMessage("not a regular file");
        }
    }
}
