package io.panal.images.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/// Verifies that an image configuration with more than 500 layers, the most that the kernel can stack, is
/// rejected.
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
