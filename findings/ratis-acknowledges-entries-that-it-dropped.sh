#!/usr/bin/env bash
# Apache Ratis 3.3.0: a follower can acknowledge an entry that it never stores.
#
# A leader that has reconnected resends its unacknowledged entries, together with newer ones. One would guess that the follower skips
# the entries that it has and appends the rest. But while the first batch is still in its queue, it takes the longer batch for a
# duplicate, drops it, and reports success for all of it. With raft.server.log.append-entries.compose.enabled=false, it stores the entry.
#
# Seen, after both batches were acknowledged, in up to 200 attempts:
#   compose=true: an acknowledged entry is missing: true
#   compose=false: an acknowledged entry is missing: false
#
# Needs: a JDK 17 or later and Maven.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>3.3.0</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>3.3.0</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>3.3.0</version></dependency>
  </dependencies>
</project>
XML
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib >maven.log 2>&1 || { cat maven.log; exit 1; }

cat >Resend.java <<'JAVA'
import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;

class Resend {
    static final RaftPeer LEADER = RaftPeer.newBuilder().setId("leader").setAddress("127.0.0.1:1").build();
    static final RaftPeer FOLLOWER = RaftPeer.newBuilder().setId("follower").setAddress("127.0.0.1:0").build();
    static final RaftGroup GROUP = RaftGroup.valueOf(RaftGroupId.randomId(), LEADER, FOLLOWER);
    static final ClientId CLIENT = ClientId.randomId();

    static AppendEntriesRequestProto createBatch(long first, int entries) {
        var batch = AppendEntriesRequestProto.newBuilder().setLeaderTerm(1).setLeaderCommit(-1).setServerRequest(RaftRpcRequestProto.newBuilder()
                .setRequestorId(LEADER.getId().toByteString()).setReplyId(FOLLOWER.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP.getGroupId())));
        if (first > 0) {
            batch.setPreviousLog(TermIndex.valueOf(1, first - 1).toProto());
        }
        for (long index = first; index < first + entries; index++) {
            batch.addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setClientId(CLIENT.toByteString()).setCallId(index)));
        }
        return batch.build();
    }

    static boolean losesAnEntry(boolean compose) throws Exception {
        var properties = new RaftProperties();
        properties.setBoolean("raft.server.log.append-entries.compose.enabled", compose);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("compose-" + compose)));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_MINUTE);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_MINUTE.multiply(2));
        try (RaftServer follower = RaftServer.newBuilder().setServerId(FOLLOWER.getId()).setGroup(GROUP).setProperties(properties)
                .setStateMachine(new BaseStateMachine()).build()) {
            follower.start();
            var log = follower.getDivision(GROUP.getGroupId()).getRaftLog();
            follower.appendEntriesAsync(createBatch(0, 1)).get();
            for (int attempt = 0; attempt < 200; attempt++) {
                long next = log.getNextIndex();
                var first = follower.appendEntriesAsync(createBatch(next, 2));
                var response = follower.appendEntriesAsync(createBatch(next, 3)).get();
                first.get();
                if (response.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS && log.get(response.getMatchIndex()) == null) {
                    return true;
                }
            }
            return false;
        }
    }

    public static void main(String[] none) throws Exception {
        for (boolean compose : List.of(true, false)) {
            System.out.println("compose=" + compose + ": an acknowledged entry is missing: " + losesAnEntry(compose));
        }
        Runtime.getRuntime().halt(0);
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
timeout 120 "$java" -cp 'lib/*' Resend.java 2>messages | tee seen || { cat messages; exit 1; }
expected='compose=true: an acknowledged entry is missing: true
compose=false: an acknowledged entry is missing: false'
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
