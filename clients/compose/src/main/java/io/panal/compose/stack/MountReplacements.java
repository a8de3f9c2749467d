package io.panal.compose.stack;

import io.panal.api.codec.PackedFiles;
import io.panal.api.reason.PlanText;
import io.panal.compose.stack.ClientHost.Files;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Refuses the relative bind mounts whose source is missing, or is writable and on no node, and says what to do.
///
/// The advice is made for the whole project at once, so that the mounts of one directory get one volume, and the
/// mounts of different directories never do.
final class MountReplacements {
    /// The number of missing sources that get an error each; more share one error.
    private static final int MISSING_ERRORS_MAX = 3;

    private final Project project;
    /// The mounts whose source does not exist.
    private final List<ProjectPart> missing = new ArrayList<>();
    /// The refused mounts of all services.
    private final List<Refusal> refusals = new ArrayList<>();
    /// The names of the proposed volumes, by the absolute path that each replaces.
    private final Map<String, String> volumes = new LinkedHashMap<>();

    /// A mount that needs a replacement.
    ///
    /// @param writer the mount that can write to the source: the mount itself, or one of the same or a parent path
    /// @param reason why no node has the source
    record Refusal(ProjectPart mount, ProjectPart writer, String reason) {}

    MountReplacements(Project project) {
        this.project = project;
    }

    /// Records a mount for [#report].
    void add(Refusal refusal) {
        refusals.add(refusal);
    }

    /// Records a mount whose source does not exist, for [#report].
    void addMissing(ProjectPart mount) {
        missing.add(mount);
    }

    /// Reports the errors about all recorded mounts.
    void report() {
        reportMissing();
        reportRefusals();
    }

    /// Reports the missing sources. Many share one error with a command, because such files expect compose to create
    /// their optional directories.
    private void reportMissing() {
        List<String> paths =
                missing.stream().map(BindMounts::source).distinct().sorted().toList();
        if (missing.size() <= MISSING_ERRORS_MAX) {
            for (ProjectPart mount : missing) {
                mount.reportError("source", PlanText.SOURCE_MISSING.format(BindMounts.source(mount)));
            }
            return;
        }
        String parent = findCommonParent(paths.getFirst(), paths.getLast());
        String names = paths.stream()
                .map(path -> quote(path.substring(parent.length())))
                .collect(Collectors.joining(" "));
        missing.getFirst()
                .reportError("source", PlanText.SOURCES_MISSING.format(missing.size() - 1, quote(parent), names));
    }

    /// Returns the deepest existing directory above two absolute paths, with a slash at its end.
    private String findCommonParent(String first, String second) {
        int slash = first.lastIndexOf('/');
        while (slash > 0
                && !(second.startsWith(first.substring(0, slash + 1))
                        && project.client().exists(first.substring(0, slash)))) {
            slash = first.lastIndexOf('/', slash - 1);
        }
        return first.substring(0, slash + 1);
    }

