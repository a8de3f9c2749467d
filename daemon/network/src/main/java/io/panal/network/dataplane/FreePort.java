package io.panal.network.dataplane;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;

/// Finds unused ports on this host, for users who publish a port without choosing the host port.
public final class FreePort {
    private FreePort() {}

    /// Returns an ephemeral port that is currently unused. Another program may bind the port before the caller
    /// does.
    ///
    /// @param protocol the protocol name, `tcp` or `udp`
    /// @return 1 to 65,535, from the kernel's `net.ipv4.ip_local_port_range`
    /// @throws IOException if no port is free
    public static int of(String protocol) throws IOException {
        return bindAndRelease(0, protocol);
    }

    /// Returns whether a `tcp` or `udp` port can currently be bound on this host.
    public static boolean isFree(int port, String protocol) {
        try {
            return bindAndRelease(port, protocol) == port;
        } catch (IOException | IllegalArgumentException taken) {
            return false;
        }
    }

    /// Binds a socket briefly and returns the bound port. Port 0 selects an ephemeral port.
    private static int bindAndRelease(int port, String protocol) throws IOException {
        if (protocol.equals("udp")) {
            try (DatagramSocket socket = new DatagramSocket(port)) {
                return socket.getLocalPort();
            }
        }
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.getLocalPort();
        }
    }
}
