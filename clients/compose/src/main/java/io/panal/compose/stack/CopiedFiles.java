package io.panal.compose.stack;

import io.panal.api.Hashes;
import io.panal.api.codec.PackedFiles;
import io.panal.api.codec.PackedFiles.Entry;
import io.panal.api.model.Config.ConfigSpec;
import io.panal.api.model.ContainerSpec.FileTarget;
import io.panal.api.model.Label;
import io.panal.api.model.Secret.SecretSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Collects the generated configs and secrets that deliver bind-mounted files from the project directory to the
/// nodes.
final class CopiedFiles {
    /// Limits the length of a generated config or secret name, leaving room for the hash suffix of a version.
    private static final int NAME_LENGTH_MAX = 55;

    /// The number of hex digits in the suffix that makes a long or duplicate generated name unique.
    private static final int HASH_DIGITS = 6;
    /// The mask for `r-x` in one octal digit of a file mode.
    private static final int READ_EXECUTE_BITS = 05;
    /// The file mode mask for write access by group and others.
    private static final int GROUP_OTHER_WRITE_BITS = 022;

    /// The configs and secrets generated so far in place of bind mounts.
    private final List<Copy> copies = new ArrayList<>();

    /// The generated config or secret that replaces one bind mount.
    ///
    /// @param source the mount's source as written in the compose file
    /// @param data the content in Base64
    record Copy(String name, String source, boolean isSecret, String data, FileTarget target) {}

    /// Returns whether any file is not world-readable or contains a private key. Such files need a secret, because
    /// managers reveal the content of configs.
    static boolean arePrivate(PackedFiles files) {
        return files.entries().stream()
                .anyMatch(entry -> (entry.mode() & 04) == 0
                        || new String(entry.content(), StandardCharsets.ISO_8859_1).contains("PRIVATE KEY-----"));
    }

    /// Serializes files as the data of a config or secret. A single non-empty file is stored as is; everything
    /// else is packed as [PackedFiles].
    static byte[] content(PackedFiles files) {
        Entry top = files.root();
        boolean isPlain =
                top.kind() == PackedFiles.Kind.FILE && top.content().length > 0 && !PackedFiles.isPacked(top.content());
        return isPlain
                ? top.content()
                : new PackedFiles(files.entries().stream()
                                .map(CopiedFiles::normalizeOwnership)
                                .toList())
                        .serialize();
    }

    /// Normalizes a file's owner and mode, so that every user's checkout of the project yields the same content.
    ///
    /// Clears the write bits of group and others. Resets the owner to root, unless the owner or group has read or
    /// execute rights that others lack.
    private static Entry normalizeOwnership(Entry entry) {
        boolean matters = (entry.mode() >> 6 & ~entry.mode() & READ_EXECUTE_BITS) != 0
                || (entry.mode() >> 3 & ~entry.mode() & READ_EXECUTE_BITS) != 0;
        // The copy is read-only, so it does not matter whom the checkout's umask has allowed to write.
        int mode = entry.mode() & ~GROUP_OTHER_WRITE_BITS;
        return new Entry(
                entry.path(), entry.kind(), mode, matters ? entry.owner() : PackedFiles.Owner.ROOT, entry.content());
    }

    /// Adds the config or secret that replaces one bind mount, and returns the new copy.
    ///
    /// @param service the service's name in the swarm
    Copy add(String service, ProjectPart mount, PackedFiles files, Project project) {
        Entry top = normalizeOwnership(files.root());
        String target = mount.text("target").orElse("");
        var copy = new Copy(
                generateName(service + target, project),
                mount.relativePath("source").orElse(""),
                arePrivate(files),
                Base64.getEncoder().encodeToString(content(files)),
                new FileTarget(
                        target,
                        Integer.toUnsignedString(top.owner().user()),
                        Integer.toUnsignedString(top.owner().group()),
                        top.mode()));
        copies.add(copy);
        return copy;
    }

    /// Generates a unique config or secret name from the service name and mount target, so that the name does not
    /// depend on the project's location. A long or taken name gets a hash suffix.
    private String generateName(String mount, Project project) {
        String plain = mount.replaceAll("[^a-zA-Z0-9_.-]+", "_").replaceFirst("[_.-]+$", "");
        boolean isTaken = copies.stream().anyMatch(copy -> copy.name().equalsIgnoreCase(plain))
                || project.configs().defines(plain)
                || project.secrets().defines(plain);
        return !isTaken && plain.length() <= NAME_LENGTH_MAX
                ? plain
                : plain.substring(0, Math.min(plain.length(), NAME_LENGTH_MAX - HASH_DIGITS - 1)) + "-"
                        + Hashes.hex(mount).substring(0, HASH_DIGITS);
    }

    /// Returns the specs of the generated configs that hold bind-mounted files.
    List<ConfigSpec> configs(Project project) {
        return copies.stream()
                .filter(copy -> !copy.isSecret())
                .map(copy -> new ConfigSpec(copy.name(), labels(copy, project), copy.data(), Optional.empty()))
                .toList();
    }

    /// Returns the specs of the generated secrets that hold private bind-mounted files.
    List<SecretSpec> secrets(Project project) {
        return copies.stream()
                .filter(Copy::isSecret)
                .map(copy -> new SecretSpec(
                        copy.name(), labels(copy, project), copy.data(), Optional.empty(), Optional.empty()))
                .toList();
    }

    /// Returns the labels of a generated config or secret: the stack's name and the copied source path.
    private static Map<String, String> labels(Copy copy, Project project) {
        return project.withStackLabel(Map.of(Label.COPY_OF.key(), copy.source()));
    }
}
