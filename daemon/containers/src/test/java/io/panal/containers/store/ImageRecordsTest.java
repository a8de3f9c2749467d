package io.panal.containers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containerd.images.CreateImageRequest;
import io.panal.containerd.images.Image;
import io.panal.containerd.types.Descriptor;
import io.panal.kernel.testing.RequiresRoot;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that [ImageStore] loads containerd's image records even if the list exceeds gRPC's message size limit.
@RequiresRoot
class ImageRecordsTest {
    @TempDir
    private Path directory;

    /// Verifies that all image names are found although the records do not fit into a single gRPC message.
    /// Annotations make six records as large as 90,000 typical records. The images' blobs do not exist.
    @Test
    void namesThatDoNotFitIntoOneMessageAreAllFound() throws Exception {
        List<String> names = List.of("1", "a:1", "b:1", "a.b/c:1", "c:21", "d:2");
        var target = Descriptor.newBuilder()
                .setMediaType("application/vnd.oci.image.manifest.v1+json")
                .setDigest("sha256:" + "0".repeat(64))
                .setSize(1)
                .putAnnotations("large", "x".repeat(7 << 19));
        try (var process = ContainerdProcess.start(directory.resolve("data"), directory.resolve("run"));
                var containerd = process.connect()) {
            for (String name : names) {
                var image = Image.newBuilder().setName(name).setTarget(target);
                containerd
                        .images()
                        .create(CreateImageRequest.newBuilder().setImage(image).build());
            }

            var store = new ImageStore(containerd, directory.resolve("data"));

            assertThat(names).allMatch(store::has);
            assertThat(store.list()).as("an image without blobs is set aside").isEmpty();
        }
    }
}
