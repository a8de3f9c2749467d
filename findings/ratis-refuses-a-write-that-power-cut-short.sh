#!/usr/bin/env bash
# Apache Ratis 3.3.0: a server does not start after a power failure in the middle of a write, unless the file happens to end there.
#
# One would guess that a log drops its last entry if only a part of it reached the disk: nobody has acknowledged it. Ratis does so if the
# file ends inside the entry. But while it runs, it fills its newest file with zeros ahead of the entries, so that the file does not end there.
# It then reads the zeros as the rest of the entry, finds a wrong checksum, and refuses the whole log.
#
# Seen, for a log whose last write stopped after two pages:
#   the file while the server runs ends with zeros: true
#   the file ends there: starts
#   zeros follow:        ChecksumException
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

cat >Cut.java <<'JAVA'
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

class Cut {
    static final RaftPeer SELF = RaftPeer.newBuilder().setId("one").setAddress("127.0.0.1:0").build();
    static final RaftGroup GROUP = RaftGroup.valueOf(RaftGroupId.randomId(), SELF);

    static RaftServer started(String directory) throws Exception {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(directory)));
        RaftServer server = RaftServer.newBuilder().setServerId(SELF.getId()).setGroup(GROUP).setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER).setStateMachine(new BaseStateMachine()).build();
        server.start();
        return server;
    }

    static String afterCut(String directory, boolean keepsZeros) throws Exception {
        Path file = Path.of(directory, GROUP.getGroupId().getUuid().toString(), "current", "log_inprogress_0");
        byte[] running;
        try (RaftServer server = started(directory)) {
            while (!server.getDivision(GROUP.getGroupId()).getInfo().isLeaderReady()) {
                Thread.sleep(20);
            }
            server.submitClientRequest(RaftClientRequest.newBuilder().setClientId(ClientId.randomId()).setServerId(SELF.getId())
                    .setGroupId(GROUP.getGroupId()).setMessage(Message.valueOf("x".repeat(20_000)))
                    .setType(RaftClientRequest.writeRequestType()).build());
            running = Files.readAllBytes(file);
        }
        if (!keepsZeros) {
            System.out.println("the file while the server runs ends with zeros: " + (running.length > 1 << 20 && running[1 << 20] == 0));
        }
        Files.write(file, Arrays.copyOf(Arrays.copyOf(running, 8192), keepsZeros ? running.length : 8192));
        try (RaftServer again = started(directory)) {
            return "starts";
        } catch (Exception refused) {
            Throwable cause = refused;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return cause.getClass().getSimpleName();
        }
    }

    public static void main(String[] none) throws Exception {
        System.out.println("the file ends there: " + afterCut("first", false));
        System.out.println("zeros follow:        " + afterCut("second", true));
        Runtime.getRuntime().halt(0);
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
"$java" -cp 'lib/*' Cut.java 2>messages | tee seen || { cat messages; exit 1; }
expected="the file while the server runs ends with zeros: true
the file ends there: starts
zeros follow:        ChecksumException"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
