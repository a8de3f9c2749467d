package io.panal.images.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class ConfigurationDocumentTest {
    private static byte[] withLayers(int count) {
        return "{\"RootFS\": {\"diff_ids\": [%s]}}"
                .formatted(String.join(",", Collections.nCopies(count, "\"a\"")))
                .getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void anImageHasNoMoreLayersThanTheKernelStacks() {
        assertThat(ConfigurationDocument.read(withLayers(500))
                        .at("/rootfs/diff_ids")
                        .size())
                .isEqualTo(500);
        assertThatThrownBy(() -> ConfigurationDocument.read(withLayers(501))).hasMessageContaining("500 layers");
    }
}
