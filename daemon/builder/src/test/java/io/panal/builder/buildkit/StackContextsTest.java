package io.panal.builder.buildkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.builder.dockerfile.ContextFile;
import io.panal.http.HttpRefusal;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.disk.Directories;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the storage of stacks' build contexts.
class StackContextsTest {
    private static final ContextKey KEY = new ContextKey("shop", "ana", "web");
    private static final long BYTES_MAX = 1_000_000;

    @TempDir
    private Path directory;

    private StackContexts contexts;

    @BeforeEach
    void createStore() {
        contexts = new StackContexts(new ContextStore(directory, 0));
    }

    @Test
    void randomEditsKeepAllContentsInFewSegmentsOfBoundedSize() throws IOException {
        var random = new Random(1);
        List<String> previous = List.of();
        for (int version = 0; version < 100; version++) {
            List<ContextDelta.Part> parts = new ArrayList<>();
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < previous.size(); i++) {
                if (random.nextInt(25) > 0) {
                    parts.add(
                            random.nextBoolean()
                                    ? new ContextDelta.Kept(i, 1)
                                    : new ContextDelta.Reused(
                                            file(previous.get(i).length()), 0, i));
                    expected.add(previous.get(i));
                }
            }
            var sent = new StringBuilder();
            for (int i = random.nextInt(4); i >= 0; i--) {
                expected.add((version + "." + i).repeat(random.nextInt(50)));
                parts.add(new ContextDelta.Sent(file(expected.getLast().length()), 0));
                sent.append(expected.getLast());
            }

            Path context = receive(KEY, new ContextDelta(list(KEY).id(), parts), sent + "C");

            assertThat(readContents(context)).isEqualTo(expected);
            assertThat(list(KEY).files())
                    .map(ContextListing.ListedFile::crc)
                    .isEqualTo(
                            expected.stream().map(StackContextsTest::computeCrc).toList());
            assertThat(Directories.list(directory)).containsExactly(context);
            List<Path> segments = Directories.list(context).stream()
                    .filter(path -> !path.endsWith("index"))
                    .toList();
            assertThat(segments).hasSizeLessThanOrEqualTo(16);
            assertThat(segments.stream()
                            .mapToLong(path -> path.toFile().length())
                            .sum())
                    .isLessThanOrEqualTo(2L * String.join("", expected).length());
            previous = expected;
        }
    }

    @Test
    void anotherStackOrUserCanNeitherListNorUseAContext() throws IOException {
        store(KEY, "secret");
        var theft = new ContextDelta(list(KEY).id(), List.of(new ContextDelta.Kept(0, 1)));

        for (ContextKey other : List.of(new ContextKey("blog", "ana", "web"), new ContextKey("shop", "luis", "web"))) {
            assertThat(list(other)).isEqualTo(ContextListing.EMPTY);
            assertThatThrownBy(() -> receive(other, theft, "C")).hasMessageContaining("replaced or pruned");
        }
    }

    @Test
    void aRefusedDeltaChangesNothing() throws IOException {
        store(KEY, "x".repeat(600_000));

        assertRefused("not listed", "C", new ContextDelta.Kept(0, Integer.MAX_VALUE));
        assertRefused("not listed", "C", new ContextDelta.Reused(file(1), 0, -1));
        assertRefused("another size", "C", new ContextDelta.Reused(file(600_001), 0, 0));
        assertRefused("invalid size", "C", new ContextDelta.Sent(file(-1), 0));
        assertRefused("zero byte", "C", new ContextDelta.Sent(file(0).withName("a\0"), 0));
        assertRefused("incomplete", "ab", new ContextDelta.Sent(file(3), 0));
        assertRefused("commit", "abc", new ContextDelta.Sent(file(3), 0));
        assertRefused("the limit is", "C", new ContextDelta.Kept(0, 1), new ContextDelta.Kept(0, 1));
    }

    @Test
    void aUserEvictsOnlyThatUsersContexts() throws IOException {
        store(KEY, "page");

        for (String stack : List.of("one", "two", "three")) {
            store(new ContextKey(stack, "luis", "web"), "x".repeat(900_000));
        }

        assertThat(contexts.listStacks()).containsExactlyInAnyOrder("shop", "two", "three");
    }

    private void assertRefused(String reason, String rest, ContextDelta.Part... parts) throws IOException {
        ContextListing before = list(KEY);
        assertThatThrownBy(() -> receive(KEY, new ContextDelta(before.id(), List.of(parts)), rest))
                .isInstanceOf(HttpRefusal.class)
                .hasMessageContaining(reason);
        assertThat(list(KEY)).isEqualTo(before);
        assertThat(Directories.list(directory)).hasSize(1);
    }

    private static TarEntry file(long sizeBytes) {
        return TarEntry.file("file", 0644, TarEntry.Owner.ROOT, Instant.EPOCH, sizeBytes);
    }

    private void store(ContextKey key, String content) throws IOException {
        receive(key, new ContextDelta("", List.of(new ContextDelta.Sent(file(content.length()), 0))), content + "C");
    }

    /// Uploads a delta and the rest of the request's body, and returns the stored context's directory.
    private Path receive(ContextKey key, ContextDelta delta, String rest) throws IOException {
        var body = new ByteArrayOutputStream();
        delta.write(new DataOutputStream(body));
        body.write(rest.getBytes(StandardCharsets.UTF_8));
        try (var context = contexts.receive(key, new ByteArrayInputStream(body.toByteArray()), BYTES_MAX)) {
            return context.path();
        }
    }

    private static int computeCrc(String content) {
        var crc = new CRC32C();
        crc.update(content.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    private ContextListing list(ContextKey key) throws IOException {
        List<ContextListing> listings = new ArrayList<>();
        contexts.list(key, listings::add);
        return listings.getFirst();
    }

    private static List<String> readContents(Path context) throws IOException {
        List<String> contents = new ArrayList<>();
        try (var budget = new ListBudget()) {
            for (ContextFile file : ContextFile.readIndex(context, budget)) {
                int start = (int) file.content().offset();
                contents.add(Files.readString(ContextFile.resolveSegment(
                                context, file.content().segment()))
                        .substring(start, start + (int) file.entry().sizeBytes()));
            }
        }
        return contents;
    }
}
