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

    private final MemoryAccount.Claim cache = MemoryAccount.OF_DAEMON.open(MemoryOwner.CACHES, "checksums");
    /// The memory claim for entries of large files when the budget for caches is exhausted, because reading large
    /// files again costs most.
    private final MemoryAccount.Claim overflow = MemoryAccount.claim("checksums");

    private final Map<Long, CachedChecksum> byInode = new HashMap<>();
    private int reservedEntries;

    /// A file's content checksum, with the size, mtime and ctime for which the checksum is valid.
    private record CachedChecksum(long sizeBytes, long modifiedNanos, long changedNanos, Checksum checksum) {
        static CachedChecksum of(FileHandle file, Checksum checksum) {
            FileHandle.Inode inode = file.inode();
            return new CachedChecksum(file.facts().sizeBytes(), inode.modifiedNanos(), inode.changedNanos(), checksum);
        }
    }

    Optional<Checksum> find(FileHandle file) {
        CachedChecksum known = byInode.get(file.inode().number());
        return known != null && known.equals(CachedChecksum.of(file, known.checksum()))
                ? Optional.of(known.checksum())
                : Optional.empty();
    }

    void remember(FileHandle file, Checksum checksum) {
        put(file.inode().number(), CachedChecksum.of(file, checksum));
    }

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

    void forget(FileHandle file) {
        byInode.remove(file.inode().number());
    }

    void retain(Set<Long> inodes) {
        byInode.keySet().retainAll(inodes);
    }

    boolean isEmpty() {
        return byInode.isEmpty();
    }

    void clear() {
        byInode.clear();
        reservedEntries = 0;
        cache.close();
        overflow.close();
    }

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

    void read(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            put(in.readLong(), new CachedChecksum(in.readLong(), in.readLong(), in.readLong(), Checksum.read(in)));
        }
    }
}
