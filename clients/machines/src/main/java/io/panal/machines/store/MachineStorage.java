package io.panal.machines.store;

import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Reads and writes the machine storage directory, which has a folder with a `config.json` for each machine.
public final class MachineStorage {
    /// The options that create or truncate the temporary file of an atomic write.
    private static final Set<StandardOpenOption> WRITE_OPTIONS =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    /// The file mode 0600 for new files, which may contain private keys.
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /// The root directory of all machines' files, such as `/var/lib/panal-machines`.
    private final Path path;

    /// Wraps the given storage directory, without accessing the disk.
    public MachineStorage(Path path) {
        this.path = path;
    }

    /// Returns the root directory of the machine storage.
    public Path path() {
        return path;
    }

    /// Returns the directory with the CA and the client key, which all machines of this storage share.
    public Path certificates() {
        return path.resolve("certs");
    }

    /// Returns the folder for the named machine's files. The folder need not exist.
    public MachineFolder folder(MachineName name) {
        return new MachineFolder(path.resolve("machines").resolve(name.text()));
    }

    /// Creates the storage directories. Only root gets access, because the directories contain private keys and
    /// the machines' disks.
    ///
    /// Other files in the storage stay unchanged, because other programs may use the same directory.
    public void createDirectories() throws IOException {
        var ownerOnly = PosixFilePermissions.fromString("rwx------");
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path, PosixFilePermissions.asFileAttribute(ownerOnly));
        }
        for (var directory : List.of(path.resolve("machines"), certificates())) {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, ownerOnly);
        }
    }

    /// Returns the names of all stored machines in alphabetical order, including machines with an unreadable
    /// configuration.
    ///
    /// @throws MachineFailure if a directory's name is not a valid machine name
    public Set<MachineName> names() throws IOException {
        var names = new TreeSet<MachineName>();
        var machines = path.resolve("machines");
        if (!Files.isDirectory(machines)) {
            return names;
        }
        try (var entries = Files.newDirectoryStream(machines, Files::isDirectory)) {
            for (var entry : entries) {
                names.add(MachineName.of(entry.getFileName().toString()));
            }
        } catch (MachineFailure foreign) {
            throw new MachineFailure(
                    "%s holds a directory that is not a machine: %s".formatted(machines, foreign.getMessage()),
                    foreign);
        }
        return names;
    }

    /// Reads a machine's stored configuration.
    ///
    /// @return empty if `config.json` is missing, as after a creation that was interrupted early
    /// @throws MachineFailure if the file cannot be parsed
    public Optional<Machine> load(MachineName name) throws IOException {
        try {
            return Optional.of(
                    MachineConfigJson.read(Files.readString(folder(name).configFile())));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (JsonUnreadable unreadable) {
            throw new MachineFailure(
                    "the record of machine \"%s\" cannot be read (%s): %s. Remove it with \"panal machine rm -f %s\""
                            .formatted(name, folder(name).configFile(), unreadable.getMessage(), name),
                    unreadable);
        }
    }

    /// Writes a machine's `config.json`, replacing the previous file atomically.
    public void save(Machine machine) throws IOException {
        var folder = folder(machine.name());
        Files.createDirectories(folder.path());
        writeAtomically(folder.configFile(), StoreJson.pretty(MachineConfigJson.write(machine, this)) + "\n");
    }

    /// Replaces a file atomically by fsync and rename, with access for the owner only. Readers see either the old
    /// or the new content, even after a power loss.
    public static void writeAtomically(Path file, String text) throws IOException {
        var draft = file.resolveSibling(file.getFileName() + ".new");
        try (var channel = FileChannel.open(draft, WRITE_OPTIONS, OWNER_ONLY)) {
            var bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
