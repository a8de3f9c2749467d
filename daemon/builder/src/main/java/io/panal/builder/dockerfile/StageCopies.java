package io.panal.builder.dockerfile;

import io.panal.containers.store.StoredImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Prepares one `COPY` or `ADD` of a stage, and collects the source files. Not thread-safe.
final class StageCopies implements AutoCloseable {
    /// The running build, which provides secrets and other stages' files.
    private final Builder builder;
    /// The files of the main build context.
    private final FileSet context;
    /// The `COPY` or `ADD` being prepared.
    private final Instruction instruction;
    /// The `ENV` and `ARG` values by name, for variable expansion.
    private final Map<String, String> variables;
    /// The expanded arguments of the `COPY` or `ADD`: the sources, then the destination.
    private final List<String> words;
    /// The image or named context that `--from` selects; empty for the main context.
    private final Optional<Builder.Source> from;
    /// Collects the files to copy, and owns the temporary downloads.
    private final CopySources sources;
    /// The number of here-documents collected so far, each of which is an open file.
    private int documentCount;

    /// Expands the instruction's arguments and resolves `--from`, which may wait for another stage.
    ///
    /// @param stage the stage's index; `--from` can only use earlier stages
    StageCopies(Builder builder, int stage, FileSet context, Instruction instruction, Map<String, String> variables)
            throws IOException, InterruptedException {
        this.builder = builder;
        this.context = context;
        this.instruction = instruction;
        this.variables = variables;
        this.words = instruction.words(variables);
        builder.environment()
                .scope()
                .requireWithin(
                        BuildLimit.PATTERN_CHARACTERS,
                        Stream.concat(words.stream(), instruction.flags().getOrDefault("exclude", List.of()).stream())
                                .mapToLong(word -> word.length() + 1L)
                                .sum());
        String source = instruction.flag("from");
        this.from = source.isEmpty() ? Optional.empty() : Optional.of(builder.resolveSource(source, stage));
        this.sources = new CopySources(instruction, builder.environment().scratch());
    }

    /// Returns the chain ID of the top layer, which identifies an image's whole file system; empty without layers.
    static String chainId(StoredImage image) {
        return image.layers().isEmpty() ? "" : image.layers().getLast().chain();
    }

    /// Returns a cache key that requires reading no files, which is possible when copying from an image; otherwise
    /// empty.
    Optional<String> quickKey() {
        return from.isPresent() && from.get() instanceof Builder.Source.Image(StoredImage image)
                ? Optional.of(
                        "%s %s %s %s".formatted(instruction.keyword(), instruction.flags(), words, chainId(image)))
                : Optional.empty();
    }

    /// Collects the source files and the copy options, downloading remote sources.
    ///
    /// @param directory the stage's working directory
    CopiedFiles collectFiles(String directory) throws IOException, InterruptedException {
        List<String> named = words.subList(0, words.size() - 1);
        String checksum = instruction.flag("checksum");
        if (from.isPresent()) {
            FileSet files = openSource(from.get(), named);
            for (String word : named) {
                sources.add(files, word);
            }
        } else {
            for (String word : named) {
                addSource(word, !checksum.isEmpty());
            }
        }
        return new CopiedFiles(
                sources.sources(),
                new CopiedFiles.CopyOptions(
                        destination(directory, words.getLast()),
                        expandFlag("chown"),
                        Permissions.of(expandFlag("chmod")),
                        Globs.Exclusions.of(instruction.flags().getOrDefault("exclude", List.of())),
                        from.isPresent()));
    }

    /// Collects one source argument: a here-document, a URL, a git repository or a context path.
    ///
    /// @param hasChecksum whether `--checksum` is set, which is an error for a context path
    private void addSource(String word, boolean hasChecksum) throws IOException, InterruptedException {
        Optional<HereDocuments.Marker> document = HereDocuments.parseMarker(word);
        if (document.isPresent()) {
            for (Instruction.Document hereDocument : instruction.documents()) {
                if (hereDocument.name().equals(document.get().name())) {
                    String text = hereDocument.expandsVariables()
                            ? WordSplitter.expandHereDocument(
                                    hereDocument.text(),
                                    variables,
                                    instruction.place().escape(),
                                    instruction.budget())
                            : hereDocument.text();
                    builder.environment().scope().requireWithin(BuildLimit.SOURCES, ++documentCount);
                    sources.add(hereDocument.name(), text);
                }
            }
        } else if (instruction.keyword().equals("ADD")
                && (Downloads.isHttpUrl(word) || Repositories.parseAddress(word).isPresent())) {
            if (builder.environment().scope().isConfined()) {
                throw new BuildException(
                        "the daemon fetches no URL or repository for a deployer: fetch it with RUN, or put it into the context");
            }
            sources.fetch(word, builder.build().secrets());
        } else if (hasChecksum) {
            throw new BuildException("checksum requires HTTP(S) or Git sources");
        } else {
            sources.add(context, word);
        }
    }

    /// Opens the files that `--from` selects. From an image, only the requested paths are exported.
    private FileSet openSource(Builder.Source source, List<String> requested) throws IOException {
        return switch (source) {
            case Builder.Source.Archive(Path archive) -> sources.open(archive);
            case Builder.Source.Image(StoredImage image) -> {
                Path archive = sources.createTemporaryFile();
                builder.images().exportFiles(image, requested, archive);
                yield sources.open(archive);
            }
        };
    }

    /// Returns the value of a flag such as `--chown`, with variables expanded.
    private String expandFlag(String flag) throws BuildException {
        String expansion = instruction.expand(instruction.flag(flag), variables);
        builder.environment().scope().requireWithin(BuildLimit.PATTERN_CHARACTERS, expansion.length());
        return expansion;
    }

    /// Resolves the last argument of a `COPY` against the working directory. A trailing slash marks a directory.
    private static String destination(String directory, String last) {
        boolean inside = last.endsWith("/") || last.endsWith("/.") || last.equals(".");
        Path target =
                Path.of(directory.isEmpty() ? "/" : directory).resolve(last).normalize();
        return target + (inside && !target.toString().equals("/") ? "/" : "");
    }

    /// Returns the text for `docker history`, which contains a hash of the files and so also serves as the cache
    /// key.
    String historyText(CopiedFiles copies) throws IOException {
        StringBuilder text = new StringBuilder(instruction.keyword()).append(' ');
        for (String flag : List.of("chown", "chmod")) {
            if (!expandFlag(flag).isEmpty()) {
                text.append("--%s=%s ".formatted(flag, expandFlag(flag)));
            }
        }
        return text.append("multi:%s in %s "
                        .formatted(copies.fingerprint(), copies.manner().destination()))
                .toString();
    }

    @Override
    public void close() throws IOException {
        sources.close();
    }
}
