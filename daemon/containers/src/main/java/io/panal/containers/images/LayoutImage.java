package io.panal.containers.images;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// An image in an archive's OCI layout, with the original documents from the registry.
///
/// @param name the image's full name in the layout, if any
/// @param root the document that the image's digest names: the manifest, or the index that lists the manifest
record LayoutImage(Optional<String> name, Manifest root, Manifest.Image manifest) {
    /// The config media types that mark a manifest as an image rather than another OCI artifact.
    private static final List<String> IMAGE_CONFIG_MEDIA_TYPES =
            List.of(MediaType.OCI_CONFIG, MediaType.DOCKER_CONFIG, "application/octet-stream", "");
    /// Matches the tag of an index that lists an image's referrers (OCI distribution, "Referrers Tag Schema").
    private static final Pattern REFERRERS_TAG = Pattern.compile("(?:^|:)sha256-[0-9a-f]{64}$");

    /// Returns the entries of `index.json` without signatures and other artifacts; empty without that file.
    static List<Descriptor> entries(ArchiveFiles files) throws IOException {
        List<Descriptor> images = new ArrayList<>();
        for (Descriptor entry : allEntries(files)) {
            if (!isArtifact(files, entry)) {
                images.add(entry);
            }
        }
        return images;
    }

    /// Returns whether an `index.json` entry is a signature, attestation or other non-image.
    private static boolean isArtifact(ArchiveFiles files, Descriptor entry) throws IOException {
        if (entry.annotations().containsKey("io.containerd.manifest.subject")) {
            return true;
        }
        if (!containsBlob(files, entry)) {
            return false;
        }
        return switch (read(files, entry)) {
            // Signatures of cosign and attestations have the configuration of an image, and JSON as layers.
            case Manifest.Image image ->
                !IMAGE_CONFIG_MEDIA_TYPES.contains(image.config().mediaType())
                        || image.layers().stream()
                                .anyMatch(layer -> layer.mediaType().endsWith("json"));
            case Manifest.Index index ->
                index.subject().isPresent()
                        || REFERRERS_TAG
                                .matcher(entry.annotations().getOrDefault("org.opencontainers.image.ref.name", ""))
                                .find();
        };
    }

    /// Returns all descriptors in the archive's `index.json`, including non-images; empty without that file.
    private static List<Descriptor> allEntries(ArchiveFiles files) throws IOException {
        return files.find("index.json").isPresent()
                        && Manifest.parse(files.readDocument("index.json"), MediaType.OCI_INDEX)
                                instanceof Manifest.Index index
                ? index.manifests()
                : List.of();
    }

    /// Returns all images in the archive's OCI layout that exist for a platform.
    static List<LayoutImage> all(ArchiveFiles files, Platform platform) throws IOException {
        List<LayoutImage> all = new ArrayList<>();
        for (Descriptor entry : entries(files)) {
            find(files, entry, platform).ifPresent(all::add);
        }
        return all;
    }

    /// Resolves an entry of `index.json` to the image for a platform.
    ///
    /// @return empty if the archive lacks the platform's manifest; Docker saves only locally present platforms
    static Optional<LayoutImage> find(ArchiveFiles files, Descriptor entry, Platform platform) throws IOException {
        Optional<Manifest> parent = Optional.empty();
        Optional<Descriptor> next = Optional.of(entry).filter(one -> containsBlob(files, one));
        while (next.isPresent()) {
            switch (read(files, next.get())) {
                case Manifest.Image image -> {
                    // As after a pull, an index stands only for its image for this host.
                    Manifest root = platform.equals(Platform.ofHost()) ? parent.orElse(image) : image;
                    return Optional.of(new LayoutImage(name(entry), root, image));
                }
                case Manifest.Index index -> {
                    parent = Optional.of(index);
                    List<Descriptor> present = index.manifests().stream()
                            .filter(one -> containsBlob(files, one))
                            .toList();
                    next = platform.best(present, Descriptor::platform);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean containsBlob(ArchiveFiles files, Descriptor blob) {
        return files.find(blobPath(blob.digest())).isPresent();
    }

    /// Reads a manifest or index from the archive, and verifies the digest.
    private static Manifest read(ArchiveFiles files, Descriptor one) throws IOException {
        byte[] bytes = files.readDocument(blobPath(one.digest()));
        if (!one.digest().matches(one.digest().hasher().digest(bytes))) {
            throw new IOException("invalid archive: %s does not match its digest; save the image again"
                    .formatted(blobPath(one.digest())));
        }
        return Manifest.parse(bytes, one.mediaType());
    }

    /// Returns the full image name from an `index.json` entry's annotations; empty if missing or only a tag.
    private static Optional<String> name(Descriptor entry) {
        return Optional.ofNullable(entry.annotations().get("io.containerd.image.name"))
                .or(() -> Optional.ofNullable(entry.annotations().get("org.opencontainers.image.ref.name"))
                        .filter(reference -> reference.contains("/") || reference.contains(":")))
                .filter(name -> !name.isEmpty());
    }

    /// Returns a blob's path in an OCI layout, such as `blobs/sha256/HEX`.
    static String blobPath(Digest digest) {
        return "blobs/%s/%s".formatted(digest.algorithm(), digest.hex());
    }

    /// Returns the digest of the image's top document: the index, or else the manifest.
    Digest digest() {
        return root.descriptor().digest();
    }

    /// Returns whether the configuration and layer paths of a `manifest.json` entry are exactly this image's
    /// blobs.
    boolean consistsOf(String configuration, List<String> layers) {
        return configuration.equals(blobPath(manifest.config().digest()))
                && layers.equals(manifest.layers().stream()
                        .map(layer -> blobPath(layer.digest()))
                        .toList());
    }
}
