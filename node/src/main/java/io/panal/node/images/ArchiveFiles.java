package io.panal.node.images;

import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import io.panal.images.archive.TarReader;
import io.panal.images.manifest.Manifest;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Finds files in an archive on disk by name.
record ArchiveFiles(Path archive, Map<String, Place> places) {
    private static final int MOST_LINKS = 8;

    /// Position of a file in the archive.
    ///
    /// @param link name of the target if this is a link, otherwise empty
    record Place(long start, long sizeBytes, String link) {}

    /// @throws IOException if the file is no archive
    static ArchiveFiles index(Path archive) throws IOException {
        Map<String, Place> places = new HashMap<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive), 1 << 16)) {
            var budget = new ListBudget();
            TarReader reader = new TarReader(in);
            for (Optional<TarEntry> next = reader.next(); next.isPresent(); next = reader.next()) {
                TarEntry entry = next.get();
                budget.spend(entry.name(), entry.name(), entry.link());
                switch (entry.kind()) {
                    case FILE -> places.put(plain(entry.name()), new Place(reader.position(), entry.sizeBytes(), ""));
                    case SYMBOLIC_LINK -> places.put(plain(entry.name()), new Place(0, 0, beside(entry)));
                    case HARD_LINK -> places.put(plain(entry.name()), new Place(0, 0, plain(entry.link())));
                    case DIRECTORY, CHARACTER_DEVICE, BLOCK_DEVICE, PIPE -> {
                        // Images contain no other kinds of entries.
                    }
                }
            }
        }
        return new ArchiveFiles(archive, Map.copyOf(places));
    }

    private static String plain(String name) {
        return FileNames.text(FileNames.path("/" + name).normalize()).substring(1);
    }

    private static String beside(TarEntry link) {
        Path folder = FileNames.path("/" + link.name()).getParent();
        return folder == null
                ? ""
                : FileNames.text(folder.resolve(FileNames.path(link.link())).normalize())
                        .substring(1);
    }

    /// Follows links.
    Optional<Place> find(String name) {
        Place place = places.get(plain(name));
        for (int i = 0; place != null && !place.link().isEmpty() && i < MOST_LINKS; i++) {
            place = places.get(place.link());
        }
        return Optional.ofNullable(place).filter(file -> file.link().isEmpty());
    }

    /// @throws IOException if the file is missing
    Place require(String name) throws IOException {
        return find(name).orElseThrow(() -> new IOException("invalid archive: does not contain " + name));
    }

    /// The caller must stop at the file's size.
    InputStream open(Place place) throws IOException {
        FileChannel channel = FileChannel.open(archive);
        try {
            return Channels.newInputStream(channel.position(place.start()));
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
    }

    /// Reads a whole JSON document.
    byte[] document(String name) throws IOException {
        Place place = require(name);
        if (place.sizeBytes() > Manifest.LARGEST_BYTES) {
            throw new IOException("invalid archive: %s is larger than 4 MiB".formatted(name));
        }
        try (InputStream in = open(place)) {
            return in.readNBytes((int) place.sizeBytes());
        }
    }
}
