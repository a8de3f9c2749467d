package io.panal.program.lab;

import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Manifest;
import io.panal.images.outside.Outside;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// The lab's nginx image. The lab's mirror downloads it, or builds it from Debian's packages if no public registry
/// answers.
record NginxImage(LabSite site) {
    private static final String NAME = "nginx";
    private static final String DESCRIPTION = "org.opencontainers.image.description";
    /// While the mirror downloads an image, each of its answers takes up to 20 s.
    private static final int ASKED = 30;

    /// Waits until the mirror has the image.
    ///
    /// @return the image's name for `service create`
    String fetch(Consumer<String> progress) throws IOException {
        try (RegistryClient client =
                new RegistryClient("panal-lab", List.of(), List.of(site.mirror()), Outside.direct())) {
            Repository mirror =
                    client.mirrors(Reference.parse(NAME).taggedByDefault()).getFirst();
            Manifest image = manifest(mirror, progress);
            String description = image.descriptor().annotations().getOrDefault(DESCRIPTION, "");
            progress.accept(
                    description.isEmpty()
                            ? "nginx is from the public registry"
                            : "no public registry answers, so nginx is " + description.replaceFirst("^Made", "made"));
            return NAME;
        } catch (InvalidReferenceException invalid) {
            throw new IllegalStateException(invalid);
        }
    }

    private static Manifest manifest(Repository mirror, Consumer<String> progress) throws IOException {
        for (int asked = 1; ; asked++) {
            try {
                return mirror.manifest("latest");
            } catch (RegistryException busy) {
                if (!busy.isTooMany() || asked == ASKED) {
                    throw busy;
                }
                progress.accept("the lab's registry is still downloading it ...");
            }
        }
    }
}
