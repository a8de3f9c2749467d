#!/usr/bin/env bash
# Apache Ratis 3.3.0: one server that could not start marks the whole process as terminated, also after another one has started.
#
# A program that embeds Ratis calls `ExitUtils.disableSystemExit()`, and asks `ExitUtils.isTerminated()` whether Ratis has given up. One would
# guess that a port in use gives the IOException that `start()` declares, and concerns only that server. The exception is an unchecked one, and
# the answer is static: it stays true beside a healthy server until somebody calls `ExitUtils.clear()`.
#
# Seen:
#   port in use: ExitException
#   free port:   RUNNING, terminated: true
#   cleared:     RUNNING, terminated: false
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

cat >Start.java <<'JAVA'
import java.io.File;
import java.net.ServerSocket;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ExitUtils;

class Start {
    static RaftServer started(String name, int port) throws Exception {
        var properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(name)));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(name)).setProperties(properties).setStateMachine(new BaseStateMachine()).build();
        server.start();
        return server;
    }

    public static void main(String[] none) throws Exception {
        ExitUtils.disableSystemExit();
        try (var other = new ServerSocket(0)) {
            started("first", other.getLocalPort());
        } catch (Exception refused) {
            System.out.println("port in use: " + refused.getClass().getSimpleName());
        }
        RaftServer second = started("second", 0);
        System.out.println("free port:   " + second.getLifeCycleState() + ", terminated: " + ExitUtils.isTerminated());
        ExitUtils.clear();
        System.out.println("cleared:     " + second.getLifeCycleState() + ", terminated: " + ExitUtils.isTerminated());
        Runtime.getRuntime().halt(0);
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
"$java" -cp 'lib/*' Start.java 2>messages | tee seen || { cat messages; exit 1; }
expected="port in use: ExitException
free port:   RUNNING, terminated: true
cleared:     RUNNING, terminated: false"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
