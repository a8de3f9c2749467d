#!/usr/bin/env bash
# Apache Ratis 3.3.0: a leader that is elected during a member's removal completes the removal, and goes on sending to that member.
#
# A removal has two entries: one with the old and the new members, then one with only the new. One would guess that it ends alike whoever writes the
# second. But a new leader first starts a sender for each old and new member, then writes the second entry as its first, and stops no sender. Its
# followers are more than its members, which otherwise means that one is being added.
#
# Seen, after one of three members was removed:
#   within one term:    2 members, 1 followers
#   across an election: 2 members, 2 followers
#
# Needs: a JDK 17 or later and Maven. All members run in one process, on the loopback interface.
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

cat >Removal.java <<'JAVA'
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

class Removal {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static long calls;

    static RaftPeer peer(int id) throws Exception {
        try (var free = new ServerSocket(0)) {
            return RaftPeer.newBuilder().setId("" + id).setAddress("127.0.0.1:" + free.getLocalPort()).build();
        }
    }

    static RaftServer member(RaftPeer self, List<RaftPeer> members) throws Exception {
        var properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(self.getAddress().split(":")[1]));
        RaftServerConfigKeys.setStorageDir(properties, List.of(Path.of("member" + self.getId()).toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(500, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(1000, TimeUnit.MILLISECONDS));
        var builder = RaftServer.newBuilder().setServerId(self.getId()).setProperties(properties).setOption(RaftStorage.StartupOption.RECOVER);
        if (!members.isEmpty()) {
            builder.setGroup(RaftGroup.valueOf(GROUP, members));
        }
        RaftServer member = builder.setStateMachine(new BaseStateMachine()).build();
        member.start();
        return member;
    }

    static Optional<RaftServer> leader(List<RaftServer> members) throws Exception {
        for (int look = 0; look < 800; look++) {
            for (RaftServer member : members) {
                if (member.getDivision(GROUP).getInfo().isLeaderReady()) {
                    return Optional.of(member);
                }
            }
            Thread.sleep(50);
        }
        return Optional.empty();
    }

    static String remove(List<RaftPeer> peers, boolean isAway) throws Exception {
        var members = new ArrayList<RaftServer>();
        for (RaftPeer peer : peers) {
            members.add(member(peer, peers));
        }
        RaftServer leader = leader(members).orElseThrow();
        int removed = (members.indexOf(leader) + 1) % 3, staying = (removed + 1) % 3;
        while (members.get(staying).getDivision(GROUP).getInfo().getLastAppliedIndex() < 0) {
            Thread.sleep(50);
        }
        if (isAway) {
            members.get(staying).close();
        }
        var rest = peers.stream().filter(peer -> peer != peers.get(removed)).toList();
        var change = SetConfigurationRequest.Arguments.newBuilder().setServersInNewConf(rest).build();
        leader.setConfiguration(new SetConfigurationRequest(ClientId.randomId(), leader.getId(), GROUP, ++calls, change));
        if (isAway) {
            members.set(staying, member(peers.get(staying), peers));
        }
        var division = leader(List.of(leader, members.get(staying))).orElseThrow().getDivision(GROUP);
        return division.getRaftConf().getAllPeers().size() + " members, "
                + division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoCount() + " followers";
    }

    public static void main(String[] none) throws Exception {
        System.out.println("within one term:    " + remove(List.of(peer(0), peer(1), peer(2)), false));
        System.out.println("across an election: " + remove(List.of(peer(3), peer(4), peer(5)), true));
        Runtime.getRuntime().halt(0);
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
timeout 120 "$java" -cp 'lib/*' Removal.java 2>messages | tee seen || { cat messages; exit 1; }
expected="within one term:    2 members, 1 followers
across an election: 2 members, 2 followers"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
