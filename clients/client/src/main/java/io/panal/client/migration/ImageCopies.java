package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.api.text.ImageNames;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ImageView;
import io.panal.client.view.ProgressView;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Pulls or copies the images of Docker's services to this Panal manager, which then serves the images to the
/// other nodes.
record ImageCopies(MigrationSwarms swarms) {
    /// The complete HTTP header line for uploading a tar archive.
    static final String TAR_CONTENT_TYPE = "Content-Type: application/x-tar\r\n";

    /// The place from which Panal can get an image: already in Panal, the registry, this server's Docker, or
    /// nowhere.
    enum Source {
        /// The image is already in Panal's store.
        PANAL,
        /// Panal can pull the image from the registry.
        REGISTRY,
        /// The image must be copied from this server's Docker.
        DOCKER,
        /// The image is available nowhere, which blocks the migration.
        NONE
    }

    /// Inspects an image in a daemon's local store; empty if the image is missing.
    static Optional<ImageView> find(EngineClient engine, String image) throws IOException {
        try {
            return Optional.of(new ImageView(
                    engine.get(RequestPath.of(Operation.IMAGE_INSPECT, image).with("manifests", true))));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// Returns the name for an image copied from Docker to Panal. A digest is replaced by a `moved-` tag, because
    /// Docker's classic store does not keep the original manifest.
    private static String alias(String image) {
        return ImageNames.hasDigest(image)
                ? ImageNames.repository(image) + ":moved-" + image.replaceFirst(".*:(.{12}).*", "$1")
                : image;
    }

    /// Returns the image reference to use in Panal after a migration from Docker. This is the original reference,
    /// unless the image was copied under another name. The result is then that name with the digest.
    String nameInPanal(String image) throws IOException {
        if (find(swarms.panal(), image).isPresent()) {
            return image;
        }
        return find(swarms.panal(), alias(image))
                .map(copy -> alias(image) + "@" + copy.digest())
                .orElse(image);
    }

    /// Inspects an image in this server's Docker, under the original name or the `moved-` alias.
    private Optional<ImageView> findInDocker(String image) throws IOException {
        Optional<ImageView> found = find(swarms.docker(), image);
        return found.isPresent() ? found : find(swarms.docker(), alias(image));
    }

    /// Blocks the migration if a tag names different images in Docker and Panal, as after a rebuild since the
    /// import. A tag in a registry is accepted, because the registry is authoritative for both swarms.
    void requireSame(String image, Findings findings) throws IOException {
        if (ImageNames.hasDigest(image)) {
            return;
        }
        Optional<List<List<String>>> copy = find(swarms.panal(), image).map(ImageCopies::comparableFields);
        Optional<List<List<String>>> original = find(swarms.docker(), image).map(ImageCopies::comparableFields);
        if (copy.isEmpty() || original.isEmpty() || copy.equals(original)) {
            return;
        }
        try {
            // Query through Docker, because Panal would respond with the local copy.
            swarms.docker().get(RequestPath.of(Operation.REGISTRY_INSPECT, image), swarms.registryAuthHeader(image));
        } catch (RefusedException _) {
            findings.addObstacle(
                    subject(image),
                    "Panal has another image of this name: run `docker -H unix:///run/panal/docker.sock rmi %s` on each server that has it, and import again"
                            .formatted(image));
        }
    }

    /// Returns the layers and config fields by which images are compared, because Docker's two image stores give
    /// the same image different IDs.
    private static List<List<String>> comparableFields(ImageView image) {
        return Stream.of("RootFS.Layers", "Config.Env", "Config.Entrypoint", "Config.Cmd")
                .map(image::texts)
                .toList();
    }

    /// Decides where Panal gets an image: the local store, the registry or Docker. Adds a blocking error to
    /// `findings` if none has the image.
    Source chooseSource(String image, Findings findings) throws IOException {
        requireSame(image, findings);
        if (find(swarms.panal(), image).isPresent()
                || find(swarms.panal(), alias(image)).isPresent()) {
            return Source.PANAL;
        }
        try {
            swarms.panal().get(RequestPath.of(Operation.REGISTRY_INSPECT, image), swarms.registryAuthHeader(image));
            return Source.REGISTRY;
        } catch (RefusedException refused) {
            String reason = "its registry does not give it (%s); if it needs a login, run `docker login %s` here"
                    .formatted(refused.reason(), ImageNames.domain(image));
            if (findInDocker(image).isPresent()) {
                findings.note(subject(image), "it comes from this server's Docker, because " + reason);
                return Source.DOCKER;
            }
            String tag = ImageNames.hasDigest(image) ? "docker tag %s %s && ".formatted(image, alias(image)) : "";
            findings.addObstacle(
                    subject(image),
                    "%s. Or run on a server that has it: %sdocker save %s | ssh THIS-SERVER docker load"
                            .formatted(reason, tag, alias(image)));
            return Source.NONE;
        }
    }

    /// Returns the prefix for messages about an image, with a shortened digest.
    static String subject(String image) {
        return "image " + image.replaceFirst("(@sha256:.{12}).*", "$1");
    }

    /// Pulls an image from the registry into Panal's store, and waits for completion.
    void pull(String image) throws IOException {
        RequestPath path = RequestPath.of(Operation.IMAGE_CREATE)
                .with("fromImage", ImageNames.hasDigest(image) ? image : ImageNames.withDefaultTag(image));
        await(swarms.panal().stream(path, swarms.registryAuthHeader(image), InputStream.nullInputStream(), 0));
    }

    /// Streams an image from this server's Docker into Panal's store.
    void copy(String image) throws IOException {
        String id = findInDocker(image)
                .orElseThrow(() -> new IOException("Docker no longer has it"))
                .id();
        copyAs(id, image);
    }

    /// Chooses the name under which a Docker image is copied to Panal.
    ///
    /// A tag is kept on two conditions: the tag still names this image in Docker, and names no other image in
    /// Panal. Otherwise returns an alias derived from the image ID.
    String chooseName(String reference, ImageView image) throws IOException {
        boolean isTag = !ImageNames.hasDigest(reference) && !reference.matches("(sha256:)?[0-9a-f]{12,}");
        boolean isCurrent = find(swarms.docker(), reference)
                .filter(tagged -> tagged.id().equals(image.id()))
                .isPresent();
        boolean isTaken = find(swarms.panal(), reference)
                .filter(copy -> !comparableFields(copy).equals(comparableFields(image)))
                .isPresent();
        return (isTag && isCurrent && !isTaken)
                ? reference
                : alias(ImageNames.repository(reference) + "@" + image.id());
    }

    /// Streams the image with this id from Docker to Panal, and tags the copy as `image`, or with an alias if that
    /// reference has a digest.
    void copyAs(String id, String image) throws IOException {
        String loaded;
        try (InputStream archive = swarms.docker().stream(RequestPath.of(Operation.IMAGE_GET, id))) {
            loaded = await(swarms.panal().stream(RequestPath.of(Operation.IMAGE_LOAD), TAR_CONTENT_TYPE, archive, -1));
        }
        if (!image.equals(id)) {
            String name = ImageNames.withDefaultTag(alias(image));
            RequestPath tag = RequestPath.of(Operation.IMAGE_TAG, loaded.substring(loaded.lastIndexOf(' ') + 1))
                    .with("repo", ImageNames.repository(name))
                    .with("tag", name.substring(name.lastIndexOf(':') + 1));
            swarms.panal().post(tag, null);
        }
    }

    /// Reads a daemon's JSON progress stream to the end, and closes the stream.
    ///
    /// @return the last line of text
    /// @throws IOException if the stream reports an error
    static String await(InputStream progress) throws IOException {
        String last = "";
        try (progress;
                Json.Sequence lines = Json.sequence(progress)) {
            for (Object line = lines.next(); line != null; line = lines.next()) {
                ProgressView message = new ProgressView(JsonObject.of(line));
                if (message.hasErrorDetail()) {
                    throw new IOException(message.errorMessage());
                }
                last = message.hasStream() ? message.stream().strip() : last;
            }
        }
        return last;
    }
}
