package io.panal.node.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.ContainerSpec;
import io.panal.containers.specification.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which volumes the task of a deployer may mount.
class ContainerVolumesTest {
    private static ContainerSpec.Mount mount(String name) {
        String json = """
                {"Type":"volume","Source":"%s","VolumeOptions":{"Labels":{"com.docker.stack.namespace":"shop"}}}
                """;
        return Codec.JSON.read(json.formatted(name).getBytes(UTF_8), ContainerSpec.Mount.class);
    }

    @Test
    void aDeployersTaskCannotMountTheLeftoverCopyOfAMovedVolume(@TempDir Path directory) throws IOException {
        var volumes = new Volumes(directory.resolve("volumes"));
        var mounted = new ContainerVolumes(volumes, new EventFeed());
        mounted.requireStackVolume(mount("shop_vault"));
        String copy = "shop_vault.moved-20270101-120000";
        volumes.rename("shop_vault", copy);

        assertThatThrownBy(() -> mounted.requireStackVolume(mount(copy))).hasMessageContaining("is a copy");
    }
}
