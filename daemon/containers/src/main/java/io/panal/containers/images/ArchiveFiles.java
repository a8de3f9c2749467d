package io.panal.containers.images;

import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.manifest.Manifest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Gives access by name to the files of an image archive that a client has streamed for `docker load`.
///
/// A file too large for a JSON document can only be a layer, and is streamed directly into the store, so each byte
/// is written once. All smaller files are concatenated in one scratch file.
record ArchiveFiles(ImageStore store, Path smallFiles, Map<String, Location> places) {
    /// Limits the links that are followed to reach a file in an image archive.
    private static final int LINK_DEPTH_MAX = 8;

    /// The location of an archive entry's content.
    ///
    /// @param start the byte offset in the scratch file of small files
    /// @param link the target's name if the entry is a link; otherwise empty
    /// @param stored the blob in the store, for a large file
    record Location(long start, long sizeBytes, String link, Optional<ImageLayer> stored) {
        /// Describes an archive entry that is a symlink or hard link to the entry `target`.
        static Location linkTo(String target) {
            return new Location(0, 0, target, Optional.empty());
        }
    }

    /// Reads a tar stream, stores the content, and indexes the entries by name.
    ///
    /// @param holder the import that keeps the large files in the store until closed
    /// @param smallFiles the scratch file to create
    /// @throws IOException if the stream is not a tar archive
    static ArchiveFiles receive(
            InputStream archive, ImageStore store, ImageImport holder, Path smallFiles, ListBudget budget)
            throws IOException {
        Map<String, Location> places = new HashMap<>();
        try (OutputStream small = new BufferedOutputStream(Files.newOutputStream(smallFiles))) {
            long smallBytes = 0;
            TarReader reader = new TarReader(archive);
            for (Optional<TarEntry> next = reader.next(); next.isPresent(); next = reader.next()) {
                TarEntry entry = next.get();
                long size = entry.sizeBytes();
                budget.spend(entry.name(), entry.name(), entry.link());
                switch (entry.kind()) {
                    case FILE -> {
                        Optional<ImageLayer> stored = size > Manifest.LARGEST_BYTES
                                ? Optional.of(holder.addLayer(reader.content(), size, Optional.empty()))
                                : Optional.empty();
                        places.put(FileNames.clean(entry.name()), new Location(smallBytes, size, "", stored));
                        smallBytes += reader.content().transferTo(small);
                    }
                    case SYMBOLIC_LINK ->
                        places.put(FileNames.clean(entry.name()), Location.linkTo(resolveSymlinkTarget(entry)));
                    case HARD_LINK ->
                        places.put(FileNames.clean(entry.name()), Location.linkTo(FileNames.clean(entry.link())));
                    case DIRECTORY, CHARACTER_DEVICE, BLOCK_DEVICE, PIPE -> {
                        // Images contain no other kinds of entries.
                    }
                }
            }
        }
        return new ArchiveFiles(store, smallFiles, Map.copyOf(places));
    }

    /// Returns a symlink's target as a normalized path from the archive's root.
    private static String resolveSymlinkTarget(TarEntry link) throws IOException {
        Path folder = FileNames.path("/" + link.name()).getParent();
        return folder == null
                ? ""
                : FileNames.text(folder.resolve(FileNames.path(link.link())).normalize())
                        .substring(1);
    }

    /// Returns the location of a file in the archive, following up to 8 links; empty if the file is missing.
    Optional<Location> find(String name) {
        Location place = places.get(FileNames.clean(name));
        for (int i = 0; place != null && !place.link().isEmpty() && i < LINK_DEPTH_MAX; i++) {
            place = places.get(place.link());
        }
        return Optional.ofNullable(place).filter(file -> file.link().isEmpty());
    }

    /// Returns the location of a file that the archive must contain.
    ///
    /// @throws IOException if the file is missing
    Location require(String name) throws IOException {
        return find(name).orElseThrow(() -> new IOException("invalid archive: does not contain " + name));
    }

    /// Opens an archive file's content. The stream may continue into the next file, so the caller must stop at the
    /// file's size.
    InputStream open(Location place) throws IOException {
        if (place.stored().isPresent()) {
            return store.open(place.stored().get().digest(), 0);
        }
        FileChannel channel = FileChannel.open(smallFiles);
        try {
            return Channels.newInputStream(channel.position(place.start()));
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
    }

    /// Reads a whole JSON document from the archive.
    ///
    /// @throws IOException if the file is missing or larger than 4 MiB
    byte[] readDocument(String name) throws IOException {
        Location place = require(name);
        if (place.sizeBytes() > Manifest.LARGEST_BYTES) {
            throw new IOException("invalid archive: %s is larger than 4 MiB".formatted(name));
        }
        try (InputStream in = open(place)) {
            return in.readNBytes((int) place.sizeBytes());
        }
    }
}
