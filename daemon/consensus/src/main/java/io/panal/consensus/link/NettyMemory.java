package io.panal.consensus.link;

/// Limits Netty's buffer pools, because the defaults are made for large servers.
public final class NettyMemory {
    /// The prefix of the system properties for the copy of Netty that Ratis bundles.
    private static final String RATIS_SHADED_PREFIX = "org.apache.ratis.thirdparty.";

    private NettyMemory() {}

    /// Sets the system properties that shrink Netty's buffer pools. Call this first in the process: Netty reads
    /// the properties once, during class loading.
    ///
    /// Keeps values from the command line. An idle manager with two malloc arenas used 149 MB instead of 176 MB.
    public static void limitBufferPools() {
        for (String prefix : new String[] {"", RATIS_SHADED_PREFIX}) {
            setPropertyIfAbsent(prefix + "io.netty.allocator.numDirectArenas", "1");
            setPropertyIfAbsent(prefix + "io.netty.allocator.numHeapArenas", "1");
            // Chunks of 256 KiB instead of 4 MiB.
            setPropertyIfAbsent(prefix + "io.netty.allocator.maxOrder", "5");
            setPropertyIfAbsent(prefix + "io.netty.allocator.useCacheForAllThreads", "false");
        }
    }

    private static void setPropertyIfAbsent(String name, String value) {
        if (System.getProperty(name) == null) {
            System.setProperty(name, value);
        }
    }
}
