package io.panal.program.lab;

import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Manifest;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Provides the lab's nginx image. The lab's mirror downloads the image, or builds the image from Debian's
/// packages if no public registry responds.
record NginxImage(LabSettings site) {
    private static final String NAME = "nginx";
    /// The manifest annotation that reveals an image built locally from Debian's packages.
    private static final String DESCRIPTION_ANNOTATION = "org.opencontainers.image.description";
    /// The longest wait for the lab's mirror to download or build nginx.
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /// The time between "still waiting" messages while the image is prepared.
    private static final Duration REMINDER_INTERVAL = Duration.ofSeconds(20);

    /// Waits until the lab's mirror has the nginx image.
    ///
    /// @return the image's name for `service create`
    String fetch(Consumer<String> progress) throws IOException {
        try (RegistryClient client =
                new RegistryClient("panal-lab", List.of(), List.of(site.mirror()), OutboundSettings.direct())) {
            Repository mirror = client.mirror(site.registry(), Reference.parse(NAME));
            Manifest image = awaitManifest(mirror, progress);
            String description = image.descriptor().annotations().getOrDefault(DESCRIPTION_ANNOTATION, "");
            progress.accept(
                    description.isEmpty()
                            ? "nginx is from the public registry"
                            : "no public registry responds, so nginx is " + description.replaceFirst("^Made", "made"));
            return NAME;
        } catch (InvalidReferenceException invalid) {
            throw new IllegalStateException(invalid);
        }
    }

    /// Requests the nginx manifest, and retries while the mirror still prepares the image.
    private static Manifest awaitManifest(Repository mirror, Consumer<String> progress) throws IOException {
        Stopwatch waited = Stopwatch.start();
        for (int reminders = 0; ; ) {
            try {
                return mirror.manifest("latest");
            } catch (RegistryException busy) {
                if (!busy.isRateLimited() || waited.hasReached(TIMEOUT)) {
                    throw busy;
                }
                // The mirror holds each request for some seconds.
                if (waited.hasReached(REMINDER_INTERVAL.multipliedBy(reminders))) {
                    progress.accept(
                            reminders++ == 0
                                    ? "it gets nginx from there or, if that does not respond, makes it from Debian's packages ..."
                                    : "still waiting for it (%d s) ..."
                                            .formatted(waited.elapsed().toSeconds()));
                }
            }
        }
    }
}
