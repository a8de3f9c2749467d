package io.panal.builder.dockerfile;

import io.panal.images.archive.FileNames;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the sources of a `COPY` or `ADD` from the context, other images, here-documents and the network. Not
/// thread-safe.
///
/// Downloaded files stay in a temporary directory until this object is closed.
final class CopySources implements AutoCloseable {
    /// The `COPY` or `ADD` whose sources are collected.
    private final Instruction instruction;
    /// The directory for downloads and other temporary files.
    private final Path scratch;
    /// The files and directories collected so far, in the order of copying.
    private final List<CopiedFiles.Source> sources = new ArrayList<>();
    /// The open archives and files to close together with this object.
    private final List<FileSet> opened = new ArrayList<>();
    private final List<Path> temporaryFiles = new ArrayList<>();
    /// Limits the memory for the sources, because each pattern may match every file again.
    private final ListBudget budget = new ListBudget();

    CopySources(Instruction instruction, Path scratch) {
        this.instruction = instruction;
        this.scratch = scratch;
    }

    /// Returns the collected files and directories, in the order of copying.
    List<CopiedFiles.Source> sources() {
        return List.copyOf(sources);
    }

    /// Creates a temporary file, which is deleted when this object is closed.
    Path createTemporaryFile() throws IOException {
        Path file = Files.createTempFile(scratch, "fetched-", "");
        temporaryFiles.add(file);
        return file;
    }

    /// Indexes a tar archive, which stays open until this object is closed.
    FileSet open(Path archive) throws IOException {
        FileSet files = FileSet.open(archive);
        opened.add(files);
        return files;
    }

    /// Adds the files that a path or pattern matches. A pattern may match none.
    void add(FileSet files, String pattern) throws IOException {
        List<String> found = files.findMatches(pattern);
        if (found.isEmpty() && !Globs.isPattern(pattern)) {
            throw new BuildException(
                    "%s failed: file not found in build context or excluded by .dockerignore: stat %s: file does not exist"
                            .formatted(instruction.keyword(), FileNames.clean(pattern)));
        }
        boolean unpacks = instruction.keyword().equals("ADD")
                && !instruction.flag("unpack").equals("false");
        for (String path : found) {
            String real = files.resolve(path).orElse(path);
            budget.spend(real, path);
            sources.add(new CopiedFiles.Source(files, real, destinationName(files, pattern, path, real), unpacks));
        }
    }

    /// Returns a source's path relative to the `COPY` destination, honouring `--parents`.
    ///
    /// @param word the source pattern in the instruction
    /// @param path the matched path
    /// @param real the matched path with symlinks resolved
    private String destinationName(FileSet files, String word, String path, String real) {
        if (instruction.isSet("parents")) {
            // The part before `/./` does not belong to the path that is preserved.
            int pivot = word.indexOf("/./");
            String before = pivot < 0 ? "" : FileNames.clean(word.substring(0, pivot));
            return before.isEmpty() ? path : path.substring(Math.min(path.length(), before.length() + 1));
        }
        return files.isDirectory(real) ? "" : path.substring(path.lastIndexOf('/') + 1);
    }

    /// Adds a here-document as a source file with this name and content.
    void add(String name, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        Path file = createTemporaryFile();
        Files.write(file, content);
        // The time does not affect whether a cached result is used.
        addSingleFile(file, TarEntry.file(name, 0644, TarEntry.Owner.ROOT, Instant.now(), content.length), false);
    }

    /// Downloads a git repository or a file as a source.
    ///
    /// @param secrets the provider of the client's SSH agent
    void fetch(String address, Build.SecretProvider secrets) throws IOException, InterruptedException {
        Optional<Repositories.Address> repository = Repositories.parseAddress(address);
        if (repository.isPresent()) {
            Path archive = createTemporaryFile();
            boolean keepsGitDirectory = instruction.isSet("keep-git-dir");
            Repositories.fetch(repository.get(), keepsGitDirectory, instruction.flag("checksum"), secrets, archive);
            sources.add(new CopiedFiles.Source(open(archive), "", "", false));
            return;
        }
        Path file = createTemporaryFile();
        Downloads.Download got = Downloads.fetch(address, instruction.flag("checksum"), file);
        TarEntry entry = TarEntry.file(got.name(), 0600, TarEntry.Owner.ROOT, got.modified(), Files.size(file));
        addSingleFile(file, entry, instruction.isSet("unpack"));
    }

    /// Adds a download or here-document as a source, with the name and attributes of `entry`.
    ///
    /// @param unpacks whether a tar archive is extracted instead of copied
    private void addSingleFile(Path file, TarEntry entry, boolean unpacks) throws IOException {
        FileSet files = FileSet.single(file, entry);
        opened.add(files);
        String name = FileNames.clean(entry.name());
        sources.add(new CopiedFiles.Source(files, name, name, unpacks));
    }

    @Override
    public void close() throws IOException {
        budget.close();
        for (FileSet files : opened) {
            files.close();
        }
        for (Path file : temporaryFiles) {
            Files.deleteIfExists(file);
        }
    }
}
