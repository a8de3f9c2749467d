package io.panal.volumes.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Label;
import io.panal.api.model.Volume;
import io.panal.containers.specification.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a node classifies the content of a local volume that is about to be pinned.
class VolumeCopiesTest {
    @Test
    void aPreviouslyUnpinnedVolumeCanBePinned(@TempDir Path directory) throws IOException {
        var volumes = new Volumes(directory.resolve("volumes"));
        Volumes.Volume cache =
                volumes.ensure(Volumes.RequestedVolume.of("rows"), Map.of(Label.VOLUME_PIN.key(), "false"));
        Files.writeString(cache.data().resolve("row"), "honey");

        assertThat(VolumeCopies.content(volumes, "rows")).isEqualTo(Volume.Content.FILLED);
    }
}
