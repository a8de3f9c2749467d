package io.panal.machines.model;

import java.time.Instant;

/// A machine's record. It does not say whether the machine is running; the kernel does.
///
/// @param address  the machine keeps it for its whole life
/// @param complete true once the daemon has answered for the first time
public record Machine(MachinePlan plan, Address address, Instant createdAt, boolean complete) {
    /// The port for docker clients, with TLS.
    public static final int ENGINE_PORT = 2376;

    public MachineName name() {
        return plan.name();
    }

    /// `tcp://192.168.66.100:2376`, the value of DOCKER_HOST.
    public String url() {
        return "tcp://%s:%d".formatted(address, ENGINE_PORT);
    }

    /// The record after the daemon's first answer.
    public Machine withCreationComplete() {
        return new Machine(plan, address, createdAt, true);
    }
}
