package io.panal.network.local;

import io.panal.api.codec.Codec;
import io.panal.kernel.disk.DamagedData;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Stores each host-local network in a JSON file named after the network ID.
record NetworkFiles(Path directory) {
    private static final System.Logger LOG = System.getLogger(NetworkFiles.class.getName());
    private static final String FILE_SUFFIX = ".json";

    /// Reads all stored networks, oldest first. A corrupt file is logged, skipped and left in place.
    List<LocalNetwork> load() throws IOException {
        List<LocalNetwork> found = new ArrayList<>();
        for (Path file : Directories.listIfPresent(directory).stream()
                .filter(path -> path.toString().endsWith(FILE_SUFFIX))
                .toList()) {
            read(file).ifPresent(found::add);
        }
        found.sort(Comparator.comparing(LocalNetwork::createdAt).thenComparing(LocalNetwork::id));
        return found;
    }

    /// Parses one network's JSON file; logs an error and returns empty if the file is corrupt.
    private static Optional<LocalNetwork> read(Path file) {
        try {
            return new DurableFile(file).load().map(bytes -> Codec.JSON.read(bytes, LocalNetwork.class));
        } catch (IOException | Codec.Malformed damaged) {
            LOG.log(
                    Level.ERROR,
                    () -> "set aside a network; create it again and delete its file path=%s reason=%s"
                            .formatted(file, DamagedData.reason(damaged)));
            return Optional.empty();
        }
    }

    /// Writes a network's definition durably to a JSON file.
    void save(LocalNetwork network) throws IOException {
        file(network.id()).save(Codec.JSON.write(network));
    }

    /// Deletes the JSON file of the network with this ID.
    void remove(String id) throws IOException {
        file(id).remove();
    }

    /// Returns the JSON file that stores the network with this ID.
    private DurableFile file(String id) {
        return new DurableFile(directory.resolve(id + FILE_SUFFIX));
    }
}
