package io.panal.consensus.log;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/// A member of the Raft log.
///
/// @param id the member ID `NODE.n`: the node ID and a new number for each join, because an emptied log must not
///     return under the previous ID
/// @param address the `host:port` that other managers dial
public record Member(String id, String address) {
    /// Returns the ID of the member's node, which is the member ID up to the dot.
    public String nodeId() {
        return nodeOf(id);
    }

    /// Tests that the member's port is reachable, by opening and closing a TCP connection.
    ///
    /// @throws IOException if the connection fails or the address is malformed
    public void probe(Duration timeout) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(MemberNames.socketAddress(address), (int) timeout.toMillis());
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw new IOException("that is no address", malformed);
        }
    }

    /// Extracts the node ID from a Raft member ID of the form `NODE.n`.
    static String nodeOf(String memberId) {
        int dot = memberId.indexOf('.');
        return dot < 0 ? memberId : memberId.substring(0, dot);
    }
}
