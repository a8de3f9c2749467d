package io.panal.containers.images;

import io.panal.containers.lifecycle.PlainArchive;
import io.panal.containers.store.Compression;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// The compression of an image's layers for a push or an export.
///
/// @param level the compression level, clamped to the algorithm's range; empty for the default
/// @param isForced whether to also recompress layers that use another compression
public record LayerCompression(Compression compression, Optional<Integer> level, boolean isForced) {
    /// The default compression, gzip, which registries expect.
    public static final LayerCompression DEFAULT = new LayerCompression(Compression.GZIP, Optional.empty(), false);

    /// The size of the gzip compressor's output buffer.
    private static final int BUFFER_BYTES = 1 << 18;
    private static final int DEFAULT_ZSTD_LEVEL = 3;
    /// Limits the zstd level. Higher levels need hundreds of megabytes of memory, also for decompression.
    private static final int ZSTD_LEVEL_MAX = 19;

    /// Converts the image's layers that need another compression, and adds the new blobs to the import.
    ///
    /// @return all layers, lowest first
    List<ImageLayer> convertLayers(ImageStore store, ImageImport imageImport, StoredImage image) throws IOException {
        List<ImageLayer> packed = new ArrayList<>();
        for (ImageLayer layer : store.layers(image)) {
            Compression stored = store.compression(layer.digest());
            boolean stays = stored == compression || (stored != Compression.NONE && !isForced);
            packed.add(stays ? layer : recompress(store, imageImport, layer, stored));
        }
        return packed;
    }

    /// Converts a layer from the `stored` compression to this compression, and adds the new blob to the import.
    private ImageLayer recompress(ImageStore store, ImageImport imageImport, ImageLayer layer, Compression stored)
            throws IOException {
        try (InputStream blob = store.open(layer.digest(), 0);
                InputStream archive = stored == Compression.NONE ? blob : PlainArchive.of(blob)) {
            ImageLayer packed = imageImport.addLayer(out -> {
                switch (compression) {
                    case NONE -> archive.transferTo(out);
                    case GZIP -> gzip(archive, out);
                    case ZSTD -> zstd(archive, out);
                }
            });
            return new ImageLayer(compression.mediaType(), packed.digest(), layer.unpacked(), packed.sizeBytes());
        } catch (InterruptedException _) {
            throw restoreInterrupt();
        }
    }

    /// Sets the thread's interrupt flag again, and returns the exception to throw.
    private static InterruptedIOException restoreInterrupt() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while a layer was compressed");
    }

    /// Compresses a layer's tar stream at the configured level, and leaves `out` open.
    private void gzip(InputStream archive, OutputStream out) throws IOException {
        int chosen = Math.clamp(
                level.orElse(Deflater.DEFAULT_COMPRESSION), Deflater.DEFAULT_COMPRESSION, Deflater.BEST_COMPRESSION);
        var gzip = new GZIPOutputStream(out, BUFFER_BYTES) {
            {
                def.setLevel(chosen);
            }
        };
        archive.transferTo(gzip);
        gzip.finish();
    }

    /// Compresses a stream with the host's `zstd` program, because the JDK has no zstd.
    private void zstd(InputStream archive, OutputStream out) throws IOException {
        Process program = startZstd();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Long> fed = scope.submit(() -> {
                try (OutputStream in = program.getOutputStream()) {
                    return archive.transferTo(in);
                }
            });
            try {
                program.getInputStream().transferTo(out);
                if (program.waitFor() != 0) {
                    throw new IOException("zstd could not compress a layer: exit code " + program.exitValue());
                }
                var _ = fed.get();
            } finally {
                program.destroyForcibly();
            }
        } catch (ExecutionException failed) {
            throw new IOException("cannot read a layer to compress it: " + failed.getMessage(), failed);
        } catch (InterruptedException _) {
            throw restoreInterrupt();
        }
    }

    /// Starts the host's `zstd` program, compressing stdin to stdout at the configured level.
    private Process startZstd() throws IOException {
        int chosen = Math.clamp(level.orElse(DEFAULT_ZSTD_LEVEL), 1, ZSTD_LEVEL_MAX);
        try {
            return new ProcessBuilder("zstd", "-" + chosen, "-c")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException missing) {
            throw new IOException(
                    "compression=zstd needs the program zstd, which this host lacks: install it (Debian: apt-get install zstd), or use gzip",
                    missing);
        }
    }
}
