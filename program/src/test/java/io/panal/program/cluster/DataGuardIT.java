package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests on real machines, with the launcher in a shell, that a deployment neither leaves data behind nor splits it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataGuardIT {
    /// Defines `file MOUNTS DEPLOY DATA`, which prints a compose file.
    private static final String PRELUDE = """
            set -e
            file() {
                echo "version: '3.8'"
                echo "services: {db: {image: busybox, command: sleep 100000, stop_grace_period: 0s, volumes: [$1],"
                echo "  deploy: {update_config: {monitor: 1ms}, ${2:-}}}}"
                echo "volumes: {data: {${3:-}}, other: {}, third: {}}"
            }
            mkdir -p /root/work && cd /root/work
            """;

    private ApplicationSwarm swarm;

    @BeforeAll
    void createSwarm() throws IOException {
        swarm = ApplicationSwarm.create("library/busybox");
    }

    @AfterAll
    void tearDown() {
        swarm.close();
    }

    /// Runs a script on the manager, asserts its status, and returns its output.
    private String shell(int status, String script) {
        ProcessResult ran = swarm.place().runInside("one", PRELUDE + script);
        System.out.printf("$ %s%n%s", script, ran.output());
        assertThat(ran.status()).as(ran.output()).isEqualTo(status);
        return ran.output();
    }

    @Test
    void aDeployerRenamesAVolumeOnlyWhileItIsEmptyOrIfThatIsMeant() {
        shell(0, "panal user add ana --deploy shop | docker context import ana -");
        String deploy = "file '%s' | panal --context ana stack deploy -q -f - shop";
        shell(0, deploy.formatted("third:/data"));
        shell(0, deploy.formatted("data:/data"));

        String write = "panal exec shop_db.1 sh -c 'echo row >/data/rows'; ";
        assertThat(shell(1, write + deploy.formatted("other:/data")))
                .contains("volume shop_data is on", "--leave-data shop_data");
        assertThat(shell(1, deploy.formatted("data:/data, other:/data/rows") + " --dry-run"))
                .contains("rows in volume shop_data");
        shell(0, deploy.formatted("data:/data, other:/data/new") + " --dry-run");
        assertThat(shell(0, """
                file other:/data | sed 's/other: {}/other: {name: shop_data}/' | panal --context ana stack deploy -f - shop
                panal exec shop_db.1 cat /data/rows
                """)).contains("row\n");

        shell(0, deploy.formatted("other:/data") + " --leave-data shop_data");
        assertThat(shell(0, "panal exec shop_db.1 ls /data")).isEmpty();
    }

    @Test
    void aLinkToEachReleaseKeepsItsStackAndItsHostDirectory() {
        shell(0, """
                mkdir -p releases/101 releases/102 releases/103/files shared
                for release in 101 102 103; do file 'data:/rows, ./files:/files' >releases/$release/compose.yaml; done
                ln -s ../../shared releases/101/files; ln -s ../../shared releases/102/files
                cd releases/101
                panal stack deploy -q 101
                panal exec 101_db.1 sh -c 'echo row >/rows/rows; echo upload >/files/upload'
                cd ../..; ln -s releases/102 linked
                """);

        assertThat(shell(0, "cd linked; panal stack config")).contains("name: linked\n");
        assertThat(shell(1, "cd linked; panal stack deploy")).contains("`name: \"101\"`");
        assertThat(shell(1, "cd linked; panal stack ps")).contains("stack 101 looks like this project");
        assertThat(shell(0, "cd linked; panal stack deploy -q 101; panal exec 101_db.1 cat /rows/rows /files/upload"))
                .contains("row\nupload\n");

        assertThat(shell(1, "ln -sfn releases/103 linked; cd linked; panal stack deploy 101"))
                .contains("the host's /root/work/shared is on one");
    }

    @Test
    void replicasSeeTheSameUploadsOrAreAProblem() {
        String many = "'labels: {io.panal.volume.writers: many}'";
        assertThat(shell(1, "file data:/up 'replicas: 2' | panal stack deploy -f - new"))
                .contains("io.panal.volume.writers=many");
        assertThat(shell(0, """
                file data:/up 'replicas: 2' %s | panal stack deploy -q -f - new
                panal exec new_db.1 touch /up/picture; panal exec new_db.2 ls /up
                """.formatted(many))).contains("picture\n");

        shell(0, "file data:/up 'replicas: 2' | docker stack deploy -c - old");
        Eventually.untilAsserted(
                () -> assertThat(swarm.nodesOf("old_db")).hasSize(2).doesNotHaveDuplicates());
        shell(0, "panal exec old_db.1 touch /up/first; panal exec old_db.2 touch /up/second");
        assertThat(shell(0, "panal doctor || true").replaceAll("\\s+", " "))
                .contains("the tasks of service old_db write to volume old_data");

        String join = "file data:/up 'replicas: 2' %s | panal stack deploy -q -f - old".formatted(many);
        assertThat(shell(1, join)).contains("panal service scale --leave-data old_data old_db=1");
        assertThat(shell(0, """
                docker cp old_db.2:/up . && docker cp up/. old_db.1:/up
                panal service scale --leave-data old_data old_db=1
                %s
                panal exec old_db.2 ls /up
                """.formatted(join))).contains("first\nsecond\n");
    }
}
