package io.panal.machines.model;

import java.time.Instant;

/// The stored configuration of a machine. Whether the machine is running is not stored, but read from the kernel.
///
/// @param address the IP address, fixed for the machine's lifetime
/// @param complete whether creation has finished, that is, the daemon has responded at least once
public record Machine(MachinePlan plan, Address address, Instant createdAt, boolean complete) {
    /// The TCP port on which a machine's daemon serves the Engine API over TLS.
    public static final int ENGINE_PORT = 2376;

    /// Returns the machine's name, which is also the host name.
    public MachineName name() {
        return plan.name();
    }

    /// Returns the `DOCKER_HOST` value for this machine, such as `tcp://192.168.66.100:2376`.
    public String url() {
        return "tcp://%s:%d".formatted(address, ENGINE_PORT);
    }

    /// Returns a copy that is marked as fully created, to be stored after the daemon's first response.
    public Machine withCreationComplete() {
        return new Machine(plan, address, createdAt, true);
    }
}
