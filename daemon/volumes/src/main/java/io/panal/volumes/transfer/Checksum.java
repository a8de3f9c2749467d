package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.panal.kernel.system.XxHash;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// A 128-bit xxHash checksum. The checksums of parts are added to get the checksum of the whole, so the order of
/// the parts does not matter.
record Checksum(long low, long high) {
    /// The checksum of empty or all-zero file content, and the start value for adding checksums.
    static final Checksum ZERO = new Checksum(0, 0);

    /// Computes the 128-bit xxHash of the bytes.
    static Checksum of(byte[] bytes) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(XxHash.BYTES, Long.BYTES);
            XxHash.hash(arena.allocateFrom(JAVA_BYTE, bytes), 0, result);
            return at(result, 0);
        }
    }

    /// Reads the checksum with the given index from an array of checksums in native memory.
    static Checksum at(MemorySegment checksums, int index) {
        return new Checksum(
                checksums.getAtIndex(JAVA_LONG, 2L * index), checksums.getAtIndex(JAVA_LONG, 2L * index + 1));
    }

    /// Stores this checksum at an index of a checksum array in native memory.
    void put(MemorySegment checksums, int index) {
        checksums.setAtIndex(JAVA_LONG, 2L * index, low);
        checksums.setAtIndex(JAVA_LONG, 2L * index + 1, high);
    }

    /// Combines two checksums by addition, so that the order of the parts does not matter.
    Checksum plus(Checksum other) {
        return new Checksum(low + other.low, high + other.high);
    }

    /// Combines two checksums into a checksum of the pair. Unlike with [#plus], a sum over many pairs then changes
    /// if values are swapped between pairs.
    Checksum hashWith(Checksum other) {
        return of(ByteBuffer.allocate(2 * XxHash.BYTES)
                .putLong(low)
                .putLong(high)
                .putLong(other.low)
                .putLong(other.high)
                .array());
    }

    /// Serializes this checksum as 16 bytes.
    void write(DataOutput out) throws IOException {
        out.writeLong(low);
        out.writeLong(high);
    }

    /// Deserializes a checksum from 16 bytes.
    static Checksum read(DataInput in) throws IOException {
        return new Checksum(in.readLong(), in.readLong());
    }
}
