package io.panal.network.encryption;

import io.panal.kernel.system.TapDevice;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;

/// The TAP interface and UDP socket that the daemon holds in an encrypted overlay's namespace.
///
/// @param tap the interface at which frames for remote endpoints arrive, to be encrypted by this process
/// @param inside a socket whose packets can leave the namespace only through IPsec
public record TunnelDevice(TapDevice tap, DatagramChannel inside) implements Closeable {
    /// Opens the TAP interface and the socket in the calling thread's network namespace, to which both stay bound.
    ///
    /// @throws IOException if this host lacks a required feature; the message names the feature
    public static TunnelDevice openHere(String device) throws IOException {
        TapDevice tap = TapDevice.openHere(device);
        try {
            DatagramChannel inside = DatagramChannel.open(StandardProtocolFamily.INET);
            inside.configureBlocking(false);
            return new TunnelDevice(tap, inside);
        } catch (IOException refused) {
            tap.close();
            throw refused;
        }
    }

    @Override
    public void close() throws IOException {
        tap.close();
        inside.close();
    }
}
