package io.panal.images.outside;

import io.panal.kernel.system.HostAddresses;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Finds an address of a server that accepts connections, by starting one attempt after the other without waiting
/// for a timeout (Happy Eyeballs, RFC 8305).
final class AddressRace {
    /// The head start of each attempt: RFC 8305, section 5.
    private static final Duration ATTEMPT_DELAY = Duration.ofMillis(250);
    /// Limits the attempts, because whoever owns a name chooses the number of its addresses.
    private static final int ATTEMPTS_MAX = 16;

    private AddressRace() {}

    /// Returns the first address that accepts a connection.
    ///
    /// @param addresses at least one address
    /// @throws UnreachableAddressException for the first address with a route, if no address accepts
    static InetSocketAddress run(List<InetAddress> addresses, int port, Duration timeout)
            throws UnreachableAddressException, InterruptedException {
        List<InetAddress> candidates = alternateFamilies(HostAddresses.routableFirst(addresses));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        CompletionService<InetSocketAddress> attempts = new ExecutorCompletionService<>(threads);
        List<Future<InetSocketAddress>> started = new ArrayList<>();
        try {
            for (int ended = 0; ended < candidates.size(); ) {
                if (started.size() < candidates.size()) {
                    var peer = new InetSocketAddress(candidates.get(started.size()), port);
                    started.add(attempts.submit(() -> connectAndClose(peer, timeout)));
                }
                Future<InetSocketAddress> attempt = attempts.poll(ATTEMPT_DELAY.toMillis(), TimeUnit.MILLISECONDS);
                if (attempt != null && attempt.state() == Future.State.SUCCESS) {
                    return attempt.resultNow();
                }
                ended += attempt == null ? 0 : 1;
            }
            return started.getFirst().get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof UnreachableAddressException unreachable) {
                throw unreachable;
            }
            throw new IllegalStateException("an attempt to connect failed", failed);
        } finally {
            threads.shutdownNow();
        }
    }

    /// Interleaves IPv4 and IPv6, beginning with the family of the first address.
    private static List<InetAddress> alternateFamilies(List<InetAddress> addresses) {
        List<InetAddress> remaining = new ArrayList<>(addresses);
        List<InetAddress> ordered = new ArrayList<>(List.of(remaining.removeFirst()));
        while (!remaining.isEmpty() && ordered.size() < ATTEMPTS_MAX) {
            boolean wasIpv6 = ordered.getLast() instanceof Inet6Address;
            InetAddress next = remaining.stream()
                    .filter(address -> address instanceof Inet6Address != wasIpv6)
                    .findFirst()
                    .orElse(remaining.getFirst());
            remaining.remove(next);
            ordered.add(next);
        }
        return ordered;
    }

    private static InetSocketAddress connectAndClose(InetSocketAddress peer, Duration timeout)
            throws UnreachableAddressException {
        try (var socket = new Socket()) {
            socket.connect(peer, (int) timeout.toMillis());
            return peer;
        } catch (IOException failure) {
            throw new UnreachableAddressException(peer, failure);
        }
    }
}
