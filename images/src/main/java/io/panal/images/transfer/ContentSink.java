package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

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

    /// Opens a writer that begins a blob, or resumes a partly written blob.
    Writer open(Descriptor blob) throws IOException;

    /// Unpacks an image's lower layers while the upper layers are still downloading. Does nothing in a sink that
    /// does not unpack.
    ///
    /// @param manifest the digest of the image's manifest, which is already in the sink
    default void unpack(Digest manifest, Downloads downloads) throws IOException {}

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
