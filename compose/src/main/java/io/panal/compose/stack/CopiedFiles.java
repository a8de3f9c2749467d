package io.panal.compose.stack;

import io.panal.core.Hashes;
import io.panal.core.codec.PackedFiles;
import io.panal.core.codec.PackedFiles.Entry;
import io.panal.core.model.Config.ConfigSpec;
import io.panal.core.model.ContainerSpec.FileTarget;
import io.panal.core.model.Label;
import io.panal.core.model.Secret.SecretSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The configs and secrets in which files beside the compose file travel to the nodes.
final class CopiedFiles {
    /// Leaves room for the hash of a version.
    private static final int NAME_LENGTH_MAX = 55;

    private static final int HASH_DIGITS = 6;
    private static final int READ_EXECUTE_BITS = 05;
    private static final int GROUP_OTHER_WRITE_BITS = 022;

    private final List<Copy> copies = new ArrayList<>();

    /// What one mount gets.
    ///
    /// @param source the source as the file has it
    /// @param data base 64
    record Copy(String name, String source, boolean isSecret, String data, FileTarget target) {}

    /// Whether the files belong into a secret, because managers show the content of configs.
    static boolean arePrivate(PackedFiles files) {
        return files.entries().stream()
                .anyMatch(entry -> (entry.mode() & 04) == 0
                        || new String(entry.content(), StandardCharsets.ISO_8859_1).contains("PRIVATE KEY-----"));
    }

    /// A single file is an ordinary config or secret, unless it is empty.
    static byte[] content(PackedFiles files) {
        Entry top = files.root();
        boolean isPlain =
                top.kind() == PackedFiles.Kind.FILE && top.content().length > 0 && !PackedFiles.isPacked(top.content());
        return isPlain
                ? top.content()
                : new PackedFiles(
                                files.entries().stream().map(CopiedFiles::normalizeOwnership).toList())
                        .serialize();
    }

    /// An owner matters only if it may read or run more than all others. Without it, each user's checkout is
    /// the same.
    private static Entry normalizeOwnership(Entry entry) {
        boolean matters = (entry.mode() >> 6 & ~entry.mode() & READ_EXECUTE_BITS) != 0
                || (entry.mode() >> 3 & ~entry.mode() & READ_EXECUTE_BITS) != 0;
        // The copy is read-only, so it does not matter whom the checkout's umask has allowed to write.
        int mode = entry.mode() & ~GROUP_OTHER_WRITE_BITS;
        return new Entry(
                entry.path(), entry.kind(), mode, matters ? entry.owner() : PackedFiles.Owner.ROOT, entry.content());
    }

    /// @param service its full name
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

    /// The name comes from the service and the target, so it does not depend on where the project is.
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

    List<ConfigSpec> configs(Project project) {
        return copies.stream()
                .filter(copy -> !copy.isSecret())
                .map(copy -> new ConfigSpec(copy.name(), labels(copy, project), copy.data(), Optional.empty()))
                .toList();
    }

    List<SecretSpec> secrets(Project project) {
        return copies.stream()
                .filter(Copy::isSecret)
                .map(copy -> new SecretSpec(
                        copy.name(), labels(copy, project), copy.data(), Optional.empty(), Optional.empty()))
                .toList();
    }

    private static Map<String, String> labels(Copy copy, Project project) {
        return project.withStackLabel(Map.of(Label.COPY_OF.key(), copy.source()));
    }
}
