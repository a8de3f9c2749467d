package io.panal.consensus.log;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/// A member of the log.
///
/// @param id `NODE.n`: the node, and a number for each time that it joined, because an emptied log must not
///   return under its former id
/// @param address `host:port` for other managers
public record Member(String id, String address) {
    /// The member's node.
    public String nodeId() {
        return nodeOf(id);
    }

    /// Connects to the member's port, and closes the connection.
    public void probe(Duration timeout) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(MemberNames.socketAddress(address), (int) timeout.toMillis());
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw new IOException("that is no address", malformed);
        }
    }

    static String nodeOf(String memberId) {
        int dot = memberId.indexOf('.');
        return dot < 0 ? memberId : memberId.substring(0, dot);
    }
}
