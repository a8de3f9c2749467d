#!/usr/bin/env bash
# Apache Ratis 3.3.0: a server answers for whichever member the leader expects at its address, and the leader counts it.
#
# Each message names its receiver. So one would guess that a host can lose its disk, return under a new name at its old address, and be
# nobody until it is added. But the receiver does not compare the name with its own. The leader sends it the log of the former member, and
# commits with a majority that this server completes, although it has none of that member's votes.
#
# Seen, in a group of the members "one" and "two", after "two" has stopped:
#   "three" runs at its address, with an empty disk; a write is committed: true
#   members: [one, two]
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

cat >Stranger.java <<'JAVA'
import java.io.File;
import java.net.ServerSocket;
import java.util.List;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

class Stranger {
    static int freePort() throws Exception {
        try (var socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    static RaftServer started(String name, int port, RaftGroup group) throws Exception {
        var properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(name)));
        // The leader must not step down while the second host is away.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND.multiply(10));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(15));
        RaftServer server = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(name)).setGroup(group).setProperties(properties)
                .setStateMachine(new BaseStateMachine()).build();
        server.start();
        return server;
    }

    public static void main(String[] none) throws Exception {
        int first = freePort();
        int second = freePort();
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(),
                RaftPeer.newBuilder().setId("one").setAddress("127.0.0.1:" + first).setPriority(1).build(),
                RaftPeer.newBuilder().setId("two").setAddress("127.0.0.1:" + second).build());
        RaftServer one = started("one", first, group);
        RaftServer two = started("two", second, group);
        var leader = one.getDivision(group.getGroupId());
        while (!leader.getInfo().isLeaderReady()) {
            Thread.sleep(20);
        }
        two.close();
        started("three", second, RaftGroup.valueOf(group.getGroupId()));

        RaftClient client = RaftClient.newBuilder().setRaftGroup(group).setLeaderId(one.getId()).setProperties(new RaftProperties()).build();
        System.out.println("\"three\" runs at its address, with an empty disk; a write is committed: "
                + client.io().send(Message.valueOf("x")).isSuccess());
        System.out.println("members: " + leader.getRaftConf().getCurrentPeers().stream().map(peer -> peer.getId().toString()).sorted().toList());
        Runtime.getRuntime().halt(0);
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
timeout 120 "$java" -cp 'lib/*' Stranger.java 2>messages | tee seen || { cat messages; exit 1; }
expected='"three" runs at its address, with an empty disk; a write is committed: true
members: [one, two]'
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
