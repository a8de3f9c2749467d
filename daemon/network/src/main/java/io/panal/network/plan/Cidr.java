package io.panal.network.plan;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.panal.api.address.Ipv6Subnet;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/// An IPv4 or IPv6 address with a prefix length, such as `10.0.0.2/24`. The host bits may be set.
///
/// The shape NUMBER stores the literal address, never a name that was looked up for it.
public record Cidr(
        @JsonFormat(shape = JsonFormat.Shape.NUMBER) InetAddress address, int prefix) {
    /// Parses CIDR notation, such as `10.0.0.2/24`.
    ///
    /// @throws IllegalArgumentException if the address or the prefix length is missing or invalid
    public static Cidr of(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException("not an address with a prefix length: " + text);
        }
        Cidr read = new Cidr(parseAddress(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
        if (read.prefix < 0 || read.prefix > read.bits()) {
            throw new IllegalArgumentException("invalid prefix length: " + text);
        }
        return read;
    }

    /// Returns the length of the address in bits: 32 or 128.
    public int bits() {
        return 8 * address.getAddress().length;
    }

    /// Returns true for an IPv6 address, and false for IPv4.
    public boolean isIpv6() {
        return bits() == 128;
    }

    /// Returns the subnet's network address, with the host bits cleared and the same prefix length.
    public Cidr network() {
        byte[] mask = mask();
        byte[] bytes = address.getAddress();
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] &= mask[i];
        }
        return new Cidr(address(bytes), prefix);
    }

    /// Returns the network address with the last bytes replaced by another address, for example to embed IPv4 in
    /// IPv6.
    public InetAddress endingWith(InetAddress end) {
        byte[] bytes = network().address.getAddress();
        byte[] last = end.getAddress();
        System.arraycopy(last, 0, bytes, bytes.length - last.length, last.length);
        return address(bytes);
    }

    /// Returns the subnet mask, with as many bytes as the address.
    public byte[] mask() {
        byte[] mask = new byte[bits() / 8];
        for (int bit = 0; bit < prefix; bit++) {
            mask[bit / 8] |= (byte) (0x80 >> bit % 8);
        }
        return mask;
    }

    /// Returns the highest address of the subnet, which for IPv4 is the broadcast address.
    public InetAddress last() {
        byte[] mask = mask();
        byte[] bytes = address.getAddress();
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] |= (byte) ~mask[i];
        }
        return address(bytes);
    }

    /// Returns whether an address lies in this subnet. False for the other address family.
    public boolean contains(InetAddress other) {
        return other.getAddress().length == address.getAddress().length
                && new Cidr(other, prefix).network().equals(network());
    }

    /// Returns whether the two subnets have any address in common.
    public boolean overlaps(Cidr other) {
        return prefix <= other.prefix ? contains(other.address) : other.contains(address);
    }

    /// Returns the given address plus 1, wrapping around at the end of the address space. Subnet bounds are not
    /// checked.
    public InetAddress nextAddress(InetAddress previous) {
        byte[] bytes = previous.getAddress();
        for (int i = bytes.length - 1; i >= 0; i--) {
            bytes[i]++;
            if (bytes[i] != 0) {
                break;
            }
        }
        return address(bytes);
    }

    /// Converts 4 or 16 bytes to an IP address, without a checked exception.
    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (java.net.UnknownHostException wrongLength) {
            throw new IllegalStateException("an address of %d bytes".formatted(bytes.length), wrongLength);
        }
    }

    /// Formats an address in standard notation: dotted decimal for IPv4, and the shortest form for IPv6 (RFC
    /// 5952).
    public static String formatAddress(InetAddress address) {
        var bytes = ByteBuffer.wrap(address.getAddress());
        return bytes.remaining() == 4
                ? address.getHostAddress()
                : Ipv6Subnet.formatAddress(bytes.getLong(), bytes.getLong());
    }

    /// Parses an IPv4 or IPv6 address in standard notation.
    ///
    /// @throws IllegalArgumentException for other forms, such as Java's `10.9` for 10.0.0.9
    public static InetAddress parseAddress(String text) {
        if (!text.contains(":")
                && text.chars().filter(character -> character == '.').count() != 3) {
            throw new IllegalArgumentException("not an address: " + text);
        }
        return InetAddress.ofLiteral(text);
    }

    @Override
    public String toString() {
        return formatAddress(address) + "/" + prefix;
    }
}
