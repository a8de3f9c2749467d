package io.panal.builder.dockerfile;

import io.panal.api.text.Booleans;
import io.panal.api.text.Suggestions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses and validates the flags `--mount`, `--network` and `--security` of `RUN`.
///
/// Source: the Dockerfile reference, "RUN --mount". The error messages match Docker 28.5.
final class RunMounts {
    /// Maps alternative field names of `RUN --mount` to the canonical names, such as `src` to `source`.
    private static final Map<String, String> FIELD_ALIASES =
            Map.of("src", "source", "dst", "target", "destination", "target", "ro", "readonly", "rw", "readwrite");
    /// The boolean fields of `RUN --mount`, which may appear without a value.
    private static final Set<String> SWITCHES = Set.of("readonly", "readwrite", "required");
    /// The allowed fields of `RUN --mount`, by mount type.
    private static final Map<String, Set<String>> FIELDS_BY_TYPE = Map.of(
            "bind", Set.of("type", "from", "source", "target", "readonly", "readwrite"),
            "cache",
                    Set.of(
                            "type",
                            "id",
                            "from",
                            "source",
                            "target",
                            "readonly",
                            "readwrite",
                            "sharing",
                            "mode",
                            "uid",
                            "gid"),
            "tmpfs", Set.of("type", "target", "size"),
            "secret", Set.of("type", "id", "source", "target", "env", "required", "mode", "uid", "gid"),
            "ssh", Set.of("type", "id", "target", "required", "mode", "uid", "gid"));

    private RunMounts() {}

    /// The type and `key=value` fields of one `RUN --mount` flag.
    record MountSpec(String type, Map<String, String> fields) {
        /// Returns the value of a `RUN --mount` field; an empty string if absent.
        String field(String name) {
            return fields.getOrDefault(name, "");
        }

        /// Returns whether a boolean mount field, such as `readonly`, is true.
        boolean isSet(String name) {
            return Booleans.isTrue(field(name));
        }

        /// Parses the mount's `uid`, `gid` and `mode` fields.
        ///
        /// @param defaultMode the octal mode for a mount without `mode`
        Build.Access access(String defaultMode) throws BuildException {
            String digits = field("mode").isEmpty() ? defaultMode : field("mode");
            if (!digits.matches("0*[0-7]{1,4}")) {
                throw new BuildException("invalid value %s for mode: it must be octal digits".formatted(digits));
            }
            return new Build.Access(number("uid"), number("gid"), Integer.parseInt(digits, 8));
        }

        /// Parses a numeric mount field, such as `uid`; zero if absent.
        private long number(String name) throws BuildException {
            if (!field(name).matches("[0-9]{0,10}")) {
                throw new BuildException("invalid value %s for %s".formatted(field(name), name));
            }
            return field(name).isEmpty() ? 0 : Long.parseLong(field(name));
        }

        /// Returns the absolute mount point in the container, rejecting `/`.
        ///
        /// @param directory the command's working directory
        String target(String directory, String defaultTarget) throws BuildException {
            String requested = field("target").isEmpty() ? defaultTarget : field("target");
            Path target = Path.of(directory.isEmpty() ? "/" : directory)
                    .resolve(requested)
                    .normalize();
            if (requested.isEmpty() || target.equals(Path.of("/"))) {
                throw new BuildException("invalid mount target \"/\"");
            }
            if (target.toString().length() > ImagePaths.PATH_LENGTH_MAX) {
                throw new BuildException("a mount target has at most %d characters: choose a shorter path"
                        .formatted(ImagePaths.PATH_LENGTH_MAX));
            }
            return target.toString();
        }
    }

    /// Validates the flags of a `RUN` instruction, as far as possible before variable expansion.
    static void check(Instruction instruction) throws BuildException {
        for (String text : instruction.flags().getOrDefault("mount", List.of())) {
            MountSpec spec = parse(text);
            if (spec.field("from").contains("$")) {
                throw new BuildException(
                        "variable expansion is not supported for --mount=from, define a new stage with FROM using ARG from global scope as a workaround");
            }
        }
        String network = instruction.flag("network");
        if (!Set.of("", "default", "none", "host").contains(network)) {
            throw new BuildException("invalid network mode \"%s\"".formatted(network));
        }
        if (!instruction.flag("security").isEmpty()
                && !instruction.flag("security").equals("sandbox")) {
            throw new BuildException(
                    "--security=%s is not supported: build commands are isolated like any other container"
                            .formatted(instruction.flag("security")));
        }
    }

    /// Returns the names of the stages and images whose files the instruction mounts.
    static List<String> sources(Instruction instruction) throws BuildException {
        List<String> sources = new ArrayList<>();
        for (String text : instruction.flags().getOrDefault("mount", List.of())) {
            String from = parse(text).field("from");
            if (!from.isEmpty()) {
                sources.add(from);
            }
        }
        return sources;
    }

    /// Parses all `--mount` flags of a `RUN` instruction, and expands variables in the values.
    static List<MountSpec> parseAndExpand(Instruction instruction, Map<String, String> variables)
            throws BuildException {
        List<MountSpec> specs = new ArrayList<>();
        for (String text : instruction.flags().getOrDefault("mount", List.of())) {
            Map<String, String> expanded = new LinkedHashMap<>();
            MountSpec spec = parse(text);
            for (Map.Entry<String, String> field : spec.fields().entrySet()) {
                expanded.put(field.getKey(), instruction.expand(field.getValue(), variables));
            }
            specs.add(new MountSpec(spec.type(), expanded));
        }
        return specs;
    }

    /// Parses and validates the comma-separated fields of one `--mount` flag.
    static MountSpec parse(String text) throws BuildException {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String pair : text.split(",", -1)) {
            String[] parts = pair.split("=", 2);
            String name = FIELD_ALIASES.getOrDefault(parts[0], parts[0]);
            boolean alone = parts.length == 1;
            if (alone && !SWITCHES.contains(name)) {
                throw new BuildException("invalid field '%s' must be a key=value pair".formatted(pair));
            }
            if (SWITCHES.contains(name) && !alone && Booleans.parse(parts[1]).isEmpty()) {
                throw new BuildException("invalid value for %s: %s".formatted(name, parts[1]));
            }
            fields.put(name, alone ? "true" : parts[1]);
        }
        String type = fields.getOrDefault("type", "bind");
        Set<String> known = FIELDS_BY_TYPE.get(type);
        if (known == null) {
            throw new BuildException("unsupported mount type \"%s\"".formatted(type));
        }
        for (Map.Entry<String, String> field : fields.entrySet()) {
            if (!known.contains(field.getKey())) {
                throw new BuildException("unexpected key '%s' in '%s=%s'%s"
                        .formatted(
                                field.getKey(),
                                field.getKey(),
                                field.getValue(),
                                Suggestions.of(field.getKey(), known)));
            }
        }
        if (!Set.of("", "shared", "private", "locked").contains(fields.getOrDefault("sharing", ""))) {
            throw new BuildException("unsupported sharing value \"%s\"".formatted(fields.get("sharing")));
        }
        return new MountSpec(type, Map.copyOf(fields));
    }
}
