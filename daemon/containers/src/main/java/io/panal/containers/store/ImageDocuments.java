package io.panal.containers.store;

import io.panal.api.Hashes;
import io.panal.containers.plan.HealthPlan;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.LimitedJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Parses an image's manifest and configuration, in the OCI and Docker formats.
///
/// Source: opencontainers/image-spec, `manifest.md` and `config.md`. The health check is Docker's extension.
public final class ImageDocuments {
    /// A descriptor by which a manifest or index refers to a blob.
    record Blob(String mediaType, String digest, long sizeBytes) {}

    /// An image's manifest for a single platform: the descriptors of the configuration and the layers.
    record Manifest(Blob configuration, List<Blob> layers) {}

    /// Limits the size of a manifest or index that is parsed.
    static final int LARGEST_BYTES = io.panal.images.manifest.Manifest.LARGEST_BYTES;

    private static final String OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";

    private ImageDocuments() {}

    /// Parses an image manifest; returns empty if the document is an index, which has no configuration.
    static Optional<Manifest> parseManifest(byte[] json) {
        var tree = parseJson(json);
        if (!tree.has("config")) {
            return Optional.empty();
        }
        var layers = new ArrayList<Blob>();
        for (var layer : tree.path("layers")) {
            layers.add(blob(layer));
        }
        return Optional.of(new Manifest(blob(tree.path("config")), List.copyOf(layers)));
    }

    /// Returns the `mediaType` field of a manifest or index, with the OCI manifest type as the default.
    static String mediaType(byte[] json) {
        return parseJson(json).path("mediaType").asString(OCI_MANIFEST);
    }

    /// Returns the descriptors of the manifests in an image index.
    static List<Blob> parseIndex(byte[] json) {
        return parseJson(json)
                .path("manifests")
                .valueStream()
                .map(ImageDocuments::blob)
                .toList();
    }

    /// Parses a manifest or index, subject to the size limit.
    private static JsonNode parseJson(byte[] json) {
        return LimitedJson.read("the manifest", json, LARGEST_BYTES);
    }

    /// Parses an OCI descriptor: media type, digest and size.
    private static Blob blob(JsonNode node) {
        return new Blob(
                node.path("mediaType").asString(""),
                node.path("digest").asString(""),
                node.path("size").asLong(0));
    }

    /// Parses an image's configuration blob, whose digest becomes the image ID.
    static ImageConfiguration parseConfiguration(String digest, byte[] json) {
        var tree = ConfigurationDocument.read(json);
        var config = tree.path("config");
        return new ImageConfiguration(
                digest,
                tree.path("architecture").asString(""),
                tree.path("os").asString(""),
                tree.path("created").asString(""),
                strings(tree.path("rootfs").path("diff_ids")),
                process(config),
                config.path("ExposedPorts")
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .toList(),
                config.path("Volumes").propertyStream().map(Map.Entry::getKey).toList(),
                stringMap(config.path("Labels")),
                health(config.path("Healthcheck")),
                tree.path("history").size());
    }

    /// Estimates the heap usage of an image's metadata. Covers both the store's cache and a listing of images with
    /// their parents.
    static long memoryBytes(Manifest manifest, ImageConfiguration image, String mediaType) {
        var process = image.process();
        var blobs = Stream.concat(Stream.of(manifest.configuration()), manifest.layers().stream());
        Stream<Collection<String>> texts = Stream.of(
                List.of(mediaType, image.architecture(), image.operatingSystem(), image.created()),
                List.of(process.directory(), process.user(), process.stopSignal()),
                blobs.flatMap(blob -> Stream.of(blob.mediaType(), blob.digest()))
                        .toList(),
                image.layers(),
                process.entrypoint(),
                process.command(),
                process.environment(),
                image.ports(),
                image.volumes(),
                image.labels().keySet(),
                image.labels().values(),
                image.health().map(HealthPlan::test).orElse(List.of()));
        return 128L * image.steps()
                + texts.flatMap(Collection::stream)
                        .mapToLong(text -> 48 + 2L * text.length())
                        .sum();
    }

    /// Parses the process defaults, such as `Entrypoint` and `Env`, from an image's `config` object.
    private static ImageConfiguration.ImageProcess process(JsonNode config) {
        return new ImageConfiguration.ImageProcess(
                strings(config.path("Entrypoint")),
                strings(config.path("Cmd")),
                strings(config.path("Env")),
                config.path("WorkingDir").asString(""),
                config.path("User").asString(""),
                config.path("StopSignal").asString(""));
    }

    /// Parses an image's `Healthcheck` object; empty if no test is defined.
    private static Optional<HealthPlan> health(JsonNode node) {
        if (!node.has("Test")) {
            return Optional.empty();
        }
        return Optional.of(new HealthPlan(
                strings(node.path("Test")),
                Duration.ofNanos(node.path("Interval").asLong(0)),
                Duration.ofNanos(node.path("Timeout").asLong(0)),
                Duration.ofNanos(node.path("StartPeriod").asLong(0)),
                Duration.ofNanos(node.path("StartInterval").asLong(0)),
                node.path("Retries").asInt(0)));
    }

    /// Converts a JSON array to strings; a missing array yields an empty list.
    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    /// Converts a JSON object to a map of strings, in the same order.
    private static Map<String, String> stringMap(JsonNode object) {
        var texts = new LinkedHashMap<String, String>();
        object.propertyStream()
                .forEach(entry -> texts.put(entry.getKey(), entry.getValue().asString()));
        return texts;
    }

    /// Computes each layer's ChainID, which names the layer's snapshot and depends on the layer and all lower
    /// layers.
    ///
    /// Source: image-spec `config.md`, "Layer ChainID".
    ///
    /// @param layers the digests of the uncompressed layers, lowest first
    public static List<String> chainIds(List<String> layers) {
        var chain = new ArrayList<String>();
        for (var layer : layers) {
            chain.add(
                    chain.isEmpty() ? layer : digest((chain.getLast() + " " + layer).getBytes(StandardCharsets.UTF_8)));
        }
        return List.copyOf(chain);
    }

    /// Returns the SHA-256 digest of the content, in the form `sha256:HEX`.
    public static String digest(byte[] content) {
        return "sha256:" + HexFormat.of().formatHex(Hashes.sha256().digest(content));
    }

    /// Returns the containerd labels for a manifest that protect the configuration and the layers from garbage
    /// collection.
    static Map<String, String> gcLabels(Manifest manifest) {
        var labels = new LinkedHashMap<String, String>();
        labels.put(
                "containerd.io/gc.ref.content.config", manifest.configuration().digest());
        int number = 0;
        for (var layer : manifest.layers()) {
            labels.put("containerd.io/gc.ref.content.l." + number++, layer.digest());
        }
        return labels;
    }

    /// Returns the containerd labels for an index that protect the locally stored manifests from garbage
    /// collection.
    static Map<String, String> gcLabels(Stream<Blob> manifests) {
        var labels = new LinkedHashMap<String, String>();
        manifests.forEach(blob -> labels.put("containerd.io/gc.ref.content.m." + labels.size(), blob.digest()));
        return labels;
    }
}
