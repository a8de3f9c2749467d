package io.panal.network.dataplane;

import java.util.List;
import java.util.Optional;

/// The word `host-gateway`, which users write in place of the host's address, as in `--add-host db:host-gateway`.
public final class HostGateway {
    /// The host's address for containers that use the host's network.
    public static final String HOST_NETWORK_ADDRESS = "127.0.0.1";

    private static final String KEYWORD = "host-gateway ";

    private HostGateway() {}

    /// Replaces the word in lines of a hosts file by an address. Without an address, lines with the word are left
    /// out.
    public static List<String> substitute(Optional<String> address, List<String> lines) {
        return lines.stream()
                .filter(line -> address.isPresent() || !line.startsWith(KEYWORD))
                .map(line -> line.startsWith(KEYWORD) ? address.get() + line.substring(KEYWORD.length() - 1) : line)
                .toList();
    }
}
