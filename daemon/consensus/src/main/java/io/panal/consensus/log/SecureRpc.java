package io.panal.consensus.log;

import io.panal.consensus.identity.Identity;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Makes Ratis use mutual TLS with the swarm's certificates.
///
/// Ratis would set up TLS with Netty's builder, which tests a sample key and so loads all of Bouncy Castle: 0.3 s
/// of CPU time at each start of a manager.
final class SecureRpc implements RpcType {
    /// The key of the node's TLS identity in Ratis's parameter map.
    private static final String IDENTITY_PARAMETER = "panal.identity";
    /// The key in Ratis's parameter map for [CommitPiggybacking], which creates the log appenders.
    private static final String PIGGYBACKING_PARAMETER = "panal.notes";

    /// Creates the RPC type. Ratis calls this constructor by reflection.
    SecureRpc() {}

    /// Configures Ratis to use this mutual TLS transport instead of the default transport.
    static void selectAsRpcType(RaftProperties properties) {
        properties.set("raft.rpc.type", SecureRpc.class.getName());
    }

    /// Returns the Ratis parameters that pass the node's identity and the port's configuration to the gRPC
    /// factory.
    ///
    /// @param port the customizer that adds the services and the server's TLS to this member's port
    static Parameters parameters(Identity identity, GrpcServices.Customizer port, CommitPiggybacking piggybacking) {
        var parameters = new Parameters();
        parameters.put(IDENTITY_PARAMETER, identity, Identity.class);
        parameters.put(PIGGYBACKING_PARAMETER, piggybacking, CommitPiggybacking.class);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, port);
        return parameters;
    }

    @Override
    public String name() {
        return SecureRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    /// Creates Ratis's gRPC transport with the swarm's TLS context and Panal's log appenders.
    private static final class Factory extends GrpcFactory {
        /// Holds the node's TLS identity, the port's customizer and the factory of log appenders.
        private final Parameters parameters;

        Factory(Parameters parameters) {
            super(parameters);
            this.parameters = parameters;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
            return parameters
                    .getNonNull(PIGGYBACKING_PARAMETER, CommitPiggybacking.class)
                    .createSender(leader, state, follower);
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            return GrpcServicesImpl.newBuilder()
                    .setServer(SerialAppends.wrap(server))
                    .setCustomizer(GrpcConfigKeys.Server.servicesCustomizer(parameters))
                    .setServerSslContextForClient(
                            RatisTls.client(parameters.getNonNull(IDENTITY_PARAMETER, Identity.class)))
                    .build();
        }
    }
}
