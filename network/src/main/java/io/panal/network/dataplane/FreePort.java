package io.panal.network.dataplane;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;

/// Finds free ports of this host, for users who ask for any port.
public final class FreePort {
    private FreePort() {}

    /// A port that is free at this moment. Another program may take it before the caller does.
    ///
    /// @param protocol `tcp` or `udp`
    /// @return 1 to 65,535, from the kernel's range of ephemeral ports (`net.ipv4.ip_local_port_range`)
    /// @throws IOException if no port is free
    public static int of(String protocol) throws IOException {
        return bindAndRelease(0, protocol);
    }

    /// Whether a port is free at this moment.
    public static boolean isFree(int port, String protocol) {
        try {
            return bindAndRelease(port, protocol) == port;
        } catch (IOException | IllegalArgumentException taken) {
            return false;
        }
    }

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
