package io.panal.kernel.system;

import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;

/// Classifies why a socket could not connect or listen.
///
/// The JDK and Netty use one exception type for several error numbers, which differ only in the C library's
/// message. Only this enum parses such messages.
public enum SocketFailure {
    /// The remote host responded that nothing listens on the port.
    REFUSED("connection refused"),
    /// The remote host did not respond before the connect timeout.
    UNANSWERED("connect timed out"),
    /// Another socket is already bound to the address and port (`EADDRINUSE`).
    ADDRESS_IN_USE("address already in use"),
    /// The address to bind does not belong to this host (`EADDRNOTAVAIL`).
    NO_SUCH_ADDRESS("assign requested address"),
    /// Any socket error whose message is not recognized.
    OTHER("");

    /// The lower-case part of an exception's message that identifies this kind of failure.
    private final String messageFragment;

    SocketFailure(String messageFragment) {
        this.messageFragment = messageFragment;
    }

    /// Classifies a failure by the message of the root cause. Outer messages are ignored, so that text from a peer
    /// or a user has no influence.
    public static SocketFailure of(Throwable failure) {
        if (failure.getCause() != null) {
            return of(failure.getCause());
        }
        String message = failure instanceof IOException
                ? String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT)
                : "";
        return Stream.of(values())
                .filter(kind -> message.contains(kind.messageFragment))
                .findFirst()
                .orElse(OTHER);
    }
}
