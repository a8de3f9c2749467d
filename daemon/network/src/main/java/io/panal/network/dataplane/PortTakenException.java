package io.panal.network.dataplane;

import io.panal.network.plan.HostPortKey;
import java.io.IOException;

/// Signals that a host port cannot be published, because the port is in use or the host lacks the address. The
/// message names the program that uses the port.
public final class PortTakenException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Docker's "port is already allocated" wording, which some clients search for before trying another port;
    /// empty if the host lacks the address.
    private final String dockerMessagePrefix;

    /// The description of the program that occupies the port. Empty if publishing failed because the host lacks
    /// the requested IP address.
    private final String owner;

    private PortTakenException(String reason) {
        super(reason);
        owner = "";
        dockerMessagePrefix = "";
    }

    /// Returns the error message for Docker clients, which begins with Docker's wording if the port is in use.
    public String dockerMessage() {
        return dockerMessagePrefix + getMessage();
    }

    /// Returns a description of the program that uses the port; empty if the host lacks the address.
    String owner() {
        return owner;
    }

    /// Returns whether binding failed because no interface of this node has the port's address.
    boolean isAddressMissing() {
        return dockerMessagePrefix.isEmpty();
    }

    /// Creates the exception for a port published on an IP address that this host does not have.
    static PortTakenException noSuchAddress(HostPortKey port) {
        return new PortTakenException(
                "failed to bind port %s:%d/%s: cannot assign requested address: no interface of this node has it"
                        .formatted(port.address(), port.port(), port.protocol().word()));
    }

    /// Creates the exception for a port that is in use.
    ///
    /// @param owner a description of the program that uses the port
    PortTakenException(HostPortKey port, String owner) {
        super("port %d/%s is already in use on this node by %s"
                .formatted(port.port(), port.protocol().word(), owner));
        this.owner = owner;
        dockerMessagePrefix = "Bind for %s:%d failed: port is already allocated: "
                .formatted(port.address().isEmpty() ? "0.0.0.0" : port.address(), port.port());
    }
}
