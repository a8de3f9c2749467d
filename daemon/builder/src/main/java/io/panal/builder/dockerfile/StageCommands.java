package io.panal.builder.dockerfile;

import io.panal.api.text.Sizes;
import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Creates the command for each `RUN` of a stage: arguments, variables and mounts.
final class StageCommands {
    /// The container directory in which a `RUN` here-document with a shebang is mounted.
    private static final String SCRIPT_DIRECTORY = "/dev/pipes/";
    /// The default container path of a forwarded SSH agent socket, without the trailing number.
    private static final String AGENT_SOCKET_PREFIX = "/run/buildkit/ssh_agent.";

    /// The running build, which provides options, secrets and other stages' results.
    private final Builder builder;
    /// The index of this Dockerfile stage. Mounts can only use earlier stages.
    private final int stage;
    /// Extracts and hashes the files for `RUN --mount`.
    private final MountedFiles mounted;

    /// Creates the command factory for one stage.
    ///
    /// @param stage the stage's index; mounts can only use earlier stages
    StageCommands(Builder builder, int stage, MountedFiles mounted) {
        this.builder = builder;
        this.stage = stage;
        this.mounted = mounted;
    }

    /// The parts of a `RUN` command that are computed before the cache lookup.
    ///
    /// @param words the command line, starting with the program
    /// @param historyPrefix the build arguments, as shown before the command in `docker history`
    /// @param script the here-document script that the command runs, if any
    /// @param mounts the mounts with resolved sources
    record CommandParts(List<String> words, String historyPrefix, Optional<Path> script, List<MountRequest> mounts) {}

    /// A `RUN --mount` with the `from` field resolved.
    ///
    /// @param source the origin of the files; empty for the main context, and for mounts without files
    private record MountRequest(RunMounts.MountSpec spec, Optional<Builder.Source> source) {}

    /// A `RUN` instruction that is ready for the cache lookup and for execution. Closing deletes the temporary
    /// script.
    final class PreparedCommand implements AutoCloseable {
        /// The `RUN` instruction, with flags and here-documents.
        private final Instruction instruction;
        /// A copy of the image configuration, which supplies the command's environment, user and working
        /// directory.
        private final ImageDraft draft;
        /// The command line, here-document script and resolved mounts of the `RUN`.
        private final CommandParts parts;
        /// The declared build arguments as `NAME=value`, which are added to the image's environment.
        private final List<String> environment;
        /// The proxy variables from `--build-arg` as `NAME=value`, which are not part of the cache key.
        private final List<String> proxies;

        private PreparedCommand(Instruction instruction, ImageDraft draft, CommandParts parts, BuildVariables scope) {
            this.instruction = instruction;
            this.draft = draft.copy();
            this.parts = parts;
            this.environment = scope.declaredPairs();
            this.proxies = scope.proxies(draft.environment());
        }

        /// Returns the text for `docker history`, which contains no mounts and therefore no secrets.
        String historyText() {
            return parts.historyPrefix() + String.join(" ", parts.words());
        }

        /// Returns the command's cache key, which ignores the content of secrets and cache mounts.
        String cacheKey() throws IOException {
            StringBuilder key = new StringBuilder(historyText());
            instruction.documents().forEach(document -> key.append('\n').append(document.text()));
            key.append("\n").append(instruction.flags());
            volumes().forEach(volume -> key.append("\nvolume ").append(volume));
            for (MountRequest mount : parts.mounts()) {
                if (mount.spec().type().equals("bind")) {
                    key.append('\n').append(fingerprint(mount));
                }
            }
            return key.toString();
        }

        /// Returns a hash that identifies a bind mount's source files, for the cache key.
        private String fingerprint(MountRequest mount) throws IOException {
            String path = mount.spec().field("source");
            return switch (mount.source()
                    .orElse(new Builder.Source.Archive(builder.build().context()))) {
                case Builder.Source.Image(StoredImage image) -> StageCopies.chainId(image);
                case Builder.Source.Archive(Path archive) ->
                    mount.source().isPresent() ? mounted.fingerprint(archive, path) : mounted.fingerprint(path);
            };
        }

