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

/// Stores pulled content. It is called from several threads, but one [Puller] never writes the same digest twice at
/// once.
public interface ContentSink {
    /// Whether it has this content, complete and checked.
    boolean has(Digest digest) throws IOException;

    /// As [#has]; a sink that collects garbage also keeps the content until the pull ends.
    default boolean retain(Digest digest) throws IOException {
        return has(digest);
    }

    /// The digest to which the name refers, if the whole image is here.
    Optional<Digest> current(Reference name) throws IOException;

    /// Begins or continues writing a blob.
    Writer open(Descriptor blob) throws IOException;

    /// Unpacks an image's lower layers while the upper ones are on their way, if the sink unpacks at all.
    ///
    /// @param manifest is in the sink
    default void unpack(Digest manifest, Downloads downloads) throws IOException {}

    /// The configuration and the layers of an image that is being pulled.
    interface Downloads {
        /// Returns when the blob with this digest is in the sink, complete and checked.
        void await(String digest) throws InterruptedIOException;
    }

    /// All content of an image has arrived. Unpacks the rest if the sink does this, and names the image.
    ///
    /// @param progress gets `Extracting` of layers; the [Puller] reports everything else
    void complete(PulledImage image, Consumer<PullProgress> progress) throws IOException;

    /// The content does not match its digest.
    final class DigestMismatchException extends IOException {
        private static final long serialVersionUID = 1;

        public DigestMismatchException(String message) {
            super(message);
        }
    }

    /// A blob that is being written. If it is closed without a commit, the written part stays.
    interface Writer extends Closeable {
        /// The number of bytes written so far, also by an earlier writer.
        long offset() throws IOException;

        /// Writes the whole buffer.
        void write(ByteBuffer bytes) throws IOException;

        /// Checks the digest, and makes the content durable and visible.
        ///
        /// @throws DigestMismatchException if the content does not match the digest
        void commit() throws IOException;

        /// Deletes the written bytes because they are wrong. The next writer begins at zero.
        void reset() throws IOException;
    }
}
