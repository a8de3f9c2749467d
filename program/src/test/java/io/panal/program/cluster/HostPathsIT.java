package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests tasks that depend on host paths: missing or unresponsive network shares, and local disks.
class HostPathsIT extends OnApplicationSwarm {
    /// Also removes the stack's volumes, which the next test's file would leave behind.
    @AfterEach
    @Override
    void removeServices() {
        super.removeServices();
        Eventually.untilAsserted(() -> swarm.panal("volume ls -q")
                .lines()
                .filter(volume -> volume.startsWith("s_"))
                .forEach(volume -> swarm.panal("volume rm " + volume)));
    }

    @Test
    void aMissingBindSourceIsCreatedOnlyOnRequestOrOnANamedNode() throws IOException {
        deploy("""
                services:
                  db: {<<: *idle, volumes: ["/mnt/cephfs/db:/data"]}
                  named: {<<: *idle, volumes: ["/srv/named:/data"], deploy: {placement: {constraints: [node.hostname==two]}}}
                  asked: {<<: *idle, volumes: [{type: bind, source: /srv/asked, target: /data, bind: {create_host_path: true}}]}
                """);

        awaitRunning("s_named");
        awaitRunning("s_asked");
        awaitTask("s_db", "bind source path does not exist: /mnt/cephfs/db");
        ApplicationSwarm.MACHINES.forEach(machine -> runOn(machine, "test ! -e /mnt/cephfs"));
    }

    @Test
    void aShareThatIsNoLongerMountedDoesNotBecomeAnEmptyDirectory() throws IOException {
        String mount = "mkdir -p /mnt/share/db && mount -t tmpfs share /mnt/share";
        runOn("two", mount);
        deploy(
                "services: {db: {<<: *idle, volumes: ['/mnt/share/db:/data'], deploy: {placement: {constraints: [node.hostname==two]}}}}");
        awaitRunning("s_db");

        runOn("two", "umount /mnt/share");
        swarm.panal("service update -d --force s_db");

        awaitTask("s_db", "/mnt/share is not mounted");
        runOn("two", "docker volume create -o type=none -o o=bind -o device=/mnt/share/db made");
        swarm.panal(
                "service create -d --name other --constraint node.hostname==two --mount src=made,dst=/data busybox sleep 9999");
        awaitTask("other", "/mnt/share is not mounted");
        runOn("two", mount);
        awaitRunning("s_db");
    }

    @Test
    void aTaskWaitsForTheDiskThatItsVolumeBindsAndChangedOptionsGetAWarning() throws IOException {
        ApplicationSwarm.MACHINES.forEach(machine -> runOn(machine, "mkdir /srv/rows"));
        String file = """
                services: {db: {<<: *idle, volumes: ["rows:/data"]}}
                volumes: {rows: {driver_opts: {type: none, o: bind, device: /srv/rows}}}
                """;
        deploy(file);
        String home = awaitRunning("s_db");
        runOn("one", "docker exec s_db.1 touch /data/row");

        swarm.panal("node update --availability drain " + home);
        try {
            awaitTask("s_db", "its data in volume s_rows is on the disk of " + home);
            swarm.panal("stack rm s");
            swarm.panal("service create -d --name s_db --mount src=s_rows,dst=/data busybox sleep 9999");
            awaitTask("s_db", "its data in volume s_rows is on the disk of " + home);
            swarm.panal("service rm s_db");
            deploy(file);
            awaitTask("s_db", "its data in volume s_rows is on the disk of " + home);
        } finally {
            swarm.panal("node update --availability active " + home);
        }

        assertThat(awaitRunning("s_db")).isEqualTo(home);
        assertThat(runOn("one", "docker exec s_db.1 ls /data")).isEqualTo("row");
        assertThat(deploy(file.replace("/srv/rows", "/srv/other"), "--leave-data=s_rows")
                        .output())
                .contains("keeps the previous driver_opts of volume s_rows");
    }

