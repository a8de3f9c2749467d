package io.panal.consensus.log;

import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// Stores the nodes' current addresses in a file beside the Raft log, because the log's own member list never
/// updates an address.
final class AddressBook {
    /// The properties file that persists the managers' addresses.
    private final DurableFile file;
    /// The `host:port` of all current and previous Raft members, by node ID.
    private final ConcurrentSkipListMap<String, String> addresses = new ConcurrentSkipListMap<>();

    /// The nodes that have announced their own addresses since this address book was opened.
    private final Set<String> selfReportedNodeIds = new HashSet<>();

    AddressBook(Path path) throws IOException {
        file = new DurableFile(path);
        Optional<byte[]> saved = file.load();
        if (saved.isPresent()) {
            var properties = new Properties();
            properties.load(new StringReader(new String(saved.get(), StandardCharsets.UTF_8)));
            properties.forEach((node, address) -> addresses.put((String) node, (String) address));
        }
    }

    /// Returns a node's last known `host:port`.
    Optional<String> address(String nodeId) {
        return Optional.ofNullable(addresses.get(nodeId));
    }

    /// Returns a copy of all `host:port` addresses, by node ID.
    Map<String, String> all() {
        return new TreeMap<>(addresses);
    }

    /// Stores a node's address durably. Returns true if the address is new or has changed.
    synchronized boolean put(String nodeId, String address) {
        if (address.equals(addresses.put(nodeId, address))) {
            return false;
        }
        save();
        return true;
    }

    /// Stores an address that the node itself has announced. Returns true if the address is new or has changed.
    synchronized boolean putSelfReported(String nodeId, String address) {
        selfReportedNodeIds.add(nodeId);
        return put(nodeId, address);
    }

    /// Stores a possibly stale address that a third node reports, unless the node itself has announced an address.
    /// Returns true if the stored address has changed.
    synchronized boolean putReportedByPeer(String nodeId, String address) {
        return !selfReportedNodeIds.contains(nodeId) && put(nodeId, address);
    }

    /// Writes all addresses to disk atomically.
    private void save() {
        var properties = new Properties();
        properties.putAll(addresses);
        var text = new StringWriter();
        try {
            properties.store(text, null);
            file.save(text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("the address book cannot be written", e);
        }
    }
}
