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

/// Holds the open tar archives, compressed or not, that an `ADD` instruction extracts.
///
/// The archives must be opened under the host's root directory, because decompression may need the host's
/// programs. The archives are then read under the image's root directory.
final class AddedArchives implements Closeable {
    private static final System.Logger LOG = System.getLogger(AddedArchives.class.getName());
    /// Limits the archives of one `ADD`, because each open archive holds buffers and possibly a decompression
    /// process.
    private static final int ARCHIVES_MAX = 100;

    private static final int TAR_BLOCK_BYTES = 512;
    /// The byte offset of the `ustar` signature in a tar header.
    private static final int MAGIC_OFFSET = 257;
    /// The signature by which a tar header is recognized.
    private static final String MAGIC = "ustar";

    /// The decompressed stream of each `ADD` source that is a tar archive.
    private final Map<CopiedFiles.Source, InputStream> open = new HashMap<>();
    /// The owner of the build, which decides the limits.
    private final BuildScope scope;

    AddedArchives(BuildScope scope) {
        this.scope = scope;
    }

    /// Keeps a source open for extraction if the content is a tar archive. Any other file, even if compressed, is
    /// closed and later copied unchanged.
    void open(CopiedFiles.Source source, InputStream file) throws IOException {
        InputStream plain = scope.guard().isPresent()
                ? scope.guard().get().watch(PlainArchive.ofDeployer(file))
                : PlainArchive.of(file);
        var content = new BufferedInputStream(plain, 1 << 16);
        if (isArchive(content)) {
            open.put(source, content);
        } else {
            content.close();
        }
        scope.requireWithin(BuildLimit.SOURCES, open.size());
        if (open.size() > ARCHIVES_MAX) {
            throw new BuildException(
                    "ADD unpacks at most %d archives: use several instructions".formatted(ARCHIVES_MAX));
        }
    }

    /// Returns whether the stream starts with a tar header, without consuming the header.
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

    /// Returns a reader for the source's tar archive; empty if the source is not an archive.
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
