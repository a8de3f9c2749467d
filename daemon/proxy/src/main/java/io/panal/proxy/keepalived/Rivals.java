package io.panal.proxy.keepalived;

import io.panal.api.model.Node;
import io.panal.api.text.Printable;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.proxy.keepalived.KeepalivedFiles.StoredOrder;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Tells `rival.sh` which nodes to ask when another host has a moving address, and reads the script's verdict.
record Rivals(KeepalivedFiles files) {
    /// Writes the script's input.
    ///
    /// @param conflictingMac the MAC of another host that has the address while this node holds it
    void update(StoredOrder stored, Surroundings surroundings, Optional<String> conflictingMac) throws IOException {
        files.update("conflict", conflictingMac.orElse(""));
        // A daemon that has started without a leader knows fewer nodes than the previous one.
        if (surroundings.equals(Surroundings.NONE) && !files.read("peers").isEmpty()) {
            return;
        }
        int port = surroundings.self().port() == 0
                ? Node.TRANSFER_PORT
                : surroundings.self().port();
        Map<String, String> lines = new TreeMap<>();
        stored.peers().forEach(peer -> lines.put(peer, "%1$s %2$d %1$s\n".formatted(peer, port)));
        for (Surroundings.Peer peer : surroundings.peers()) {
            if (peer.address().matches("[0-9a-f.:]+")) {
                String name = Printable.line(peer.hostname(), 64);
                lines.put(peer.address(), "%s %d %s\n".formatted(peer.address(), peer.port(), name));
            }
        }
        boolean hasThird =
                stored.order().group().size() > 2 || surroundings.peers().size() > 1;
        files.update("has-third", hasThird ? "yes" : "");
        files.update("peers", stored.peers().isEmpty() ? "" : String.join("", lines.values()));
    }

    /// Returns whether the host that has the address too is known to be no node.
    boolean isForeign() throws IOException {
        return files.read("rival").equals("foreign") || files.read("peers").isEmpty();
    }

    /// Describes why this node and another one do not agree on the holder; empty if they do.
    Optional<String> describe(boolean isHeld) throws IOException {
        String[] verdict = files.read("rival").split(" ", 2);
        String rival = verdict.length > 1 ? "node " + verdict[1] : "another node";
        String state = isHeld ? rival + " has it too" : "it does not stand by for " + rival;
        return switch (verdict[0]) {
            case "alive" ->
                Optional.of(state + ", because no VRRP arrives from there: let IP protocol 112 pass between them");
            case "cut", "isolated" ->
                Optional.of(state + ", because that node does not respond: open the firewalls between them");
            default -> Optional.empty();
        };
    }
}
