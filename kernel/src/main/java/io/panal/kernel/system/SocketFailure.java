package io.panal.kernel.system;

import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;

/// Why a socket could not connect or listen.
///
/// The JDK and Netty have one exception for several error numbers, and tell them apart only in the C library's
/// words. This is the one place that reads these.
public enum SocketFailure {
    /// The host answered that nothing listens at the port.
    REFUSED("connection refused"),
    /// The host did not answer the attempt to connect.
    UNANSWERED("connect timed out"),
    ADDRESS_IN_USE("address already in use"),
    /// This host does not have the address.
    NO_SUCH_ADDRESS("assign requested address"),
    OTHER("");

    private final String messageFragment;

    SocketFailure(String messageFragment) {
        this.messageFragment = messageFragment;
    }

    /// Looks at the first cause of all, so that no text of a peer or a user counts.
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
