package io.panal.consensus.log;

import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/// Supplies additional gRPC services for the managers' port, beside the Raft log.
public interface PortServices {
    /// Adds gRPC services to the server before the start. TLS and the authorization of Raft calls are already
    /// configured.
    void addTo(NettyServerBuilder builder);

    /// Returns an instance that adds no services, for a port that serves only the Raft log.
    static PortServices none() {
        return _ -> {};
    }
}
