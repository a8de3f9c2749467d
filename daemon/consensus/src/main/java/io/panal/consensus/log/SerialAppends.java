package io.panal.consensus.log;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Makes a follower check, append and flush one batch of Raft entries at a time. Heartbeats do not wait.
/// Thread-safe.
///
/// After a reconnect, a leader's batches can overlap, and can arrive on several streams at once. Ratis 3.3.0 checks
/// a batch before the earlier batches are stored. `design/consensus.md` lists the consequences.
final class SerialAppends implements InvocationHandler {
    /// The longest wait of a snapshot chunk for earlier batches. Closing the server waits for that chunk's thread.
    private static final long SNAPSHOT_WAIT_SECONDS = 5;

    /// The local Ratis server, which receives all calls.
    private final RaftServer server;
    /// Completes when the newest batch or snapshot chunk is stored, is rejected or has failed.
    private final AtomicReference<CompletableFuture<Boolean>> lastBatchEnd =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    private SerialAppends(RaftServer server) {
        this.server = server;
    }

    /// Returns a view of the server that serializes appends and snapshots, and delegates all other calls unchanged.
    static RaftServer wrap(RaftServer server) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, new SerialAppends(server));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("appendEntriesAsync")
                && arguments[0] instanceof AppendEntriesRequestProto request
                && request.getEntriesCount() > 0) {
            return enqueue(request);
        }
        if (method.getName().equals("installSnapshot") && arguments[0] instanceof InstallSnapshotRequestProto chunk) {
            return installBetweenBatches(chunk);
        }
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }

    /// Appends a batch after all earlier batches have ended, and returns the response for the leader.
    private CompletableFuture<AppendEntriesReplyProto> enqueue(AppendEntriesRequestProto batch) {
        var end = new CompletableFuture<Boolean>();
        CompletableFuture<AppendEntriesReplyProto> response =
                lastBatchEnd.getAndSet(end).thenCompose(_ -> append(batch));
        // Another thread starts the next batch, so that a queue of rejected batches causes no recursion.
        var _ = response.whenCompleteAsync((_, _) -> end.complete(true), Thread::startVirtualThread);
        return response;
    }

    /// Stores a snapshot chunk while no batch is in progress. Ratis discards its pending writes when it installs a
    /// snapshot, so such a batch would never end.
    ///
    /// @throws IOException if the earlier batches do not end in time; the leader then resends the snapshot
    private InstallSnapshotReplyProto installBetweenBatches(InstallSnapshotRequestProto chunk) throws IOException {
        var end = new CompletableFuture<Boolean>();
        CompletableFuture<Boolean> previousEnd = lastBatchEnd.getAndSet(end);
        try {
            boolean hasEnded = previousEnd
                    .copy()
                    .completeOnTimeout(false, SNAPSHOT_WAIT_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (!hasEnded) {
                throw new IOException("cannot install a snapshot, because earlier entries are not flushed yet");
            }
            return server.installSnapshot(chunk);
        } finally {
            var _ = previousEnd.thenAcceptAsync(end::complete, Thread::startVirtualThread);
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto batch) {
        try {
            return server.appendEntriesAsync(batch);
        } catch (IOException failed) {
            return CompletableFuture.failedFuture(failed);
        }
    }
}