    /// Quotes a word for a shell, if it needs quotes.
    private static String quote(String word) {
        return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /// Reports an error for each refused mount that must change, and one that lists the volumes to define.
    private void reportRefusals() {
        refusals.sort(Comparator.comparing(refusal -> refusal.mount().place("source"), PlanDiagnostics.FILE_ORDER));
        String explained = "";
        for (Refusal refusal : refusals) {
            ProjectPart mount = refusal.mount();
            String source = BindMounts.relativeSource(mount);
            if (mount.isTrue("read_only")) {
                adviseReader(mount, refusal.writer()).ifPresent(advice -> mount.reportError("source", advice));
            } else if (refusal.reason().equals(explained)) {
                mount.reportError("source", PlanText.WRITABLE_TOO.format(adviseWriter(mount)));
            } else {
                explained = refusal.reason();
                mount.reportError("source", PlanText.SOURCE_IS_WRITABLE.format(source, explained, adviseWriter(mount)));
            }
        }
        if (!volumes.isEmpty()) {
            String keys = volumes.values().stream().map("`%s:`"::formatted).collect(Collectors.joining(", "));
            String advice = PlanText.ADD_VOLUME_KEYS.format(keys);
            Place place = project.root().has("volumes")
                    ? project.root().place("volumes")
                    : refusals.getLast().mount().place("source");
            project.root().findings().addError(new Problem(place, "volumes", advice));
        }
    }

    /// Says what to write instead of a writable mount: a read-only one, or a named volume for data.
    private String adviseWriter(ProjectPart mount) {
        if (!project.client().exists(BindMounts.source(mount))) {
            return proposeVolume(mount, PlanText.WRITE_MOUNT::format);
        }
        String path = BindMounts.relativeSource(mount);
        String readOnly =
                "%s:%s:ro".formatted(path.matches("(\\.\\.?|~)(/.*)?") ? path : "./" + path, BindMounts.target(mount));
        return switch (readSource(mount)) {
            case Files.Whole(PackedFiles files) when isFile(files) -> PlanText.WRITE_MOUNT.format(readOnly);
            case Files.Whole(PackedFiles files)
            when files.entries().size() == 1 -> proposeVolume(mount, PlanText.WRITE_MOUNT::format);
            case Files.Whole _ ->
                proposeVolume(mount, volume -> PlanText.WRITE_READ_ONLY_OR_VOLUME.format(readOnly, volume));
            case Files.NotCopyable _ -> proposeVolume(mount, PlanText.REMOVE_MOUNT_OR_WRITE::format);
        };
    }

    /// Says what to write instead of a read-only mount of what another mount writes; empty if the mount can stay,
    /// because the writer mounts a single file and is told to add `:ro`.
    private Optional<String> adviseReader(ProjectPart mount, ProjectPart writer) {
        if (project.client().exists(BindMounts.source(writer))
                && readSource(writer) instanceof Files.Whole(PackedFiles files)
                && isFile(files)) {
            return Optional.empty();
        }
        String volume = nameVolume(BindMounts.source(writer));
        String target = BindMounts.target(mount);
        if (BindMounts.source(mount).equals(BindMounts.source(writer))) {
            return Optional.of(PlanText.OTHER_MOUNT_MAY_GET_VOLUME.format(writer.path(), volume, target));
        }
        String subpath =
                BindMounts.source(mount).substring(BindMounts.source(writer).length() + 1);
        // A task fails while its subpath is missing, so a subpath helps only if a service creates it.
        return Optional.of((project.client().exists(BindMounts.source(mount))
                        ? PlanText.KEEP_NESTED_MOUNT
                        : PlanText.REMOVE_NESTED_MOUNT)
                .format(
                        subpath,
                        "{type: volume, source: %s, target: %s, read_only: true, volume: {subpath: %s}}"
                                .formatted(volume, target, subpath)));
    }

    /// Advises the mount of a named volume in place of a writable mount, and names a mount of a parent directory
    /// that will no longer show the files.
    ///
    /// @param advice makes the sentence from the proposed mount
    private String proposeVolume(ProjectPart mount, UnaryOperator<String> advice) {
        String source = BindMounts.source(mount);
        String line = advice.apply(nameVolume(source) + ":" + BindMounts.target(mount));
        return refusals.stream()
                .map(Refusal::writer)
                .filter(parent -> source.startsWith(BindMounts.source(parent) + "/"))
                .findFirst()
                .map(parent -> PlanText.HIDDEN_FROM_PARENT.format(line, parent.path()))
                .orElse(line);
    }

    /// Names the volume for a path after its last part. If the project or another path has that name, the parent's
    /// name goes before it, or else a number after it.
    private String nameVolume(String path) {
        String known = volumes.get(path);
        if (known != null) {
            return known;
        }
        String plain = toName(path.replaceFirst(".*/", ""));
        String name = isTaken(plain) ? toName(path.replaceFirst(".*/([^/]+/)", "$1")) : plain;
        for (int number = 2; isTaken(name); number++) {
            name = plain + "-" + number;
        }
        volumes.put(path, name);
        return name;
    }

    private boolean isTaken(String name) {
        return volumes.containsValue(name)
                || project.root().partsByName("volumes").containsKey(name);
    }

    /// Converts a part of a path to a valid name of a volume.
    private static String toName(String text) {
        String name = text.replaceAll("[^\\w.-]", "-").replaceFirst("^[_.-]+", "");
        return name.length() < 2 ? "data" : name;
    }

    private Files readSource(ProjectPart mount) {
        return project.client().readFiles(BindMounts.source(mount), Contents.CONFIG_BYTES_LIMIT);
    }

    private static boolean isFile(PackedFiles files) {
        return files.root().kind() != PackedFiles.Kind.DIRECTORY;
    }
}
