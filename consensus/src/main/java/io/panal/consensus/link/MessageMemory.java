package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;

/// Limits the memory that the open calls of each node use.
///
/// A call keeps its newest message, even an incomplete one, so a node that never completes its messages could fill
/// the memory with a few dozen calls. A call that exceeds its node's limit is ended. While all nodes together
/// hold too much, that limit is an equal part of what they may hold.
final class MessageMemory extends ServerStreamTracer.Factory {
    /// The smallest daemon has 128 MB, and a message has at most 8 MB.
    static final long BYTES_PER_NODE = 24 << 20;

    private static final long BYTES_PER_CALL = 4 << 10;

    private final long totalBytesMax = Math.max(32 << 20, MemoryAccount.OF_DAEMON.capacityBytes() / 2);
    private final MemoryAccount.Claim memory =
            MemoryAccount.OF_DAEMON.open(new MemoryOwner("other nodes", 100), "the messages");
    private final Map<String, Long> bytesByNodeId = new ConcurrentHashMap<>();
    private long totalBytes;

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return method.startsWith(LinkProtocol.SERVICE + "/") ? new CallTracer() : new ServerStreamTracer() {};
    }

    /// Charges the account even if it is full: other work must yield, so that no tenant can end a node's session.
    private synchronized long addToTotal(long change) {
        totalBytes += change;
        memory.resize(totalBytes);
        return totalBytes;
    }

    /// gRPC calls this for one message after the other, and then once for the end.
    private final class CallTracer extends ServerStreamTracer {
        /// Empty for callers without a certificate, whose connections have other limits.
        private Optional<String> nodeId = Optional.empty();

        private long bytes;

        @Override
        public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
            nodeId = NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                    .map(NodeName::nodeId);
            setBufferedBytes(BYTES_PER_CALL);
        }

        @Override
        public void inboundMessage(int number) {
            setBufferedBytes(BYTES_PER_CALL);
        }

        @Override
        public synchronized void inboundWireSize(long more) {
            setBufferedBytes(bytes + more);
        }

        @Override
        public synchronized void streamClosed(Status status) {
            setBufferedBytes(0);
            // Bytes that still arrive are not kept.
            nodeId = Optional.empty();
        }

        /// An exception here ends the call, like a message that is too large.
        private synchronized void setBufferedBytes(long newBytes) {
            long change = newBytes - bytes;
            bytes = newBytes;
            if (nodeId.isEmpty()) {
                return;
            }
            long nodeBytes = Optional.ofNullable(bytesByNodeId.merge(
                            nodeId.get(), change, (previous, more) -> previous + more == 0 ? null : previous + more))
                    .orElse(0L);
            long nodeBytesMax = addToTotal(change) > totalBytesMax
                    ? Math.min(BYTES_PER_NODE, totalBytesMax / Math.max(1, bytesByNodeId.size()))
                    : BYTES_PER_NODE;
            if (change > 0 && nodeBytes > nodeBytesMax) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "the open calls of node %s hold more than %d KiB".formatted(nodeId.get(), nodeBytesMax >> 10))
                        .asRuntimeException();
            }
        }
    }
}
