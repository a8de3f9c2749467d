package io.panal.network.dataplane;

import io.panal.api.model.Node;
import io.panal.kernel.system.PortOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Selects the TCP port on which a node serves images and volumes to other nodes.
public final class TransferPorts {
    private TransferPorts() {}

    /// Selects the TCP port on which this node serves images and volumes to other nodes. Returns the configured
    /// port, or 7947 if Docker Swarm uses the default port 7946.
    ///
    /// A marker file preserves the choice, because Panal may start first after a reboot, and would then take
    /// Docker's port.
    ///
    /// @param data the daemon's data root
    public static int choose(int configured, Path data) throws IOException {
        if (configured != Node.TRANSFER_PORT) {
            return configured;
        }
        Path mark = data.resolve("beside-docker");
        if (PortOwners.HERE.find("tcp", configured).orElse(null) instanceof PortOwners.Owner.Program program
                && program.name().equals("dockerd")) {
            Files.writeString(mark, "While this file exists, Panal leaves port 7946 to Docker and takes 7947.\n");
        }
        return Files.exists(mark) ? configured + 1 : configured;
    }
}
