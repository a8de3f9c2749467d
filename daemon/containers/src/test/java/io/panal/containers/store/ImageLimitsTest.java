package io.panal.containers.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containerd.types.Descriptor;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the limits of [ImageStore] on the size and the heap use of image configurations, with a real
/// containerd.
@RequiresRoot
class ImageLimitsTest {
    private static final String OVERSIZED_CONFIGURATION = "{\"comment\":\"%s\"}".formatted("x".repeat(1 << 20));

    @TempDir
    private Path directory;

    private static void add(ImageStore store, String name, String configuration) throws IOException {
        try (var making = store.beginImport()) {
            var _ = making.createImage(List.of(), configuration.getBytes(UTF_8), List.of(name));
        }
    }

    private static String configurationWithLargeLabel(String letter) {
        return "{\"config\":{\"Labels\":{\"a\":\"%s\"}}}".formatted(letter.repeat(30_000));
    }

    @Test
    void anImageBeyondALimitIsRejectedAndNotTagged() throws Exception {
        try (var process = ContainerdProcess.start(directory.resolve("data"), directory.resolve("run"));
                var containerd = process.connect()) {
            var store = new ImageStore(containerd, directory.resolve("data"), 100_000);
            add(store, "labels:1", configurationWithLargeLabel("a"));
            // The store keeps no comment in memory.
            add(store, "comment:1", "{\"comment\":\"%s\"}".formatted("x".repeat(500_000)));

            assertThatThrownBy(() -> add(store, "a:1", OVERSIZED_CONFIGURATION))
                    .hasMessageContaining("larger than 1 MiB");
            assertThatThrownBy(() -> add(store, "a:1", "{\"history\":[%s{}]}".formatted("{},".repeat(50_000))))
                    .hasMessageContaining("more than 100000 values");
            assertThatThrownBy(() -> add(store, "a:1", configurationWithLargeLabel("b")))
                    .hasMessageContaining("PANAL_DAEMON_HEAP");
            assertThat(store.has("a:1")).isFalse();

            store.remove("labels:1");
            add(store, "a:1", configurationWithLargeLabel("b"));
            assertThat(store.list()).hasSize(2);
        }
    }

    @Test
    void aStoredImageBeyondTheLimitIsDamaged() throws Exception {
        byte[] configuration = OVERSIZED_CONFIGURATION.getBytes(UTF_8);
        byte[] manifest = "{\"config\":{\"digest\":\"%s\"}}"
                .formatted(ImageDocuments.digest(configuration))
                .getBytes(UTF_8);
        try (var process = ContainerdProcess.start(directory.resolve("data"), directory.resolve("run"));
                var containerd = process.connect()) {
            var store = new ImageStore(containerd, directory.resolve("data"));
            try (var making = store.beginImport()) {
                making.write(ImageDocuments.digest(configuration), configuration);
                making.write(ImageDocuments.digest(manifest), manifest);
                store.assignName(
                        "a:1",
                        Descriptor.newBuilder()
                                .setMediaType("application/vnd.oci.image.manifest.v1+json")
                                .setDigest(ImageDocuments.digest(manifest))
                                .setSize(manifest.length)
                                .build());

                assertThat(store.list()).isEmpty();
                assertThatThrownBy(() -> store.find("a:1")).hasMessageContainingAll("larger than 1 MiB", "rmi -f");
            }
        }
    }
}