        /// Returns the executable command, after extracting mounted files and fetching secrets.
        ///
        /// @param image the name of the image to run the command in
        Build.Command command(String image) throws IOException {
            List<String> all = new ArrayList<>();
            draft.environment().forEach((name, value) -> all.add(name + "=" + value));
            all.addAll(environment);
            all.addAll(proxies);
            List<Build.Mount> mounts = new ArrayList<>();
            for (MountRequest mount : parts.mounts()) {
                mounts.addAll(prepareMount(mount, draft.configString("WorkingDir"), all));
            }
            parts.script()
                    .ifPresent(file ->
                            mounts.add(new Build.Mount.Files(file, parts.words().getLast(), true)));
            return new Build.Command(
                    image,
                    parts.words(),
                    all,
                    draft.configString("WorkingDir"),
                    draft.configString("User"),
                    instruction.flag("network").equals("default") ? "" : instruction.flag("network"),
                    mounts,
                    volumes());
        }

        /// Returns the `VOLUME` paths under which the command's writes are discarded. Only the classic builder
        /// discards such writes, so the list is empty for BuildKit.
        private List<String> volumes() {
            return builder.build().options().history() == BuildHistory.CLASSIC ? draft.volumes() : List.of();
        }

        @Override
        public void close() throws IOException {
            if (parts.script().isPresent()) {
                Files.deleteIfExists(parts.script().get());
            }
        }
    }

    /// Resolves the command line, here-documents and mount sources of a `RUN`. May wait for another stage. The
    /// caller must close the result.
    PreparedCommand prepare(Instruction instruction, ImageDraft draft, BuildVariables scope)
            throws IOException, InterruptedException {
        Map<String, String> variables = scope.variables(draft.environment());
        List<MountRequest> mounts = new ArrayList<>();
        for (RunMounts.MountSpec spec : RunMounts.parseAndExpand(instruction, variables)) {
            builder.environment()
                    .scope()
                    .requireWithin(
                            BuildLimit.PATTERN_CHARACTERS, spec.field("source").length());
            String from = spec.field("from");
            mounts.add(new MountRequest(
                    spec, from.isEmpty() ? Optional.empty() : Optional.of(builder.resolveSource(from, stage))));
        }
        List<String> declared = scope.declaredPairs();
        String historyPrefix =
                declared.isEmpty() ? "" : "|%d %s ".formatted(declared.size(), String.join(" ", declared));
        List<String> words = new ArrayList<>(Metadata.commandArguments(instruction, draft));
        Optional<Path> script = Optional.empty();
        List<Instruction.Document> documents = instruction.documents();
        if (!documents.isEmpty()) {
            boolean alone = HereDocuments.parseMarker(instruction.rest()).isPresent();
            Instruction.Document first = documents.getFirst();
            if (alone && first.text().startsWith("#!")) {
                script = Optional.of(writeScript(first.text()));
                words.set(words.size() - 1, SCRIPT_DIRECTORY + first.name().replace('/', '_'));
            } else if (alone) {
                words.set(words.size() - 1, first.text());
            } else {
                StringBuilder all = new StringBuilder(instruction.rest());
                documents.forEach(
                        document -> all.append('\n').append(document.text()).append(document.name()));
                words.set(words.size() - 1, all.toString());
            }
        }
        return new PreparedCommand(instruction, draft, new CommandParts(words, historyPrefix, script, mounts), scope);
    }

