package io.panal.network.dataplane;

import io.panal.network.plan.HostPortKey;
import java.io.IOException;

/// A port of this node is in use. The message names the program that uses it.
public final class PortTakenException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Docker's words, which some programs search for before they try another port; empty for an unknown
    /// address.
    private final String dockerMessagePrefix;

    private final String owner;

    private PortTakenException(String reason) {
        super(reason);
        owner = "";
        dockerMessagePrefix = "";
    }

    /// The message for users of Docker.
    public String dockerMessage() {
        return dockerMessagePrefix + getMessage();
    }

    String owner() {
        return owner;
    }

    /// Whether no interface of this node has the port's address.
    boolean isAddressMissing() {
        return dockerMessagePrefix.isEmpty();
    }

    static PortTakenException noSuchAddress(HostPortKey port) {
        return new PortTakenException(
                "failed to bind port %s:%d/%s: cannot assign requested address: no interface of this node has it"
                        .formatted(port.address(), port.port(), port.protocol().word()));
    }

    /// @param owner who uses it
    PortTakenException(HostPortKey port, String owner) {
        super("port %d/%s is already in use on this node by %s"
                .formatted(port.port(), port.protocol().word(), owner));
        this.owner = owner;
        dockerMessagePrefix = "Bind for %s:%d failed: port is already allocated: "
                .formatted(port.address().isEmpty() ? "0.0.0.0" : port.address(), port.port());
    }
}
