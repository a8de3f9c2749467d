package io.panal.volumes.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.VolumeReports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests handing volumes over from Docker to Panal, in the cases that need no running Docker. `CarryIT` covers the
/// other cases.
class VolumeCarrierTest {
    private final Path docker;
    private final Path data;
    private final Volumes volumes;

    VolumeCarrierTest(@TempDir Path directory) throws IOException {
        docker = directory.toRealPath().resolve("docker");
        data = Files.createDirectories(docker.resolve("volumes/db/_data"));
        volumes = new Volumes(directory.resolve("panal/volumes"));
        Files.writeString(data.resolve("rows"), "row");
    }

    private VolumeCarrier carrier(Volumes ofPanal) {
        var environment = Map.of(
                DockerHost.ROOT_VARIABLE, docker.toString(), DockerHost.SOCKET_VARIABLE, docker + "/absent.sock");
        return new VolumeCarrier(ofPanal, new DockerHost(docker, environment), _ -> {});
    }

    private void assertCarried() throws Exception {
        VolumeCarrier carrier = carrier(volumes);
        assertThat(carrier.listUncarried()).containsExactly("db");
        assertThat(carrier.respond(Optional.of(new VolumeCarrier.Carry("db", "db", false)))
                        .error())
                .isEmpty();
        assertThat(volumes.root().resolve("db/_data/rows")).hasContent("row");
        assertThat(carrier.listUncarried()).isEmpty();
    }

    @Test
    void anEmptyVolumeOfPanalDoesNotHideDockersFiles() throws Exception {
        var _ = volumes.ensure(Volumes.RequestedVolume.of("db"), Map.of());

        assertCarried();
    }

    @Test
    void aHandOverThatEndsBeforeItsRenameLeavesNoEmptyVolume() throws Exception {
        volumes.exchangeWithDocker("db", Map.of(), data, _ -> {});

        assertThatThrownBy(() -> volumes.ensure(Volumes.RequestedVolume.of("db"), Map.of()))
                .hasMessageContaining("panal volume carry db");
        assertCarried();
    }

    @Test
    void panalsDataRootIsNotMistakenForDockers() {
        assertThat(carrier(new Volumes(docker.resolve("volumes"))).hasDocker()).isFalse();
    }

    @Test
    void theReportOfAnOlderNodeNamesNoVolumeOfDocker() {
        byte[] older = Codec.BINARY.write(Map.of("Reports", List.of(), "Unclaimed", Map.of()));

        assertThat(Codec.BINARY.readLimited(older, VolumeReports.class).inDocker())
                .isEmpty();
    }
}
