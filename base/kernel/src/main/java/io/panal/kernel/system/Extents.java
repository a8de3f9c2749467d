package io.panal.kernel.system;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;

/// The places on a disk that hold a file's data, in the order of the file. Omits holes, preallocated space, and
/// all data that has no plain place on the disk. Source: the kernel's `filesystems/fiemap.rst`.
public final class Extents {
    /// The extents of a file without data.
    public static final Extents NONE = new Extents(new long[0]);

    private static final long FS_IOC_FIEMAP = 0xC020660BL;
    private static final long FS_IOC_GETFLAGS = 0x80086601L;
    private static final long FS_IOC_FSGETXATTR = 0x801C581FL;
    private static final int FS_JOURNAL_DATA_FL = 0x4000;
    /// The flags `FS_XFLAG_REALTIME` and `FS_XFLAG_DAX`, with which data does not pass the file system's disk.
    private static final int OFF_DISK_FLAGS = 0x8001;
    private static final int FIEMAP_FLAG_SYNC = 1;
    /// The flags `LAST`, `MERGED` and `SHARED`, which say nothing about an extent's content.
    private static final int HARMLESS_FLAGS = 0x3001;

    private static final int HEADER_BYTES = 32;
    private static final int EXTENT_BYTES = 56;
    private static final int EXTENTS_PER_CALL = 256;
    /// The limit for the extents of one file, which bounds the memory.
    private static final int EXTENTS_MAX = 50_000;

    /// Three numbers for each extent: the offset in the file, the offset in the file system, and the length.
    private final long[] numbers;

    private Extents(long[] numbers) {
        this.numbers = numbers;
    }

    /// Writes a file's dirty pages to the disk, waits, and returns the file's extents. Unlike
    /// [OpenFile#writeBack], this call leaves a write error for the next fsync(2) of the file's program.
    ///
    /// @return empty if the file has too many extents, or its writes do not go straight to its extents
    public static Optional<Extents> flushAndMap(OpenFile file) throws KernelException {
        if ((readFlags(file, FS_IOC_GETFLAGS) & FS_JOURNAL_DATA_FL) != 0
                || (readFlags(file, FS_IOC_FSGETXATTR) & OFF_DISK_FLAGS) != 0) {
            return Optional.empty();
        }
        LongStream.Builder found = LongStream.builder();
        ByteBuffer map = ByteBuffer.allocate(HEADER_BYTES + EXTENTS_PER_CALL * EXTENT_BYTES)
                .order(ByteOrder.nativeOrder());
        long next = 0;
        for (int total = 0; total < EXTENTS_MAX; total += EXTENTS_PER_CALL) {
            map.putLong(0, next).putLong(8, Long.MAX_VALUE - next);
            map.putInt(16, total == 0 ? FIEMAP_FLAG_SYNC : 0).putInt(24, EXTENTS_PER_CALL);
            file.ioctl("map extents", FS_IOC_FIEMAP, map);
            int count = map.getInt(20);
            for (int at = HEADER_BYTES; at < HEADER_BYTES + count * EXTENT_BYTES; at += EXTENT_BYTES) {
                // An extent that has grown since the previous call may begin before the requested offset.
                long overlap = Math.max(0, next - map.getLong(at));
                long start = map.getLong(at) + overlap;
                long length = map.getLong(at + 16) - overlap;
                if (length > 0 && (map.getInt(at + 40) & ~HARMLESS_FLAGS) == 0) {
                    found.add(start).add(map.getLong(at + 8) + overlap).add(length);
                }
                next = start + Math.max(0, length);
            }
            if (count < EXTENTS_PER_CALL) {
                return Optional.of(new Extents(found.build().toArray()));
            }
        }
        return Optional.empty();
    }

    /// Returns the first word of an ioctl's result.
    private static int readFlags(OpenFile file, long request) throws KernelException {
        ByteBuffer result = ByteBuffer.allocate(32).order(ByteOrder.nativeOrder());
        file.ioctl("read attributes", request, result);
        return result.getInt(0);
    }

    /// Returns the number of extents.
    public int count() {
        return numbers.length / 3;
    }

    /// Returns the offset in the file at which an extent begins.
    public long start(int index) {
        return numbers[3 * index];
    }

    /// Returns the offset in the file after an extent.
    public long end(int index) {
        return start(index) + numbers[3 * index + 2];
    }

    /// Returns what must be added to an offset within an extent to get the offset in the file system.
    public long shift(int index) {
        return numbers[3 * index + 1] - start(index);
    }

    /// Returns the parts that both lists have at the same place on the disk.
    public Extents intersect(Extents other) {
        long[] common = new long[numbers.length + other.numbers.length];
        int size = 0;
        for (int mine = 0, theirs = 0; mine < count() && theirs < other.count(); ) {
            long start = Math.max(start(mine), other.start(theirs));
            long end = Math.min(end(mine), other.end(theirs));
            if (start < end && shift(mine) == other.shift(theirs)) {
                common[size++] = start;
                common[size++] = start + shift(mine);
                common[size++] = end - start;
            }
            if (end(mine) == end) {
                mine++;
            } else {
                theirs++;
            }
        }
        return new Extents(Arrays.copyOf(common, size));
    }
}