    /// Writes a here-document to a temporary executable file, and returns the path.
    private Path writeScript(String text) throws IOException {
        Path file = Files.createTempFile(builder.environment().scratch(), "script-", "");
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// Converts a `--mount` flag to a container mount; returns no mount for a missing optional secret or agent.
    ///
    /// @param environment the list to which the mount's environment variables are added
    private List<Build.Mount> prepareMount(MountRequest requested, String directory, List<String> environment)
            throws IOException {
        RunMounts.MountSpec spec = requested.spec();
        return switch (spec.type()) {
            case "tmpfs" ->
                List.of(new Build.Mount.Tmpfs(spec.target(directory, ""), parseTmpfsSize(spec.field("size"))));
            case "cache" -> List.of(prepareCacheMount(requested, directory));
            case "secret" -> prepareSecretMount(spec, directory, environment);
            case "ssh" -> prepareSshMount(spec, directory, environment);
            default -> {
                boolean shared = !spec.isSet("readwrite");
                String path = spec.field("source");
                Path files = requested.source().isEmpty()
                        ? mounted.extractFromContext(path, shared)
                        : switch (requested.source().get()) {
                            case Builder.Source.Image(StoredImage image) ->
                                mounted.extractFromImage(image, path, shared);
                            case Builder.Source.Archive(Path archive) ->
                                mounted.extractFromArchive(archive, path, shared);
                        };
                yield List.of(new Build.Mount.Files(files, spec.target(directory, ""), shared));
            }
        };
    }

    /// Converts `RUN --mount=type=cache` to a mount. A relative target is resolved against `directory`.
    private Build.Mount prepareCacheMount(MountRequest requested, String directory) throws BuildException {
        RunMounts.MountSpec spec = requested.spec();
        String target = spec.target(directory, "");
        Build.CacheInitializer fill = requested.source().isEmpty()
                ? _ -> {}
                : place -> mounted.write(requested.source().get(), spec.field("source"), place);
        Build.Sharing sharing = switch (spec.field("sharing")) {
            case "private" -> Build.Sharing.PRIVATE;
            case "locked" -> Build.Sharing.LOCKED;
            default -> Build.Sharing.SHARED;
        };
        String namespace = builder.build().options().arguments().getOrDefault("BUILDKIT_CACHE_MOUNT_NS", "");
        String cacheId = namespace + "/" + (spec.field("id").isEmpty() ? target : spec.field("id"));
        return new Build.Mount.Cache(cacheId, target, spec.isSet("readonly"), sharing, spec.access("0755"), fill);
    }

    /// Fetches the secret for `RUN --mount=type=secret`, and returns the file mount, if any. With `env=`, adds the
    /// secret to `environment`.
    private List<Build.Mount> prepareSecretMount(RunMounts.MountSpec spec, String directory, List<String> environment)
            throws IOException {
        String named = spec.field("id").isEmpty() ? spec.field("source") : spec.field("id");
        Path target = Path.of("/", spec.field("target"));
        String id = named.isEmpty() && target.getFileName() != null
                ? target.getFileName().toString()
                : named;
        if (id.isEmpty()) {
            throw new BuildException("one of source, target required");
        }
        Optional<byte[]> content = builder.build().secrets().secret(id);
        if (content.isEmpty()) {
            if (spec.isSet("required")) {
                throw new BuildException("secret %s: not found".formatted(id));
            }
            return List.of();
        }
        if (!spec.field("env").isEmpty()) {
            environment.add(spec.field("env") + "=" + new String(content.get(), StandardCharsets.UTF_8));
            if (spec.field("target").isEmpty()) {
                return List.of();
            }
        }
        return List.of(new Build.Mount.Secret(
                ByteBuffer.wrap(content.get()), spec.target(directory, "/run/secrets/" + id), spec.access("0400")));
    }

    /// Returns the agent socket mount for `RUN --mount=type=ssh`, if the client has the agent. Adds
    /// `SSH_AUTH_SOCK` to `environment`.
    private List<Build.Mount> prepareSshMount(RunMounts.MountSpec spec, String directory, List<String> environment)
            throws IOException {
        String id = spec.field("id").isEmpty() ? "default" : spec.field("id");
        Optional<Path> socket = builder.build().secrets().agent(id);
        if (socket.isEmpty() && spec.isSet("required")) {
            throw new BuildException("unset ssh forward key " + id);
        }
        long number = environment.stream()
                .filter(variable -> variable.contains(AGENT_SOCKET_PREFIX))
                .count();
        String target = spec.target(directory, AGENT_SOCKET_PREFIX + number);
        if (number == 0) {
            environment.add("SSH_AUTH_SOCK=" + target);
        }
        if (socket.isEmpty()) {
            return List.of();
        }
        Build.Access access = spec.access("0600");
        Files.setAttribute(socket.get(), "unix:uid", (int) access.user());
        Files.setAttribute(socket.get(), "unix:gid", (int) access.group());
        Files.setAttribute(socket.get(), "unix:mode", access.mode());
        return List.of(new Build.Mount.Files(socket.get(), target, false));
    }

    /// Parses a tmpfs size such as `10m` into bytes. An empty string yields zero, the kernel's default.
    private static long parseTmpfsSize(String text) throws BuildException {
        return text.isEmpty()
                ? 0
                : Sizes.parse(text).orElseThrow(() -> new BuildException("invalid size: '%s'".formatted(text)));
    }
}
