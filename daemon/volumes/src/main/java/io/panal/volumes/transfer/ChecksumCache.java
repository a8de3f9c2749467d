package io.panal.volumes.transfer;

import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.FileHandle;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Caches the checksums of file contents in memory. An entry is valid as long as the file has the same inode,
/// size, mtime and ctime.
///
/// A checksum that does not fit into the [MemoryAccount] is dropped, and the file is read again. [#clear] releases
/// the memory.
final class ChecksumCache {
    /// The estimated memory of a cache entry, including the serialized copy while the cache is saved.
    private static final long ENTRY_BYTES = 150;

    /// The memory that the entries have reserved from the daemon's shared allowance for caches.
    private final MemoryAccount.Claim cache = MemoryAccount.OF_DAEMON.open(MemoryOwner.CACHES, "checksums");
    /// The extra memory reserved for the checksums of large files once the daemon's cache allowance is exhausted.
    /// Large files take longest to read again.
    private final MemoryAccount.Claim overflow = MemoryAccount.claim("checksums");

    /// The cached content checksums, by inode number.
    private final Map<Long, CachedChecksum> byInode = new HashMap<>();
    /// The number of cache entries for which memory has been reserved.
    private int reservedEntries;

    /// A file's content checksum, with the size, mtime and ctime for which the checksum is valid.
    private record CachedChecksum(long sizeBytes, long modifiedNanos, long changedNanos, Checksum checksum) {
        /// Pairs a content checksum with the file's size, mtime and ctime.
        static CachedChecksum of(FileHandle file, Checksum checksum) {
            FileHandle.Inode inode = file.inode();
            return new CachedChecksum(file.facts().sizeBytes(), inode.modifiedNanos(), inode.changedNanos(), checksum);
        }
    }

    /// Returns a file's cached content checksum, if the size, mtime and ctime are unchanged.
    Optional<Checksum> find(FileHandle file) {
        CachedChecksum known = byInode.get(file.inode().number());
        return known != null && known.equals(CachedChecksum.of(file, known.checksum()))
                ? Optional.of(known.checksum())
                : Optional.empty();
    }

    /// Caches a file's content checksum, if memory allows.
    void remember(FileHandle file, Checksum checksum) {
        put(file.inode().number(), CachedChecksum.of(file, checksum));
    }

    /// Stores an inode's checksum, unless no memory can be reserved for a new entry.
    private void put(long inode, CachedChecksum known) {
        if (byInode.size() == reservedEntries && !byInode.containsKey(inode)) {
            boolean isLarge = known.sizeBytes() > BlockReader.CHUNK_BYTES;
            boolean isPaid = cache.tryTake(ENTRY_BYTES) || (isLarge && overflow.tryTake(ENTRY_BYTES));
            if (!isPaid) {
                return;
            }
            reservedEntries++;
        }
        byInode.put(inode, known);
    }

    /// Removes a file's checksum from the cache.
    void forget(FileHandle file) {
        byInode.remove(file.inode().number());
    }

    /// Removes the cached checksums of all files except the given inodes.
    void retain(Set<Long> inodes) {
        byInode.keySet().retainAll(inodes);
    }

    boolean isEmpty() {
        return byInode.isEmpty();
    }

    /// Removes all cached checksums, and releases the reserved memory.
    void clear() {
        byInode.clear();
        reservedEntries = 0;
        cache.close();
        overflow.close();
    }

    /// Serializes all cached checksums, each with the file's inode, size and timestamps.
    void write(DataOutputStream out) throws IOException {
        out.writeInt(byInode.size());
        for (var entry : byInode.entrySet()) {
            out.writeLong(entry.getKey());
            out.writeLong(entry.getValue().sizeBytes());
            out.writeLong(entry.getValue().modifiedNanos());
            out.writeLong(entry.getValue().changedNanos());
            entry.getValue().checksum().write(out);
        }
    }

    /// Loads the entries that [#write] has serialized into this cache.
    void read(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            put(in.readLong(), new CachedChecksum(in.readLong(), in.readLong(), in.readLong(), Checksum.read(in)));
        }
    }
}
