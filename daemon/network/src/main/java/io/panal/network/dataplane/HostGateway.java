package io.panal.network.dataplane;

import java.util.List;
import java.util.Optional;

/// Resolves the keyword `host-gateway`, which stands for the host's address, as in `--add-host db:host-gateway`.
public final class HostGateway {
    /// The value of `host-gateway` for containers that use the host's network.
    public static final String HOST_NETWORK_ADDRESS = "127.0.0.1";

    /// The start of a hosts file line whose address must be replaced with the host's address.
    private static final String KEYWORD = "host-gateway ";

    private HostGateway() {}

    /// Replaces `host-gateway` with an address in the lines of a hosts file. Without an address, omits the lines
    /// that use the keyword.
    public static List<String> substitute(Optional<String> address, List<String> lines) {
        return lines.stream()
                .filter(line -> address.isPresent() || !line.startsWith(KEYWORD))
                .map(line -> line.startsWith(KEYWORD) ? address.get() + line.substring(KEYWORD.length() - 1) : line)
                .toList();
    }
}
