package io.panal.network.local;

import java.math.BigInteger;

/// The numbers of used and free addresses in a subnet.
///
/// @param free the number of addresses that can still be allocated to containers
public record SubnetUsage(String subnet, long taken, BigInteger free) {
    /// Computes a subnet's usage from the size of the allocation range.
    ///
    /// @param taken the number of used addresses in the whole subnet
    /// @param rangeHostBits the host bits of the range from which containers get addresses
    /// @param usedInRange the number of used addresses in that range
    public static SubnetUsage of(String subnet, long taken, int rangeHostBits, long usedInRange) {
        BigInteger size = BigInteger.ONE.shiftLeft(rangeHostBits);
        return new SubnetUsage(subnet, taken, size.subtract(BigInteger.valueOf(usedInRange)));
    }
}
