package io.panal.consensus.log;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// Builds the configuration of the Ratis server. `design/consensus.md` gives the reasons.
final class RatisSettings {
    /// The lower bound of Raft's randomized election timeout.
    static final int ELECTION_MILLIS_MIN = 5000;
    /// The upper bound of Raft's randomized election timeout.
    static final int ELECTION_MILLIS_MAX = 7000;
    /// Ratis's timeout for an unresponsive member that is being added.
    static final int STAGING_SECONDS = 30;
    /// Limits the bytes of entries that the leader sends to a follower in one message.
    static final int BATCH_BYTES = 2 << 20;

    /// The JVM heap threshold that selects the size of Raft log segments: 1 MB for a smaller heap, otherwise 8 MB.
    private static final long LARGE_HEAP_BYTES = 480L << 20;

    private RatisSettings() {}

    /// Builds the Ratis server's configuration: storage, timeouts, log sizes and listen address.
    static RaftProperties properties(ConsensusSettings settings) {
        var properties = new RaftProperties();
        SecureRpc.selectAsRpcType(properties);
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(settings.logDirectory().toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(
                properties, settings.removedGroupsDirectory().toFile());
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(STAGING_SECONDS, TimeUnit.SECONDS));
        configureElections(properties);
        configureLog(properties);
        // Without the lease, a partitioned leader of Ratis 3.3.0 responds to reads with stale data.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, true);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(15, TimeUnit.SECONDS));
        GrpcConfigKeys.Server.setHost(properties, settings.listen().getHostString());
        GrpcConfigKeys.Server.setPort(properties, settings.listen().getPort());
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("8MB"));
        GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf("1MB"));
        GrpcConfigKeys.setUseEpoll(properties, false);
        return properties;
    }

    /// Sets Raft's election timeouts, and the wait after a leader steps down.
    private static void configureElections(RaftProperties properties) {
        // Ratis sends two heartbeats in the shorter time, and each wakes a dozen threads. The end of a leader's
        // process is noticed earlier by other means.
        Rpc.setTimeoutMin(properties, TimeDuration.valueOf(ELECTION_MILLIS_MIN, TimeUnit.MILLISECONDS));
        Rpc.setTimeoutMax(properties, TimeDuration.valueOf(ELECTION_MILLIS_MAX, TimeUnit.MILLISECONDS));
        // A leader that lost its majority may have the only complete log, so it must become a candidate again soon.
        LeaderElection.setLeaderStepDownWaitTime(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        // Candidacy decides when to start an election; this is how long a round waits for votes.
        Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(ELECTION_MILLIS_MIN, TimeUnit.MILLISECONDS));
        Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(ELECTION_MILLIS_MAX, TimeUnit.MILLISECONDS));
    }

    /// Returns the size of a log segment: 1 MB for a small heap, otherwise 8 MB.
    ///
    /// Ratis keeps three segments in the heap, where small entries take three times their file size. With large
    /// segments, a small manager would grow for hours, by half of the heap.
    static SizeInBytes segmentSize(long heapBytes) {
        return SizeInBytes.valueOf(heapBytes < LARGE_HEAP_BYTES ? "1MB" : "8MB");
    }

    /// Sets the Raft log's segment, cache and buffer sizes, and disables Ratis's automatic snapshots.
    private static void configureLog(RaftProperties properties) {
        // Snapshots and RatisStateMachine apply the cluster's settings, which may change at any time.
        Snapshot.setAutoTriggerEnabled(properties, false);
        Snapshot.setCreationGap(properties, 1);
        Snapshot.setTriggerWhenStopEnabled(properties, false);
        Log.setPurgeUptoSnapshotIndex(properties, false);
        Log.setPurgePreservationLogNum(properties, 0);
        Log.setPurgeGap(properties, 1);
        Log.setSegmentSizeMax(properties, segmentSize(Runtime.getRuntime().maxMemory()));
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
        Log.setSegmentCacheNumMax(properties, 2);
        Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("16MB"));
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
        // SerialAppends replaces Ratis's queue of appends, in which one failure fails all later appends.
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(BATCH_BYTES));
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf("2304KB"));
        Log.setQueueByteLimit(properties, SizeInBytes.valueOf("16MB"));
        // Ratis's default waits 5 s between attempts after a while, which would delay a returning member.
        Log.Appender.setRetryPolicy(properties, "1ms,10, 500ms,20, 1s,1000000");
        Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("16MB"));
    }
}
