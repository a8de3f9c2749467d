package io.panal.images.outside;

import java.io.IOException;
import java.io.Serial;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Signals a failed TCP connect, in docker's words: `dial tcp 192.0.2.1:443: connect: connection refused`.
public final class UnreachableAddressException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    UnreachableAddressException(InetSocketAddress peer, IOException cause) {
        super("dial tcp %s: %s".formatted(format(peer), describe(cause)), cause);
    }

    /// Translates a failed TCP connect into the message that Go, and therefore docker, prints for the kernel's
    /// error.
    public static String describe(IOException failure) {
        if (failure instanceof SocketTimeoutException) {
            return "i/o timeout";
        }
        // Java's HTTP client reports a refused connection without a message.
        String message = Objects.requireNonNullElse(
                        failure.getMessage(),
                        failure instanceof ConnectException ? "connection refused" : "connection closed")
                .toLowerCase(Locale.ROOT);
        for (String known : List.of("connection refused", "no route to host", "network is unreachable")) {
            if (message.contains(known)) {
                return "connect: " + known;
            }
        }
        return message.contains("timed out") ? "connect: connection timed out" : "connect: " + message;
    }

    private static String format(InetSocketAddress peer) {
        String address = peer.getAddress().getHostAddress();
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + peer.getPort();
    }
}
