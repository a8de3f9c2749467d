package io.panal.kernel.netfilter;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/// Models the registers of an nf_tables rule for a packet that is only partly known.
///
/// Each cell holds a byte from 0 to 255, or a negative marker.
final class Registers {
    /// A placeholder in a simulated nf_tables register for the first byte of the client's source address. The
    /// address is unknown, but is not a loopback address.
    static final int SOURCE = -2;

    /// Marks a simulated register byte whose value cannot be predicted.
    private static final int UNKNOWN = -1;
    /// The total size of the nf_tables registers, including the verdict register.
    private static final int ALL_REGISTERS_BYTES = 80;
    /// The size of the legacy 128-bit nf_tables registers.
    private static final int WIDE_REGISTER_BYTES = 16;
    /// The first byte of IPv4 loopback addresses, which a remote client cannot have.
    private static final byte LOOPBACK4 = 127;
    /// The IPv6 loopback address, which a remote client cannot have.
    private static final InetAddress LOOPBACK6 = InetAddress.ofLiteral("::1");

    /// The bytes of the simulated nf_tables registers: 0 to 255, or negative if unknown.
    private final int[] cells = unknownCells(ALL_REGISTERS_BYTES);

    /// Returns `length` simulated register bytes, all marked as unknown.
    static int[] unknownCells(int length) {
        return IntStream.range(0, length).map(_ -> UNKNOWN).toArray();
    }

    /// Converts known bytes to simulated register content, as values from 0 to 255.
    static int[] toCells(byte[] bytes) {
        return IntStream.range(0, bytes.length).map(at -> bytes[at] & 0xff).toArray();
    }

    /// Returns the byte position at which an nf_tables register starts in the simulated register memory. Registers
    /// 1 to 4 have 16 bytes, and overlap the four-byte registers that begin with [Expression#FIRST].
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

    /// Evaluates an nf_tables equality test between a simulated register and a constant. Returns "maybe" if the
    /// result depends on unknown bytes of the packet. The unknown client address is assumed to differ from any
    /// loopback address.
    Match matchEqual(int register, byte[] expected) {
        boolean isLoopback = expected[0] == LOOPBACK4 || Arrays.equals(expected, LOOPBACK6.getAddress());
        Match match = Match.of(!(isLoopback && cells[offset(register)] == SOURCE));
        for (int at = 0; at < expected.length; at++) {
            int cell = cells[offset(register) + at];
            match = match.and(cell < 0 ? Match.MAYBE : Match.of(cell == (expected[at] & 0xff)));
        }
        return match;
    }

    /// Tests whether a simulated register is at least `bound`, unsigned; "maybe" if any byte is unknown.
    Match matchAtLeast(int register, byte[] bound) {
        return read(register, bound.length)
                .map(bytes -> Match.of(Arrays.compareUnsigned(bytes, bound) >= 0))
                .orElse(Match.MAYBE);
    }

    /// Tests whether a simulated register is at most `bound`, unsigned; "maybe" if any byte is unknown.
    Match matchAtMost(int register, byte[] bound) {
        return read(register, bound.length)
                .map(bytes -> Match.of(Arrays.compareUnsigned(bytes, bound) <= 0))
                .orElse(Match.MAYBE);
    }
}
