package io.panal.client.engine;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// The daemon's session socket, through which the served dashboard sends requests on behalf of one browser.
///
/// @param token the token of the browser's session; empty before the sign-in
/// @param client the browser's IP address; an empty string if unknown
public record SessionTransport(Path socket, Optional<String> token, String client)
        implements DaemonAddress.Transport.Indirect {
    /// Matches the tokens that are safe in a header and in a cookie.
    public static final Pattern TOKEN = Pattern.compile("[\\w.~+/=:-]{1,256}");
    /// Matches the client addresses that are safe in a header.
    public static final Pattern CLIENT = Pattern.compile("[0-9a-fA-F.:]{0,45}");
    /// Limits a response that is parsed as a whole, because a deployer's stack can exceed the dashboard's heap.
    static final int JSON_BYTES_MAX = 4 << 20;

    public SessionTransport {
        if (!token.stream().allMatch(TOKEN.asMatchPredicate())
                || !CLIENT.matcher(client).matches()) {
            throw new IllegalStateException("a session's token or address does not fit into a header");
        }
    }

    /// Returns the address whose requests all carry this session.
    public DaemonAddress address() {
        return new DaemonAddress("this manager", this, Optional.empty());
    }

    @Override
    public SocketChannel connect() throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(socket));
    }

    @Override
    public String headers() {
        return token.map(secret -> "Authorization: Bearer " + secret + "\r\n").orElse("")
                + (client.isEmpty() ? "" : "X-Forwarded-For: " + client + "\r\n");
    }

    /// Describes the session without the token, which must not reach a log.
    @Override
    public String toString() {
        return "session of " + client;
    }
}
