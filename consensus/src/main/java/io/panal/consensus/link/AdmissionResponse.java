package io.panal.consensus.link;

import java.io.DataInputStream;
import java.io.IOException;

/// Encodes the answer to a request for a certificate or for membership in the log.
sealed interface AdmissionResponse {
    /// @param chain the certificate, or the other requested data
    /// @param roots roots to trust
    record Granted(String chain, String roots) implements AdmissionResponse {}

    record Refused(String reason) implements AdmissionResponse {}

    record Elsewhere(String address) implements AdmissionResponse {}

    record Later(String reason) implements AdmissionResponse {}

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
