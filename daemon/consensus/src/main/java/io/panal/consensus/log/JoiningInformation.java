package io.panal.consensus.log;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The data that a manager needs to join the Raft log: the encryption keys, and the members with their addresses.
///
/// @param generation the generation of the log, see [Consensus#generation]
/// @param addresses the `host:port` by node ID, including previous members
/// @param members the node IDs of the current members; the joining manager accepts no other node as its first
///     leader
public record JoiningInformation(long generation, DataKeys keys, Map<String, String> addresses, Set<String> members) {
    /// Limits the number of Raft members in the data that a joining manager receives, as a sanity check.
    private static final int MEMBERS_MAX = 1000;

    public JoiningInformation {
        addresses = Map.copyOf(addresses);
        members = Set.copyOf(members);
    }

    /// Serializes this information with the data keys in plain text. Send the result only over mutual TLS.
    public byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            byte[] encoded = keys.encode();
            out.writeLong(generation);
            out.writeShort(encoded.length);
            out.write(encoded);
            out.writeShort(addresses.size());
            for (var address : new TreeMap<>(addresses).entrySet()) {
                out.writeUTF(address.getKey());
                out.writeUTF(address.getValue());
            }
            out.writeShort(members.size());
            for (String member : members) {
                out.writeUTF(member);
            }
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    /// Parses the encryption keys and member addresses that a manager needs to join the Raft group, as serialized
    /// by [#encode].
    ///
    /// @throws IOException if the bytes are malformed
    public static JoiningInformation decode(byte[] encoded) throws IOException {
        try (var in = new DataInputStream(new ByteArrayInputStream(encoded))) {
            long generation = in.readLong();
            DataKeys keys = DataKeys.decode(in.readNBytes(in.readUnsignedShort()));
            int count = readMemberCount(in);
            var addresses = new TreeMap<String, String>();
            for (int i = 0; i < count; i++) {
                addresses.put(in.readUTF(), in.readUTF());
            }
            count = readMemberCount(in);
            var members = new TreeSet<String>();
            for (int i = 0; i < count; i++) {
                members.add(in.readUTF());
            }
            return new JoiningInformation(generation, keys, addresses, members);
        }
    }

    private static int readMemberCount(DataInputStream in) throws IOException {
        int count = in.readUnsignedShort();
        if (count > MEMBERS_MAX) {
            throw new IOException("an introduction with " + count + " members");
        }
        return count;
    }
}
