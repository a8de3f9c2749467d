package io.panal.builder.dockerfile;

import io.panal.containers.lifecycle.PlainArchive;
import io.panal.images.archive.TarReader;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The archives that an `ADD` unpacks, compressed or not.
///
/// They must be opened where the root is the host's, because decompression may need the host's programs. They are
/// read where the root is the image's.
final class AddedArchives implements Closeable {
    private static final System.Logger LOG = System.getLogger(AddedArchives.class.getName());
    /// Each has buffers, and may have a process that decompresses it.
    private static final int ARCHIVES_MAX = 100;

    private static final int TAR_BLOCK_BYTES = 512;
    private static final int MAGIC_OFFSET = 257;
    private static final String MAGIC = "ustar";

    private final Map<CopiedFiles.Source, InputStream> open = new HashMap<>();

    /// Opens a source if it is an archive. Other files are closed and copied unchanged, even if they are
    /// compressed.
    void open(CopiedFiles.Source source, InputStream file) throws IOException {
        PlainArchive plain = PlainArchive.of(file);
        var content = new BufferedInputStream(plain, 1 << 16);
        if (isArchive(content)) {
            open.put(source, content);
        } else {
            content.close();
        }
        if (open.size() > ARCHIVES_MAX) {
            throw new BuildException(
                    "ADD unpacks at most %d archives: use several instructions".formatted(ARCHIVES_MAX));
        }
    }

    private static boolean isArchive(InputStream content) {
        content.mark(TAR_BLOCK_BYTES);
        try {
            byte[] head = content.readNBytes(TAR_BLOCK_BYTES);
            content.reset();
            return head.length == TAR_BLOCK_BYTES
                    && new String(head, MAGIC_OFFSET, MAGIC.length(), StandardCharsets.US_ASCII).equals(MAGIC);
        } catch (IOException damaged) {
            LOG.log(Level.DEBUG, () -> "file is not an archive, copying it unchanged reason=" + damaged.getMessage());
            return false;
        }
    }

    /// The archive of a source; empty if the source is not an archive.
    Optional<TarReader> find(CopiedFiles.Source source) {
        return Optional.ofNullable(open.get(source)).map(TarReader::new);
    }

    @Override
    public void close() throws IOException {
        for (InputStream content : open.values()) {
            content.close();
        }
    }
}
