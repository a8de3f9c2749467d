package io.panal.volumes.transfer;

import io.panal.kernel.system.Extents;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;

/// Knows which blocks of a large file are as a scan has last read them. Guarded by its [TrackedDisk].
///
/// Once its dirty pages are written, a file's content follows from its extents and from the disk. So a block is
/// unchanged if the block has the same place on the disk as before, and nothing has written to that place.
final class TrackedFile {
    /// The time within which a write with `O_DIRECT` is taken to end, as Linux's timeout for disks is. A scan may
    /// read a block while such a write is under way, so the block is read again until then.
    static final Duration DIRECT_WRITE_TIME = Duration.ofSeconds(30);

    /// The number of live scans that together read a whole file, so that no error of the tracking lasts.
    private static final int SCANS_PER_SWEEP = 512;

    /// The file's extents when the last scan began.
    private Extents extents = Extents.NONE;
    /// The blocks that have not changed between their last reading and the start of the last scan.
    private BitSet unchanged = new BitSet();
    /// The checksum of the content that the last scan has found.
    private Checksum content = Checksum.ZERO;
    /// The blocks whose places were written to since the last scan began.
    private final BitSet written = new BitSet();

    /// The blocks that were moved or written to since [#recentAge] began.
    private BitSet recent = new BitSet();
    /// The same for the period before [#recent].
    private BitSet earlier = new BitSet();

    private Stopwatch recentAge = Stopwatch.start();
    /// The block at which the next live scan continues the sweep.
    private int sweptBlocks;

    /// Returns the heap memory that tracking a file needs.
    static long estimateMemory(long sizeBytes, Extents extents) {
        return 400 + 2 * BlockReader.blockCount(Math.max(sizeBytes, endOf(extents))) + 24L * extents.count();
    }

    private static long endOf(Extents extents) {
        return extents.count() == 0 ? 0 : extents.end(extents.count() - 1);
    }

    /// Marks the blocks that some writes to the disk have hit.
    ///
    /// @param starts the sorted offsets of writes that do not overlap
    /// @param ends the offsets after the writes
    void recordWrites(long[] starts, long[] ends, int count) {
        for (int extent = 0; extent < extents.count(); extent++) {
            long shift = extents.shift(extent);
            int found = Arrays.binarySearch(ends, 0, count, extents.start(extent) + shift);
            for (int write = Math.abs(found + 1);
                    write < count && starts[write] - shift < extents.end(extent);
                    write++) {
                long start = Math.max(extents.start(extent), starts[write] - shift);
                long end = Math.min(extents.end(extent), ends[write] - shift);
                written.set((int) (start / BlockReader.BLOCK_BYTES), (int) BlockReader.blockCount(end));
            }
        }
    }

    /// Marks all blocks, because writes were missed.
    void recordLoss() {
        written.set(0, (int) BlockReader.blockCount(endOf(extents)));
    }

    /// Begins a scan, and returns the blocks that the scan need not read.
    ///
    /// @param present the file's extents; all writes up to their reading must have been recorded
    /// @param known the checksum of the content whose block checksums the scan has
    /// @param isLive whether the tasks run, so that there is time for a part of the sweep
    BitSet beginScan(Extents present, long sizeBytes, Checksum known, boolean isLive) {
        BitSet unmoved = wholeBlocks(extents.intersect(present), sizeBytes);
        unchanged.and(known.equals(content) ? unmoved : new BitSet());
        unchanged.andNot(written);
        if (recentAge.hasReached(DIRECT_WRITE_TIME)) {
            earlier = recent;
            recent = new BitSet();
            recentAge = Stopwatch.start();
        }
        // The writes to a block's new place were not recorded.
        BitSet moved = wholeBlocks(present, sizeBytes);
        moved.andNot(unmoved);
        recent.or(moved);
        recent.or(written);
        written.clear();
        extents = present;
        if (isLive) {
            int blocks = (int) BlockReader.blockCount(sizeBytes);
            int start = sweptBlocks < blocks ? sweptBlocks : 0;
            sweptBlocks = start + Math.ceilDiv(blocks, SCANS_PER_SWEEP);
            unchanged.clear(start, sweptBlocks);
        }
        return (BitSet) unchanged.clone();
    }

    /// Returns the blocks whose reading in the scan that has just begun will be final.
    ///
    /// @param hasDirectWrites whether a write with `O_DIRECT` may be under way
    BitSet findSettledBlocks(long sizeBytes, boolean hasDirectWrites) {
        BitSet settled = wholeBlocks(extents, sizeBytes);
        if (hasDirectWrites) {
            settled.andNot(recent);
            settled.andNot(earlier);
        }
        return settled;
    }

    /// Ends a scan that has read all blocks that [#beginScan] has not returned.
    void endScan(BitSet settled, Checksum found) {
        unchanged = settled;
        content = found;
    }

    /// Returns the blocks that lie wholly within the extents and the size. Any other block can change without a
    /// write to the disk, as when data is written and cut off again.
    private static BitSet wholeBlocks(Extents extents, long sizeBytes) {
        var blocks = new BitSet();
        long start = 0;
        for (int extent = 0; extent < extents.count(); extent++) {
            boolean continues = extent > 0 && extents.end(extent - 1) == extents.start(extent);
            start = continues ? start : extents.start(extent);
            long first = Math.max(BlockReader.blockCount(start), extents.start(extent) / BlockReader.BLOCK_BYTES);
            long end = Math.min(extents.end(extent), sizeBytes) / BlockReader.BLOCK_BYTES;
            if (first < end) {
                blocks.set((int) first, (int) end);
            }
        }
        return blocks;
    }
}
