package io.panal.volumes.transfer;

import io.panal.kernel.system.FileHandle;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The sums of files' contents, each valid as long as its file has the same inode, size and times.
final class KnownSums {
    /// About a tenth of the heap. Further small files are read again when their sums are needed, and so are large
    /// ones beyond twice this number.
    private static final long MOST = Runtime.getRuntime().maxMemory() / 1200;

    private final Map<Long, Known> byInode = new HashMap<>();

    private record Known(long sizeBytes, long modifiedNanos, long changedNanos, Sum sum) {
        static Known of(FileHandle file, Sum sum) {
            FileHandle.Inode inode = file.inode();
            return new Known(file.facts().sizeBytes(), inode.modifiedNanos(), inode.changedNanos(), sum);
        }
    }

    Optional<Sum> find(FileHandle file) {
        Known known = byInode.get(file.inode().number());
        return known != null && known.equals(Known.of(file, known.sum())) ? Optional.of(known.sum()) : Optional.empty();
    }

    void remember(FileHandle file, Sum sum) {
        long most = file.facts().sizeBytes() > Blocks.CHUNK_BYTES ? 2 * MOST : MOST;
        if (byInode.size() < most || byInode.containsKey(file.inode().number())) {
            byInode.put(file.inode().number(), Known.of(file, sum));
        }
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
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(byInode.size());
        for (var each : byInode.entrySet()) {
            out.writeLong(each.getKey());
            out.writeLong(each.getValue().sizeBytes());
            out.writeLong(each.getValue().modifiedNanos());
            out.writeLong(each.getValue().changedNanos());
            each.getValue().sum().write(out);
        }
    }

    void read(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            byInode.put(in.readLong(), new Known(in.readLong(), in.readLong(), in.readLong(), Sum.read(in)));
        }
    }
}
