package io.panal.network.local;

import java.math.BigInteger;

/// The numbers of used and free addresses in a subnet.
///
/// @param free number of addresses that containers can still get
public record SubnetUsage(String subnet, long taken, BigInteger free) {
    /// @param rangeHostBits   host bits of the part that containers get addresses from
    /// @param usedInRange number of used addresses in that part
    public static SubnetUsage of(String subnet, long taken, int rangeHostBits, long usedInRange) {
        BigInteger size = BigInteger.ONE.shiftLeft(rangeHostBits);
        return new SubnetUsage(subnet, taken, size.subtract(BigInteger.valueOf(usedInRange)));
    }
}
