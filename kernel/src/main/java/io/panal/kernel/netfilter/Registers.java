package io.panal.kernel.netfilter;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/// Models the registers of an nf_tables rule for a packet that is only partly known.
///
/// Each cell holds a byte from 0 to 255, or a negative marker.
final class Registers {
    /// Marks the cell with the first byte of the client's address, which is unknown but is not a loopback address.
    static final int SOURCE = -2;

    private static final int UNKNOWN = -1;
    private static final int ALL_REGISTERS_BYTES = 80;
    private static final int WIDE_REGISTER_BYTES = 16;
    private static final byte LOOPBACK4 = 127;
    private static final InetAddress LOOPBACK6 = InetAddress.ofLiteral("::1");

    private final int[] cells = unknownCells(ALL_REGISTERS_BYTES);

    static int[] unknownCells(int length) {
        return IntStream.range(0, length).map(_ -> UNKNOWN).toArray();
    }

    static int[] toCells(byte[] bytes) {
        return IntStream.range(0, bytes.length).map(at -> bytes[at] & 0xff).toArray();
    }

    /// Returns the index of a register's first cell. Registers 1 to 4 have 16 bytes, and overlap the four-byte
    /// registers that begin with [Expression#FIRST].
    private static int offset(int register) {
        return register < Expression.FIRST
                ? WIDE_REGISTER_BYTES * register
                : WIDE_REGISTER_BYTES + 4 * (register - Expression.FIRST);
    }

    /// Stores a value starting at a register, padded with zeros to whole registers.
    void store(int register, int[] content) {
        int[] padded = Arrays.copyOf(content, (content.length + 3) & ~3);
        System.arraycopy(padded, 0, cells, offset(register), padded.length);
    }

    /// Marks a register and all later registers as unknown.
    void forgetFrom(int register) {
        Arrays.fill(cells, offset(register), ALL_REGISTERS_BYTES, UNKNOWN);
    }

    /// Returns `length` bytes starting at a register; empty unless all the bytes are known.
    Optional<byte[]> read(int register, int length) {
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; at++) {
            int cell = cells[offset(register) + at];
            if (cell < 0) {
                return Optional.empty();
            }
            bytes[at] = (byte) cell;
        }
        return Optional.of(bytes);
    }

    /// Computes `(register & mask) ^ toggled`. A result byte that depends on an unknown byte stays unknown.
    int[] mask(int register, byte[] mask, byte[] toggled) {
        int[] result = unknownCells(mask.length);
        for (int at = 0; at < mask.length; at++) {
            int cell = cells[offset(register) + at];
            if (cell >= 0 || mask[at] == 0) {
                result[at] = ((cell & mask[at]) ^ toggled[at]) & 0xff;
            } else if (mask[at] == -1 && toggled[at] == 0) {
                result[at] = cell;
            }
        }
        return result;
    }

    Match matchEqual(int register, byte[] expected) {
        boolean isLoopback = expected[0] == LOOPBACK4 || Arrays.equals(expected, LOOPBACK6.getAddress());
        Match match = Match.of(!(isLoopback && cells[offset(register)] == SOURCE));
        for (int at = 0; at < expected.length; at++) {
            int cell = cells[offset(register) + at];
            match = match.and(cell < 0 ? Match.MAYBE : Match.of(cell == (expected[at] & 0xff)));
        }
        return match;
    }

    Match matchAtLeast(int register, byte[] bound) {
        return read(register, bound.length)
                .map(bytes -> Match.of(Arrays.compareUnsigned(bytes, bound) >= 0))
                .orElse(Match.MAYBE);
    }

    Match matchAtMost(int register, byte[] bound) {
        return read(register, bound.length)
                .map(bytes -> Match.of(Arrays.compareUnsigned(bytes, bound) <= 0))
                .orElse(Match.MAYBE);
    }
}
