package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Tests that a built program works when copied to another directory, although the class caches contain the
/// original paths.
class CopiedProgramIT {
    /// A shell script that starts the copied daemon, and prints the reported commit and the directories of the
    /// daemon's open jars.
    private static final String DAEMON = """
            ip link set lo up
            [ "$3" = present ] || mount -t tmpfs none "$2"
            "$1/copy/panal" daemon --data-root "$1/data" --exec-root "$1/run" --config-file /dev/null >&2 &
            daemon=$!
            trap 'kill $daemon; wait; kill "$(cat "$1/run/containerd/containerd.pid")"; rm -r "$1/run"' EXIT
            export DOCKER_HOST="unix://$1/run/docker.sock"
            until docker info >/dev/null 2>&1; do kill -0 $daemon || exit 1; done
            docker version --format '{{.Server.GitCommit}}'
            readlink /proc/$daemon/fd/* | sed -n 's,/[^/]*[.]jar$,,p' | sort -u
            """;

    @Test
    void aCopyStartsItsOwnDaemonWithOrWithoutTheOriginal() throws IOException {
        String original = Distribution.launcher().getParent().toString();
        Path place = Scratch.createDirectory("copy-");
        try {
            // With the jars' times, because Java would otherwise not use the caches.
            Commands.run("cp", "-a", original, place + "/copy").requireSuccess();
            Files.writeString(place.resolve("copy/commit"), "c0ffee1\n");

            for (String state : new String[] {"removed", "present"}) {
                ProcessResult ran = Commands.run(
                        "unshare", "--net", "--mount", "sh", "-c", DAEMON, "sh", place.toString(), original, state);

                assertThat(ran.requireSuccess().lines()).as(state).containsExactly("c0ffee1", place + "/copy/lib");
            }
        } finally {
            Commands.run("rm", "-rf", place.toString()).requireSuccess();
        }
    }
}
