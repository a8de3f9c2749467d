package io.panal.cli.stack;

import io.panal.api.Hashes;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.TarEntry;
import io.panal.kernel.crypto.OpenSsl;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/// Compares a build context with the daemon's stored version, and writes the difference.
///
/// A file whose stamp is listed is not read. Another file is hashed only if a stored file has the same size, so
/// that a fresh checkout or a renamed file is not sent again. The client keeps no state.
final class ContextUpload {
    /// The stamp of a file whose content must be compared at the next upload.
    private static final long NO_STAMP = 0;
    /// The number of bytes to hash from which OpenSSL saves more time than loading it costs.
    private static final long NATIVE_HASH_BYTES_MIN = 8 << 20;

    private final BuildContext context;
    /// The indexes of the stored files, by stamp.
    private final Map<Long, Integer> indexByStamp = new HashMap<>();
    /// The indexes of the stored files, by content.
    private final Map<ContextListing.Checksum, Integer> indexByChecksum = new HashMap<>();
    private final Set<Long> storedSizes = new HashSet<>();
    /// The CRCs of the large stored files.
    private final Set<Integer> storedCrcs = new HashSet<>();
    /// The parts of the delta so far.
    private final List<ContextDelta.Part> parts = new ArrayList<>();
    /// The total size of the files hashed so far.
    private long hashedBytes;

    private ContextUpload(BuildContext context, ContextListing stored) {
        this.context = context;
        for (int i = 0; i < stored.files().size(); i++) {
            ContextListing.ListedFile file = stored.files().get(i);
            indexByStamp.put(file.stamp(), i);
            indexByChecksum.put(file.checksum(), i);
            storedSizes.add(file.sizeBytes());
            storedCrcs.add(file.crc());
        }
        indexByStamp.remove(NO_STAMP);
        storedSizes.remove(0L);
    }

    /// Returns the delta that turns the stored files into the local context.
    static ContextDelta compare(BuildContext context, ContextListing stored) throws IOException {
        var upload = new ContextUpload(context, stored);
        for (BuildContext.LocalFile file : context.files()) {
            upload.add(file);
        }
        return new ContextDelta(stored.id(), upload.parts);
    }

    /// Writes a delta with its contents, and commits it unless a file has changed since the context was listed.
    static void write(BuildContext context, ContextDelta delta, OutputStream out) throws IOException {
        delta.write(new DataOutputStream(out));
        for (TarEntry entry : delta.listSent()) {
            context.writeContent(entry, out);
        }
        // The daemon assembles the context while the client checks the files.
        out.flush();
        context.requireUnchanged();
        out.write(ContextDelta.COMMIT);
    }

    /// Adds the smallest part that describes a file.
    private void add(BuildContext.LocalFile file) throws IOException {
        long stamp = file.isSettled() ? file.stamp() : NO_STAMP;
        Integer unchanged = indexByStamp.get(stamp);
        if (unchanged != null) {
            keep(unchanged);
            return;
        }
        TarEntry entry = file.entry();
        Integer original = mayBeStored(entry) ? indexByChecksum.get(hash(entry)) : null;
        parts.add(
                original == null
                        ? new ContextDelta.Sent(entry, stamp)
                        : new ContextDelta.Reused(entry, stamp, original));
    }

    /// Returns false if a file's size or CRC proves that its content is new, so that hashing it would be in vain.
    private boolean mayBeStored(TarEntry entry) throws IOException {
        return storedSizes.contains(entry.sizeBytes())
                && (entry.sizeBytes() < ContextListing.CRC_BYTES_MIN || storedCrcs.contains(computeCrc(entry)));
    }

    private int computeCrc(TarEntry entry) throws IOException {
        var crc = new CRC32C();
        context.writeContent(entry, new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        return (int) crc.getValue();
    }

    /// Adds an unchanged file, by extending the last range if possible.
    private void keep(int index) {
        if (!parts.isEmpty()
                && parts.getLast() instanceof ContextDelta.Kept(int first, int count)
                && first + count == index) {
            parts.set(parts.size() - 1, new ContextDelta.Kept(first, count + 1));
        } else {
            parts.add(new ContextDelta.Kept(index, 1));
        }
    }

    private ContextListing.Checksum hash(TarEntry entry) throws IOException {
        if (hashedBytes < NATIVE_HASH_BYTES_MIN && hashedBytes + entry.sizeBytes() >= NATIVE_HASH_BYTES_MIN) {
            boolean _ = OpenSsl.use();
        }
        hashedBytes += entry.sizeBytes();
        MessageDigest digest = Hashes.sha256();
        context.writeContent(entry, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return ContextListing.Checksum.of(digest);
    }
}
