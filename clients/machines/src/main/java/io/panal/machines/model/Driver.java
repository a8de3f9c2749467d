package io.panal.machines.model;

/// Describes how a machine is provided: as local namespaces, an existing server or a virtual machine. The term
/// comes from docker-machine.
public sealed interface Driver {
    /// Returns the driver name that `--driver` accepts and `panal machine ls` prints.
    String name();

    /// The driver for a machine that consists of Linux namespaces on this host.
    record Local(MachineSubnet subnet, MachineLimits limits) implements Driver {
        /// The `--driver` value for a machine made of local namespaces.
        public static final String NAME = "local";

        @Override
        public String name() {
            return NAME;
        }
    }

    /// The driver for an existing server that is reached by SSH.
    ///
    /// @param software the path of the Debian package to install on the server; empty to use the Panal already
    ///     installed there, or else a package found on this host
    record Generic(Address address, SshLogin login, String software) implements Driver {
        /// The `--driver` value for an existing server that is reached by SSH.
        public static final String NAME = "generic";

        @Override
        public String name() {
            return NAME;
        }
    }

    /// The driver for a virtual machine on this host.
    ///
    /// @param image the disk image with cloud-init to boot from; empty for a Debian image that Panal creates
    /// @param software the path of the Debian package to install, as in [Generic]
    record Virtual(Hypervisor hypervisor, MachineSubnet subnet, MachineLimits limits, String image, String software)
            implements Driver {
        /// The memory of a virtual machine that is created without `--memory`.
        private static final long DEFAULT_MEMORY_MEGABYTES = 2_048;
        /// The disk size of a virtual machine that is created without `--disk-size`.
        private static final long DEFAULT_DISK_BYTES = 20_000L << 20;

        @Override
        public String name() {
            return hypervisor.driverName();
        }

        /// Returns the number of virtual CPUs: the CPU limit rounded up to whole cores, or all cores of the
        /// host if there is no limit.
        public long cores() {
            return limits.nanoCpus() > 0
                    ? Math.ceilDiv(limits.nanoCpus(), 1_000_000_000L)
                    : Runtime.getRuntime().availableProcessors();
        }

        /// Returns the virtual machine's memory in MiB: the memory limit, or 2,048 by default.
        public long memoryMegabytes() {
            return limits.memoryBytes() > 0 ? limits.memoryMegabytes() : DEFAULT_MEMORY_MEGABYTES;
        }

        /// Returns the size of the virtual disk in bytes: the disk limit, or 20,000 MiB by default.
        public long diskBytes() {
            return limits.diskBytes() > 0 ? limits.diskBytes() : DEFAULT_DISK_BYTES;
        }
    }
}
