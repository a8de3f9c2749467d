package io.panal.machines.model;

/// What a machine consists of. docker-machine calls this a driver.
public sealed interface Driver {
    /// The name in `--driver` and in `ls`.
    String name();

    /// Namespaces on this host.
    record Local(MachineSubnet subnet, MachineLimits limits) implements Driver {
        public static final String NAME = "local";

        @Override
        public String name() {
            return NAME;
        }
    }

    /// An existing server.
    ///
    /// @param software the Debian package to install there; empty to use the installed Panal, or a package found on
    /// this host
    record Generic(Address address, SshLogin login, String software) implements Driver {
        public static final String NAME = "generic";

        @Override
        public String name() {
            return NAME;
        }
    }

    /// A virtual machine on this host.
    ///
    /// @param image    a disk with cloud-init to start from; empty for a disk with Debian that Panal creates
    /// @param software the software, as for an existing server
    record Virtual(Hypervisor hypervisor, MachineSubnet subnet, MachineLimits limits, String image, String software)
            implements Driver {
        private static final long DEFAULT_MEMORY_MEGABYTES = 2_048;
        private static final long DEFAULT_DISK_BYTES = 20_000L << 20;

        @Override
        public String name() {
            return hypervisor.driverName();
        }

        /// Whole cores.
        public long cores() {
            return limits.nanoCpus() > 0
                    ? Math.ceilDiv(limits.nanoCpus(), 1_000_000_000L)
                    : Runtime.getRuntime().availableProcessors();
        }

        public long memoryMegabytes() {
            return limits.memoryBytes() > 0 ? limits.memoryMegabytes() : DEFAULT_MEMORY_MEGABYTES;
        }

        public long diskBytes() {
            return limits.diskBytes() > 0 ? limits.diskBytes() : DEFAULT_DISK_BYTES;
        }
    }
}
