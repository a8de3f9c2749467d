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

/// What a member sends to a manager that is about to join: the keys of the log and the members' addresses.
///
/// @param generation generation of the log, see [Consensus#generation]
/// @param addresses `host:port` by node, including former members
/// @param members present members: the joining manager accepts only one of them as its first leader
public record JoiningInformation(long generation, DataKeys keys, Map<String, String> addresses, Set<String> members) {
    private static final int MEMBERS_MAX = 1000;

    public JoiningInformation {
        addresses = Map.copyOf(addresses);
        members = Set.copyOf(members);
    }

    /// Contains unencrypted data keys: send it only over mutual TLS.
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

    /// Reads the result of [#encode].
    ///
    /// @throws IOException if the bytes have another format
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
