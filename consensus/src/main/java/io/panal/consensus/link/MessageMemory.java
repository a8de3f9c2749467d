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

    private final long sumMax = Math.max(32 << 20, MemoryAccount.OF_DAEMON.capacityBytes() / 2);
    private final MemoryAccount.Claim memory =
            MemoryAccount.OF_DAEMON.open(new MemoryOwner("other nodes", 100), "the messages");
    private final Map<String, Long> held = new ConcurrentHashMap<>();
    private long sum;

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return method.startsWith(LinkProtocol.SERVICE + "/") ? new CallTracer() : new ServerStreamTracer() {};
    }

    /// Charges the account even if it is full: other work must yield, so that no tenant can end a node's session.
    private synchronized long addToTotal(long change) {
        sum += change;
        memory.resize(sum);
        return sum;
    }

    /// gRPC calls this for one message after the other, and then once for the end.
    private final class CallTracer extends ServerStreamTracer {
        /// Empty for callers without a certificate, whose connections have other limits.
        private Optional<String> node = Optional.empty();

        private long bytes;

        @Override
        public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
            node = NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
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
            node = Optional.empty();
        }

        /// An exception here ends the call, like a message that is too large.
        private synchronized void setBufferedBytes(long now) {
            long change = now - bytes;
            bytes = now;
            if (node.isEmpty()) {
                return;
            }
            long all = Optional.ofNullable(held.merge(
                            node.get(), change, (previous, more) -> previous + more == 0 ? null : previous + more))
                    .orElse(0L);
            long most = addToTotal(change) > sumMax
                    ? Math.min(BYTES_PER_NODE, sumMax / Math.max(1, held.size()))
                    : BYTES_PER_NODE;
            if (change > 0 && all > most) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "the open calls of node %s hold more than %d KiB".formatted(node.get(), most >> 10))
                        .asRuntimeException();
            }
        }
    }
}