    @Test
    void aNodeThatLacksAPremadeShareRejectsTheTask() throws IOException {
        runOn(
                "three",
                mountShare("made") + " && docker volume create -o type=none -o o=bind -o device=/mnt/made premade");
        runOn("two", "docker volume create premade");
        deploy("""
                services: {db: {<<: *idle, volumes: ["premade:/data"]}}
                volumes: {premade: {external: true}}
                """);
        assertThat(awaitRunning("s_db")).isEqualTo("three");

        swarm.panal("service update -d --constraint-add node.hostname==one s_db");
        awaitTask("s_db", "volume premade was made with driver options, but this node lacks it");
        swarm.panal("service update -d --constraint-rm node.hostname==one --constraint-add node.hostname==two s_db");
        awaitTask("s_db", "this node has a local volume of that name");
        swarm.panal("service create -d --name other --constraint node.hostname==two"
                + " --mount src=premade,dst=/data,volume-opt=type=nfs,volume-opt=device=:/made busybox sleep 9999");
        awaitTask("other", "this node has a local volume of that name");

        assertThat(runOn("one", "docker volume ls -q")).doesNotContain("premade");
    }

    @Test
    void withOneManagerTheWriterOfAShareBehindALinkWaitsForItsLostNode() throws IOException {
        for (String machine : List.of("two", "three")) {
            runOn(machine, mountShare("nas") + " && ln -s /mnt/nas /srv/link");
        }
        deploy(
                "services: {db: {<<: *idle, volumes: ['/srv/link:/data'], deploy: {placement: {constraints: [node.role==worker]}}}}");
        String home = awaitRunning("s_db");
        awaitOutput("node what-if " + home, "may still write to its share");

        runOn(home, """
                nft 'add table inet cut; add chain inet cut out { type filter hook output priority -10; };
                    add rule inet cut out tcp dport 2377 drop'
                """);
        try {
            awaitTask("s_db", "if %1$s is switched off, run `docker node rm %1$s`".formatted(home));
            awaitOutput("doctor", "its previous task may still write to its share");
            assertThat(runOn(home, "docker ps -qf name=s_db")).isNotEmpty();
        } finally {
            runOn(home, "nft delete table inet cut");
        }
        awaitRunning("s_db");
    }

    /// Returns the command that mounts a FUSE file system at `/mnt/NAME`, which a node takes for a share.
    private static String mountShare(String name) {
        return "mkdir /srv/%1$s /mnt/%1$s; [ -e /dev/fuse ] || mknod /dev/fuse c 10 229; bindfs /srv/%1$s /mnt/%1$s"
                .formatted(name);
    }

    @Test
    void aStoppedFuseServerBlocksOnlyItsOwnTasksAndIsReported() throws IOException {
        runOn(
                "one",
                "mkdir /srv/real /mnt/fuse; [ -e /dev/fuse ] || mknod /dev/fuse c 10 229; bindfs /srv/real /mnt/fuse");
        deploy("""
                x-here: &here {placement: {constraints: [node.hostname==one]}}
                services:
                  bind: {<<: *idle, volumes: ["/mnt/fuse:/data"], deploy: *here}
                  volume: {<<: *idle, volumes: ["fuse:/data"], deploy: *here}
                volumes: {fuse: {driver_opts: {type: none, o: bind, device: /mnt/fuse}}}
                """);
        awaitRunning("s_bind");
        awaitRunning("s_volume");

        runOn("one", "pkill -STOP -x bindfs");
        try {
            Eventually.untilAsserted(() -> assertThat(swarm.place()
                            .runInside("one", "timeout 60 panal doctor")
                            .output())
                    .contains("the file system of /mnt/fuse does not respond"));
            swarm.restartEachDaemon();
            assertThat(runOn("one", "cat /var/log/panal.log")).doesNotContain("step=Adopt");
            runOn(
                    "one",
                    "for n in 1 2 3; do timeout 30 docker system df && timeout 30 docker volume ls || exit 1; done");
            assertThat(swarm.place()
                            .runInside("one", "timeout 60 docker run --rm -v s_fuse:/data busybox true")
                            .output())
                    .contains("does not respond");
            for (String service : List.of("s_bind", "s_volume")) {
                swarm.panal("service update -d --force --replicas 10 " + service);
                awaitTask(service, "the file system of /mnt/fuse does not respond");
            }
            swarm.panal("service create -d --name other --constraint node.hostname==one busybox sleep 9999");
            awaitRunning("other");
            assertThat(swarm.panal("node ls")).doesNotContain("Down");
            swarm.panal("service scale -d s_bind=1 s_volume=1");
        } finally {
            runOn("one", "pkill -CONT -x bindfs");
        }
        awaitRunning("s_bind");
        awaitRunning("s_volume");
    }

