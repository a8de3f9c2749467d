package io.panal.images.layout;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.transfer.ContentSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Gives read access to one image in a directory with the OCI image layout.
///
/// @param manifest the descriptor of the image's manifest, not of the directory's index
public record OciLayout(Path directory, Descriptor manifest) implements ContentSource {
    /// Opens the first image of an OCI image layout that [LayoutWriter] or another program has written.
    ///
    /// @throws IOException if the directory has another format or contains no image
    public static OciLayout open(Path directory) throws IOException {
        byte[] index = Files.readAllBytes(directory.resolve("index.json"));
        if (Manifest.parse(index, "") instanceof Manifest.Index all
                && !all.manifests().isEmpty()) {
            return new OciLayout(directory, all.manifests().getFirst());
        }
        throw new IOException("no image in " + directory);
    }

    /// Reads the image's manifest, which lists the configuration and the layers.
    public Manifest.Image image() throws IOException {
        byte[] bytes = Files.readAllBytes(blobPath(directory, manifest.digest()));
        if (Manifest.parse(bytes, manifest.mediaType()) instanceof Manifest.Image image) {
            return image;
        }
        throw new IOException("not an image's manifest: " + manifest.digest() + " in " + directory);
    }

    @Override
    public boolean has(Digest digest) {
        return Files.exists(blobPath(directory, digest));
    }

    @Override
    public InputStream open(Digest digest, long offset) throws IOException {
        InputStream bytes = Files.newInputStream(blobPath(directory, digest));
        bytes.skipNBytes(offset);
        return bytes;
    }

    /// Returns a blob's file in an OCI layout: `blobs/ALGORITHM/HEX`.
    static Path blobPath(Path directory, Digest digest) {
        return directory.resolve("blobs").resolve(digest.algorithm()).resolve(digest.hex());
    }
}
