package io.panal.consensus.log;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/// Retries and replaces Ratis's connections to the other members, one for each member.
///
/// @param server the Ratis server that owns the connections
record MemberConnections(RaftServer server) {
    private static final System.Logger LOG = System.getLogger(MemberConnections.class.getName());

    /// Retries a failed connection to a Raft member immediately, skipping gRPC's backoff of up to two minutes.
    /// Leaves a working connection open, because a vote may be in transit.
    void retry(RaftPeerId member) {
        if (!(server.getServerRpc() instanceof GrpcServicesImpl services)) {
            return;
        }
        try {
            Closeable connection = services.getProxies().getProxy(member);
            Method retry = connection.getClass().getMethod("resetConnectBackoff");
            retry.setAccessible(true);
            retry.invoke(connection);
        } catch (IOException | NullPointerException unknown) {
            LOG.log(DEBUG, () -> "could not connect to member=%s reason=%s".formatted(member, unknown));
        } catch (InvocationTargetException | NoSuchMethodException | IllegalAccessException changed) {
            LOG.log(WARNING, () -> "connections to lost members are retried late reason=" + changed);
        }
    }

    /// Reconnects to a Raft member whose connection may be dead. Without a reconnect, a failed host or route is
    /// detected late, because the kernel waits for up to two minutes between retransmissions.
    void replace(RaftPeerId member) {
        server.getServerRpc().handleException(member, new IOException("dialled anew"), true);
    }
}