    @Test
    void anImagesVolumeBelowAMountExistsWithItsFiles() throws IOException {
        runOn("one", """
                printf 'FROM busybox\\nRUN mkdir -p /store/seed && touch /store/seed/file && chown 7 /store/seed\\nVOLUME /store/rows /store/seed' |
                    DOCKER_BUILDKIT=0 docker build -q -t store - && docker run --rm -v s_store:/store busybox touch /store/older
                """);
        deploy("""
                services: {db: {<<: *idle, image: store, volumes: ["store:/store"], deploy: {placement: {constraints: [node.hostname==one]}}}}
                volumes: {store: {}}
                """);
        awaitRunning("s_db");

        runOn("one", "docker exec s_db.1 touch /store/rows/row");

        assertThat(runOn("one", "docker run --rm -v s_store:/store busybox find /store -type f -o -user 7")
                        .lines())
                .containsExactlyInAnyOrder("/store/older", "/store/rows/row", "/store/seed", "/store/seed/file");
    }

    @Test
    void aStandbyGoesOnlyToAHostThatHasAllThatItsTaskNeeds() throws IOException {
        ApplicationSwarm.MACHINES.forEach(machine -> runOn(machine, "mknod /dev/token c 1 3"));
        runOn("three", "mkdir /srv/certs");
        swarm.panal("swarm update --allow devices");
        deploy("""
                services:
                  db:
                    <<: *idle
                    volumes: ["db:/data", "/srv/certs:/certs:ro"]
                    devices: ["/dev/token:/dev/token"]
                    ports: [{target: 5432, published: 5432, mode: host}]
                volumes: {db: {labels: {io.panal.volume.standby: 60s}}}
                """);
        assertThat(awaitRunning("s_db")).isEqualTo("three");
        awaitOutput("doctor", "lacks the bind source /srv/certs");
        awaitOutput("node what-if three", "lacks the bind source /srv/certs");

        runOn("two", "mkdir /srv/certs");
        awaitOutput("node what-if three", "its standby on two");

        swarm.panal("service create -d --name other --constraint node.hostname==two busybox sleep 9999");
        awaitRunning("other");
        runOn(
                "two",
                "docker run -d --name squatter -p 5432:80 $(docker inspect -f '{{.Image}}' $(docker ps -lq)) sleep 9999");
        awaitOutput("node what-if three", "two, which lacks a free port 5432/tcp");
        runOn("two", "docker rm -f squatter; rm /dev/token");
        awaitOutput("node what-if three", "two, which lacks the device /dev/token");
        runOn("two", "rmdir /srv/certs");
        awaitOutput("doctor", "two, which lacks the bind source /srv/certs");
        assertThat(swarm.place().panal("one", "volume", "move", "s_db", "two").output())
                .contains("lacks the bind source /srv/certs");
    }

    @Test
    void aPreviousVolumeIsRemovedBesideEndedTasksAndNoRollbackReturnsToIt() throws IOException {
        String file = "services: {db: {<<: *idle, volumes: ['%1$s:/data']}}\nvolumes: {%1$s: {}}";
        deploy(file.formatted("old"));
        String home = awaitRunning("s_db");
        runOn("one", "docker exec s_db.1 touch /data/row");
        deploy(file.formatted("new"), "--leave-data=s_old");
        awaitOutput("service inspect s_db", "update completed");
        String task = swarm.panal("service ps -q -f desired-state=running s_db");
        assertThat(runOn(home, "docker ps -aq -f volume=s_old -f status=exited"))
                .isNotEmpty();

        swarm.panal("volume rm s_old");

        runOn(home, "test ! -e /var/lib/panal/volumes/s_old && docker inspect $(docker ps -aq) && docker system df");
        assertThat(swarm.place().panal("one", "stack", "rollback", "s", "1").output())
                .contains("nothing was changed", "volume s_old was removed");
        assertThat(swarm.place().docker("one", "service", "rollback", "s_db").output())
                .contains("volume s_old was removed");
        assertThat(swarm.panal("service ps -q -f desired-state=running s_db")).isEqualTo(task);
        swarm.panal("service rm s_db");
        Eventually.untilAsserted(
                () -> assertThat(runOn(home, "docker ps -aq -f name=s_db")).isEmpty());
    }

    private void awaitOutput(String command, String expected) {
        Eventually.untilAsserted(
                () -> assertThat(swarm.place().panal("one", command.split(" ")).output())
                        .contains(expected));
    }
}
