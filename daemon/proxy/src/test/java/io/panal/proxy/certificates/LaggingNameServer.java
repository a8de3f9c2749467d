package io.panal.proxy.certificates;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Another instance of a name server, which gets TXT records later. With anycast, a CA may reach such an instance
/// although the client's has the record (letsencrypt/website, `content/en/docs/challenge-types.md`).
final class LaggingNameServer implements AutoCloseable {
    /// The time until which the server has no TXT record.
    volatile Instant behindUntil = Instant.EPOCH;
    /// Whether the server responds like a router that intercepts port 53: as a resolver, without authority.
    volatile boolean isIntercepted;

    private final InetSocketAddress primary;
    private final ServerSocket tcp;
    private final DatagramSocket udp;

    LaggingNameServer(InetSocketAddress primary) throws IOException {
        this.primary = primary;
        tcp = new ServerSocket(0, 50, primary.getAddress());
        udp = new DatagramSocket(tcp.getLocalSocketAddress());
        Thread.ofVirtual().start(this::serveTcp);
        Thread.ofVirtual().start(this::serveUdp);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) tcp.getLocalSocketAddress();
    }

    private void serveTcp() {
        while (!tcp.isClosed()) {
            try (Socket client = tcp.accept()) {
                var in = new DataInputStream(client.getInputStream());
                byte[] response = respond(in.readNBytes(in.readUnsignedShort()));
                var out = new DataOutputStream(client.getOutputStream());
                out.writeShort(response.length);
                out.write(response);
            } catch (IOException _) {
                // The client sees the failure.
            }
        }
    }

    private void serveUdp() {
        while (!udp.isClosed()) {
            try {
                var packet = new DatagramPacket(new byte[4096], 4096);
                udp.receive(packet);
                packet.setData(respond(Arrays.copyOf(packet.getData(), packet.getLength())));
                udp.send(packet);
            } catch (IOException _) {
                // The client sees the failure.
            }
        }
    }

    private byte[] respond(byte[] query) throws IOException {
        Message response = DnsLookups.resolver(primary).send(new Message(query));
        if (Instant.now().isBefore(behindUntil)) {
            List.copyOf(response.getSection(Section.ANSWER)).stream()
                    .filter(record -> record.getType() == Type.TXT)
                    .forEach(record -> response.removeRecord(record, Section.ANSWER));
        }
        if (isIntercepted) {
            response.getHeader().unsetFlag(Flags.AA);
            response.getHeader().setFlag(Flags.RA);
        }
        return response.toWire();
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
    }
}
