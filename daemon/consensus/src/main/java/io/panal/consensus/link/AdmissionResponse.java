package io.panal.consensus.link;

import java.io.DataInputStream;
import java.io.IOException;

/// The wire response to a request for a certificate or for membership in the Raft log.
sealed interface AdmissionResponse {
    /// Grants the request for a certificate or for Raft membership.
    ///
    /// @param chain the certificate chain as PEM, or the other requested data
    /// @param roots the root certificates to trust, as PEM
    record Granted(String chain, String roots) implements AdmissionResponse {}

    /// Rejects the request finally, with an error message for the user.
    record Refused(String reason) implements AdmissionResponse {}

    /// Redirects the caller to the leader's `host:port`.
    record Elsewhere(String address) implements AdmissionResponse {}

    /// Reports a temporary failure, after which the caller should retry.
    record Later(String reason) implements AdmissionResponse {}

    /// Serializes the response as a type byte followed by the fields.
    default byte[] encode() {
        return LinkProtocol.serialize(out -> {
            switch (this) {
                case Granted(String chain, String roots) -> {
                    out.writeByte(0);
                    LinkProtocol.writeText(out, chain);
                    LinkProtocol.writeText(out, roots);
                }
                case Refused(String reason) -> {
                    out.writeByte(1);
                    LinkProtocol.writeText(out, reason);
                }
                case Elsewhere(String address) -> {
                    out.writeByte(2);
                    LinkProtocol.writeText(out, address);
                }
                case Later(String reason) -> {
                    out.writeByte(3);
                    LinkProtocol.writeText(out, reason);
                }
            }
        });
    }

    /// Parses a response that [#encode] has serialized.
    ///
    /// @throws IOException if the response is truncated or has an unknown type
    static AdmissionResponse decode(byte[] encoded) throws IOException {
        DataInputStream in = LinkProtocol.reader(encoded);
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 0 -> new Granted(LinkProtocol.readText(in), LinkProtocol.readText(in));
            case 1 -> new Refused(LinkProtocol.readText(in));
            case 2 -> new Elsewhere(LinkProtocol.readText(in));
            case 3 -> new Later(LinkProtocol.readText(in));
            default -> throw new IOException("a response of an unknown kind: " + kind);
        };
    }
}
