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

/// Limits the memory that each node's open gRPC calls use on a manager.
///
/// A call buffers its newest message, even if incomplete, so a node that never completes messages could exhaust
/// the memory with a few dozen calls. A call that exceeds the node's limit is ended. While all nodes together
/// exceed the total limit, each node is limited to an equal share of that total.
final class MessageMemory extends ServerStreamTracer.Factory {
    /// Limits the bytes that one node's open calls may buffer. The smallest daemon has 128 MB, and a message has
    /// at most 8 MB.
    static final long BYTES_PER_NODE = 24 << 20;

    /// The memory overhead counted for each open gRPC call, besides the buffered message.
    private static final long BYTES_PER_CALL = 4 << 10;

    /// A soft limit on the bytes that the gRPC calls of all nodes buffer together. Above this limit, each node may
    /// buffer only an equal share.
    private final long totalBytesMax = Math.max(32 << 20, MemoryAccount.OF_DAEMON.capacityBytes() / 2);
    /// Counts the buffered gRPC messages towards the daemon's memory limit.
    private final MemoryAccount.Claim memory =
            MemoryAccount.OF_DAEMON.open(new MemoryOwner("other nodes", 100), "the messages");
    /// The bytes that each node's open gRPC calls currently buffer.
    private final Map<String, Long> bytesByNodeId = new ConcurrentHashMap<>();
    /// The bytes that the open gRPC calls of all nodes currently buffer.
    private long totalBytes;

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return method.startsWith(LinkProtocol.SERVICE + "/") ? new CallTracer() : new ServerStreamTracer() {};
    }

    /// Adjusts the memory counted for all nodes' buffered messages, and returns the new total in bytes.
    ///
    /// The increase succeeds even above the daemon's memory limit, at the expense of other work. Otherwise a user
    /// who exhausts the memory could end a node's session.
    private synchronized long addToTotal(long change) {
        totalBytes += change;
        memory.resize(totalBytes);
        return totalBytes;
    }

    /// Counts the bytes that one gRPC call buffers. gRPC invokes the tracer for each message in sequence, and once
    /// at the end.
    private final class CallTracer extends ServerStreamTracer {
        /// The ID of the node that is charged for the call. Empty for callers without a certificate, whose
        /// connections have other limits.
        private Optional<String> nodeId = Optional.empty();

        /// The bytes that this gRPC call currently buffers, including a fixed overhead.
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

        /// Records the bytes that this call now buffers, and throws `RESOURCE_EXHAUSTED` if the node exceeds
        /// its limit. The exception ends the call, like an oversized message.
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
                        .withDescription("the open calls of node %s hold more than %d KiB"
                                .formatted(nodeId.get(), nodeBytesMax >> 10))
                        .asRuntimeException();
            }
        }
    }
}
