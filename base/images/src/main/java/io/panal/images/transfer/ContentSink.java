package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Stores the blobs and manifests of pulled images. Called from several threads, but one [Puller] never writes the
/// same digest twice concurrently.
public interface ContentSink {
    /// Returns whether the sink holds the complete and verified content of `digest`.
    boolean has(Digest digest) throws IOException;

    /// Returns whether the sink holds the content, like [#has]. A sink with garbage collection also protects the
    /// content until the pull ends.
    default boolean retain(Digest digest) throws IOException {
        return has(digest);
    }

    /// Returns the digest to which an image name refers locally; empty unless the whole image is in the sink.
    Optional<Digest> current(Reference name) throws IOException;

    /// Returns a stored manifest or index; empty if the sink lacks it, or only accepts writes.
    default Optional<Manifest> findManifest(Descriptor manifest) throws IOException {
        return Optional.empty();
    }

    /// Opens a writer that begins a blob, or resumes a partly written blob.
    Writer open(Descriptor blob) throws IOException;

    /// Unpacks an image's lower layers while the upper layers are still downloading. Does nothing in a sink that
    /// does not unpack.
    ///
    /// @param manifest the digest of the image's manifest, which is already in the sink
    /// @param mayReuse the test of a ChainID, without which a layer is checked although it is unpacked already
    default void unpack(Digest manifest, Downloads downloads, Predicate<String> mayReuse) throws IOException {}

    /// Returns the digests and ChainIDs of the stored images that have come from the repository of this name.
    default Set<String> findPartsOfRepository(Reference name) throws IOException {
        return Set.of();
    }

    /// Lets the unpacking thread wait for the configuration and the layers of an image that is being pulled.
    interface Downloads {
        /// Blocks until the blob with this digest is in the sink, complete and verified.
        void await(String digest) throws InterruptedIOException;
    }

    /// Finishes a pull after all content has arrived: unpacks the remaining layers, if the sink unpacks, and
    /// records the image's name.
    ///
    /// @param progress a callback for the layers' `Extracting` lines; the [Puller] reports everything else
    void complete(PulledImage image, Consumer<PullProgress> progress) throws IOException;

    /// Signals that written content does not match the expected digest.
    final class DigestMismatchException extends IOException {
        private static final long serialVersionUID = 1;

        /// Creates an exception for content that failed the digest verification.
        public DigestMismatchException(String message) {
            super(message);
        }
    }

    /// Writes one blob to the sink. Closing without a commit keeps the written part, so that the download can be
    /// resumed.
    interface Writer extends Closeable {
        /// Returns the number of the blob's bytes written so far, including the bytes of earlier writers.
        long offset() throws IOException;

        /// Appends all remaining bytes of the buffer to the blob.
        void write(ByteBuffer bytes) throws IOException;

        /// Checks the digest, and makes the content durable and visible.
        ///
        /// @throws DigestMismatchException if the content does not match the digest
        void commit() throws IOException;

        /// Discards the bytes written so far, which have turned out to be corrupt. The next writer begins at
        /// offset zero.
        void reset() throws IOException;
    }
}
