package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests `panal registry`: an image pushed to the built-in registry on a manager runs on all nodes.
@OnSharedCluster
class RegistryIT {
    private static final String NAME = "from-registry";
    private static final String IMAGE = "127.0.0.1:5000/tool:1";

    private final Cluster cluster;
    private final MachineFixture place;

    RegistryIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(NAME);
        place.panal("manager-1", "registry", "rm").requireSuccess();
    }

    @Test
    void anImageThatIsPushedOnAManagerRunsOnAllMachines() {
        assertThat(place.panal("manager-1", "registry").requireSuccess())
                .contains("127.0.0.1:5000 on every node. Node manager-1 stores the images.");
        for (String machine : List.of("manager-2", "worker-2")) {
            place.docker(machine, "pull", cluster.image("busybox")).requireSuccess();
            place.docker(machine, "tag", cluster.image("busybox"), IMAGE).requireSuccess();
        }
        assertThat(place.docker("manager-2", "push", IMAGE).requireSuccess()).contains("digest: sha256:");
        assertThat(place.docker("worker-2", "push", IMAGE).err()).contains("push the image on a manager");
        for (String machine : List.of("manager-1", "manager-2", "worker-2")) {
            assertThat(place.runInside(machine, "curl -s -X DELETE http://127.0.0.1:5000/v2/tool/manifests/1")
                            .requireSuccess())
                    .contains("DENIED");
        }

        ProcessResult created = place.docker(
                "manager-2", "service", "create", "-d", "--name", NAME, "--mode", "global", IMAGE, "sleep", "1000");

        created.requireSuccess();
        assertThat(created.err()).isEmpty();
        cluster.awaitRunning(NAME, 5);
        assertThat(place.docker("worker-1", "pull", IMAGE).requireSuccess()).contains("Digest: sha256:");

        ProcessResult taken = cluster.docker("service", "create", "-d", "--name", "other", "-p", "5000:5000", IMAGE);
        assertThat(taken.err()).contains("port '5000' is already in use by the swarm's own registry");
    }
}
