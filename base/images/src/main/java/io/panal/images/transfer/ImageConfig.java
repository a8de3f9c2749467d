package io.panal.images.transfer;

import io.panal.images.client.Repository;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Reads the platform from the configuration of an image in a registry.
final class ImageConfig {
    private ImageConfig() {}

    /// Downloads an image's configuration, and returns the platform; empty for an artifact that is not an image.
    static Optional<Platform> platform(Repository repository, Descriptor config) throws IOException {
        try (InputStream body = repository.blob(config, 0)) {
            JsonNode json = ConfigurationDocument.read(body.readNBytes(ConfigurationDocument.LARGEST_BYTES + 1));
            String architecture = json.path("architecture").asString("");
            return architecture.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Platform(
                            json.path("os").asString("linux"),
                            architecture,
                            json.path("variant").asString("")));
        } catch (JacksonException notAnImage) {
            return Optional.empty();
        }
    }
}
