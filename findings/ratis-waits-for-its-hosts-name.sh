#!/usr/bin/env bash
# Apache Ratis 3.3.0: a server whose group has only numeric addresses still waits for DNS when it starts.
#
# One would guess that such a server needs no name server. But it asks Java for the process's name, for the text in its lock file, and
# Java looks the host's own name up for that. If /etc/hosts lacks the name and the name server is silent, the start takes the resolver's
# whole timeout, which is ten seconds by default. Nothing is logged.
#
# Seen:
#   the name server is asked for: unlisted
#   the start waits for the whole timeout: true
#
# Needs: root, unshare, ip, a JDK 17 or later and Maven. It runs in namespaces of its own.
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

cat >Start.java <<'JAVA'
import java.io.File;
import java.net.*;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

class Start {
    public static void main(String[] words) throws Exception {
        var silent = new DatagramSocket(53, InetAddress.getLoopbackAddress());
        var self = RaftPeer.newBuilder().setId("one").setAddress("127.0.0.1:0").build();
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data")));
        long began = System.nanoTime();
        RaftServer.newBuilder().setServerId(self.getId()).setGroup(RaftGroup.valueOf(RaftGroupId.randomId(), self))
                .setProperties(properties).setStateMachine(new BaseStateMachine()).build().start();
        long seconds = (System.nanoTime() - began) / 1_000_000_000;
        byte[] query = new byte[512];
        silent.setSoTimeout(1000);
        silent.receive(new DatagramPacket(query, query.length));
        System.out.println("the name server is asked for: " + new String(query, 13, query[12]));
        System.out.println("the start waits for the whole timeout: " + (seconds >= 20));
        System.exit(0);
    }
}
JAVA
printf 'nameserver 127.0.0.1\noptions timeout:20 attempts:1\n' >resolv.conf
seen=$(unshare --net --mount --uts sh -ec \
    'ip link set lo up; hostname unlisted; mount --bind resolv.conf /etc/resolv.conf; java -cp "lib/*" Start.java' 2>java.log) || { cat java.log; exit 1; }
echo "$seen"
[ "$seen" = $'the name server is asked for: unlisted\nthe start waits for the whole timeout: true' ] || { echo "this has changed"; exit 1; }
