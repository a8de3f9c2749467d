package io.panal.images.client;

import io.panal.api.reason.PullText;
import io.panal.kernel.system.PlatformThreads;
import io.panal.kernel.system.ResolvConf;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Resolves host names with a timeout, and reports failures with the messages of docker's DNS resolver.
final class NameLookup {
    /// The longest wait for a DNS lookup.
    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    /// The timeout of the test query that diagnoses the name server after a failed lookup.
    private static final int PROBE_MILLIS = 400;

    private NameLookup() {}

    /// Resolves a host name or a literal IP address.
    ///
    /// @throws RegistryException if the lookup fails, with the message
    ///     `dial tcp: lookup HOST on SERVER:53: REASON`
    static List<InetAddress> addresses(String host) throws RegistryException, InterruptedException {
        // Use a platform thread: the system's resolver blocks in native code, which would pin the carrier of a
        // virtual thread.
        FutureTask<InetAddress[]> lookup = new FutureTask<>(() -> InetAddress.getAllByName(host));
        if (!PlatformThreads.tryStart(
                () -> Thread.ofPlatform().daemon().name("lookup " + host).start(lookup))) {
            throw lookupFailure(host, PullText.NO_PIDS_FOR_LOOKUP.format());
        }
        try {
            return List.of(lookup.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException late) {
            throw lookupFailure(host, "i/o timeout");
        } catch (ExecutionException failure) {
            String causeText = String.valueOf(failure.getCause());
            boolean isFinal =
                    failure.getCause() instanceof UnknownHostException && !causeText.contains("Temporary failure");
            throw lookupFailure(host, isFinal ? "no such host" : diagnoseNameServer());
        }
    }

    /// Creates the exception for a failed DNS lookup, in docker's wording.
    private static RegistryException lookupFailure(String host, String reason) {
        return RegistryException.unreachable(
                "dial tcp: lookup %s on %s:53: %s".formatted(host, firstNameServer(), reason));
    }

    /// Sends a test query for the DNS root to the name server, and returns docker's description of how the server
    /// fails.
    private static String diagnoseNameServer() {
        byte[] question = {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1};
        try (DatagramSocket socket = new DatagramSocket()) {
            InetSocketAddress to = new InetSocketAddress(InetAddress.getByName(firstNameServer()), 53);
            socket.connect(to);
            socket.setSoTimeout(PROBE_MILLIS);
            String route = "read udp %s:%d->%s:53: "
                    .formatted(socket.getLocalAddress().getHostAddress(), socket.getLocalPort(), firstNameServer());
            try {
                socket.send(new DatagramPacket(question, question.length));
                socket.receive(new DatagramPacket(new byte[512], 512));
                return "server misbehaving";
            } catch (PortUnreachableException refused) {
                return route + "read: connection refused";
            } catch (SocketTimeoutException late) {
                return route + "i/o timeout";
            }
        } catch (IOException unusable) {
            return "dial udp %s:53: connect: network is unreachable".formatted(firstNameServer());
        }
    }

    /// Returns the first name server in `/etc/resolv.conf`, by default 127.0.0.1.
    private static String firstNameServer() {
        return ResolvConf.read(ResolvConf.HOST_FILE).servers().getFirst();
    }
}
