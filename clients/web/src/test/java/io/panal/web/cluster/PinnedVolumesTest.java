package io.panal.web.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.JsonObject;
import io.panal.client.view.VolumeView;
import io.panal.web.http.JsonRecords;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests that the dashboard hides possible credentials in volume details from read-only users.
class PinnedVolumesTest {
    @Test
    void aReaderLearnsThatABackupFailedButNothingThatMayHoldCredentials() {
        JsonObject volume = JsonObject.empty()
                .put("Name", "db")
                .put("State", "ready")
                .put("Notice", "hidden notice")
                .put("Labels", Map.of("io.panal.backup.to", "hidden-secret", "io.panal.backup.dump", "dump -phidden"))
                .put("LastBackup", Map.of("At", "2", "Error", "hidden error"))
                .put("LastGoodBackup", Map.of("At", "1", "Warning", "hidden warning"))
                .put("LastTransfer", Map.of("At", "1", "Error", "hidden restore"));

        assertThat(JsonRecords.JSON.writeValueAsString(PinnedVolumes.summarize(new VolumeView(volume), true)))
                .contains("failed", "not ready")
                .doesNotContain("hidden");
        assertThat(JsonRecords.JSON.writeValueAsString(PinnedVolumes.summarize(new VolumeView(volume), false)))
                .contains("hidden error", "hidden-secret", "hidden warning");
    }
}
