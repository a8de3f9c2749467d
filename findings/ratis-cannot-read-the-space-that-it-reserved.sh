#!/usr/bin/env bash
# Apache Ratis 3.3.0: after a crash, a server refuses an undamaged log if it has a large entry and much reserved space.
#
# One would guess that a log whose writes have all completed can be read. Ratis fills its newest file with zeros ahead of the entries, and cuts
# them off at a clean stop. Its reader fails on them if an entry has more than half of `log.appender.buffer.byte-limit`, and more zeros than
# that limit follow. Here the limit is 2 MB, and the other settings are the defaults.
#
# Seen:
#   largest entry  900 KB, as after a crash: starts
#   largest entry 1300 KB, as after a crash: Resetting to invalid mark
#   largest entry 1300 KB, after a clean stop: starts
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

cat >Mark.java <<'JAVA'
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.SizeInBytes;

class Mark {
    static final RaftPeer SELF = RaftPeer.newBuilder().setId("one").setAddress("127.0.0.1:0").build();
    static final RaftGroup GROUP = RaftGroup.valueOf(RaftGroupId.randomId(), SELF);

    static RaftServer started(String directory) throws Exception {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(directory)));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("2MB"));
        RaftServer server = RaftServer.newBuilder().setServerId(SELF.getId()).setGroup(GROUP).setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER).setStateMachine(new BaseStateMachine()).build();
        server.start();
        return server;
    }

    static void restart(int kilobytes, boolean isCrash) throws Exception {
        String directory = kilobytes + "-" + isCrash;
        Path file = Path.of(directory, GROUP.getGroupId().getUuid().toString(), "current", "log_inprogress_0");
        byte[] running;
        try (RaftServer server = started(directory)) {
            while (!server.getDivision(GROUP.getGroupId()).getInfo().isLeaderReady()) {
                Thread.sleep(20);
            }
            server.submitClientRequest(RaftClientRequest.newBuilder().setClientId(ClientId.randomId()).setServerId(SELF.getId())
                    .setGroupId(GROUP.getGroupId()).setMessage(Message.valueOf("x".repeat(kilobytes * 1000)))
                    .setType(RaftClientRequest.writeRequestType()).build());
            running = Files.readAllBytes(file);
        }
        if (isCrash) {
            Files.write(file, running);
        }
        String outcome = "starts";
        try {
            started(directory).close();
        } catch (Exception refused) {
            for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
                outcome = cause.getMessage();
            }
        }
        System.out.printf("largest entry %4d KB, %s: %s%n", kilobytes, isCrash ? "as after a crash" : "after a clean stop", outcome);
    }

    public static void main(String[] none) throws Exception {
        restart(900, true);
        restart(1300, true);
        restart(1300, false);
        Runtime.getRuntime().halt(0);
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
"$java" -cp 'lib/*' Mark.java 2>messages | tee seen || { cat messages; exit 1; }
expected="largest entry  900 KB, as after a crash: starts
largest entry 1300 KB, as after a crash: Resetting to invalid mark
largest entry 1300 KB, after a clean stop: starts"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
