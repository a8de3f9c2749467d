package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;

/// The client of a gRPC call to a manager.
///
/// @param name the name in the client's certificate; empty if the client sent no certificate
/// @param remoteAddress the client's IP address
record Caller(Optional<NodeName> name, String remoteAddress) {
    /// Reads the client's certificate name and IP address from a gRPC call.
    static Caller of(ServerCall<?, ?> call) {
        var attributes = call.getAttributes();
        SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        String address = remote instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : String.valueOf(remote);
        return new Caller(NodeName.of(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)), address);
    }
}
