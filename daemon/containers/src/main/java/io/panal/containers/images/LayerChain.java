package io.panal.containers.images;

import io.panal.api.codec.Codec;
import io.panal.containers.store.ImageLayer;
import io.panal.images.manifest.ConfigurationDocument;
import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// An image in a legacy archive without a manifest: each layer has a directory with a JSON document that names the
/// parent layer.
///
/// Source: Docker's image specification 1.0, "Combined Image JSON + Filesystem Changeset Format".
///
/// @param paths the paths of the layers in the archive, lowest first
/// @param top the document of the top layer, which holds the image's settings
record LayerChain(List<String> paths, ObjectNode top) {
    /// Collects a legacy image's layers, by following the `parent` links from the top layer.
    static LayerChain read(ArchiveFiles files, String topId) throws IOException {
        ObjectNode top = document(files, topId);
        List<String> paths = new ArrayList<>();
        for (String id = topId;
                !id.isEmpty();
                id = document(files, id).path("parent").asString("")) {
            if (paths.size() == ConfigurationDocument.LAYERS_MAX) {
                throw new IOException("invalid archive: the image has more than %d layers".formatted(paths.size()));
            }
            paths.addFirst(id + "/layer.tar");
        }
        return new LayerChain(paths, top);
    }

    /// Parses one layer's metadata file, `ID/json`, in a legacy image archive.
    private static ObjectNode document(ArchiveFiles files, String id) throws IOException {
        JsonNode document = ConfigurationDocument.read(files.readDocument(id + "/json"));
        if (document instanceof ObjectNode object) {
            return object;
        }
        throw new IOException("invalid archive: %s/json is no object".formatted(id));
    }

    /// Converts the top layer's legacy document to an image configuration in the current JSON format.
    byte[] configuration(List<ImageLayer> layers) {
        ObjectNode document = top.deepCopy().retain("created", "author", "architecture", "os", "config");
        document.put("os", top.path("os").asString(Platform.ofHost().os()));
        document.put(
                "architecture",
                top.path("architecture").asString(Platform.ofHost().architecture()));
        ArrayNode digests = document.putObject("rootfs").put("type", "layers").putArray("diff_ids");
        layers.forEach(layer -> digests.add(layer.unpacked()));
        return Codec.JSON.write(document);
    }
}
