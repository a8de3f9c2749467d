package io.panal.api.codec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.PackedFiles.Entry;
import io.panal.api.codec.PackedFiles.Kind;
import io.panal.api.codec.PackedFiles.Owner;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that [PackedFiles] rejects path traversal, paths through symlinks, setuid files and truncated data.
class PackedFilesTest {
    private static final Entry ROOT_ENTRY = entry("", Kind.DIRECTORY, 0755);

    private static Entry entry(String path, Kind kind, int mode) {
        return new Entry(path, kind, mode, Owner.ROOT, new byte[0]);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", "../x", "/x", "d/..", "d/../x", "d//x", "link/x", "link", "missing/x", "a\0b"})
    void aPathThatEscapesTheTreeOrCrossesASymlinkIsRejected(String path) {
        List<Entry> entries = List.of(
                ROOT_ENTRY,
                entry("d", Kind.DIRECTORY, 0755),
                entry("link", Kind.LINK, 0777),
                entry(path, Kind.FILE, 0644));

        assertThatThrownBy(() -> new PackedFiles(entries)).hasMessageContaining("is not allowed");
    }

    @Test
    void aSymlinkRootAndSetuidFilesAreRejected() {
        assertThatThrownBy(() -> new PackedFiles(List.of(entry("", Kind.LINK, 0777))))
                .hasMessageContaining("is not allowed");
        assertThatThrownBy(() -> new PackedFiles(List.of(ROOT_ENTRY, entry("x", Kind.FILE, 04755))))
                .hasMessageContaining("is not allowed");
    }

    @Test
    void truncatedContentIsRejected() {
        byte[] whole = new PackedFiles(List.of(ROOT_ENTRY)).serialize();

        assertThatThrownBy(() -> PackedFiles.of(Arrays.copyOf(whole, whole.length - 1)))
                .hasMessageContaining("end too early");
    }
}
