package io.panal.images.debian;

import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Resolves, downloads and verifies Debian packages with the host's apt, without installing anything.
///
/// Apt is run with the dpkg status of an empty machine, so that the result includes all dependencies.
final class Packages {
    /// Captures the file, package name and version in a line of `apt-get --print-uris`.
    private static final Pattern PRINT_URIS_LINE =
            Pattern.compile("'\\S+' (?<file>(?<name>[a-z0-9][a-z0-9+.-]*)_(?<version>[^_ ]+)_[a-z0-9]+\\.deb) ");

    /// The private apt cache, with the downloaded `.deb` files and an empty dpkg status.
    private final Path directory;

    /// Prepares a private apt cache with an empty dpkg status file.
    ///
    /// @param directory the directory for downloaded packages; created if necessary
    Packages(Path directory) throws IOException {
        this.directory = directory.toAbsolutePath();
        Files.createDirectories(this.directory.resolve("archives/partial"));
        Files.createDirectories(this.directory.resolve("none/partial"));
        // Do not truncate the file: a new modification time would invalidate apt's cache.
        Files.write(this.directory.resolve("status"), new byte[0], StandardOpenOption.CREATE);
    }

    /// A Debian package's name and version, with the path of the `.deb` file.
    record Archive(String name, String version, Path file) {
        /// Returns the package's upstream version, without the epoch and the Debian revision.
        String upstream() {
            String plain = version.substring(version.indexOf(':') + 1);
            int revision = plain.lastIndexOf('-');
            return revision < 0 ? plain : plain.substring(0, revision);
        }

        /// Parses a line of `apt-get --print-uris` into a package whose file belongs in the directory
        /// `archives`.
        private static Archive of(String line, Path archives) throws IOException {
            Matcher match = PRINT_URIS_LINE.matcher(line);
            if (!match.lookingAt()) {
                throw new IOException("apt-get named no package: " + line);
            }
            String version = URLDecoder.decode(match.group("version").replace("+", "%2B"), StandardCharsets.UTF_8);
            return new Archive(match.group("name"), version, archives.resolve(match.group("file")));
        }
    }

    /// Returns the CPU architecture of the packages, such as `amd64`. `APT_CONFIG` can select another architecture
    /// than the host's.
    static String architecture(List<Archive> archives) {
        return archives.stream()
                .map(one -> one.file.toString().replaceFirst(".*_([a-z0-9]+)\\.deb", "$1"))
                .filter(name -> name.equals("amd64") || name.equals("arm64"))
                .findFirst()
                .orElseGet(() -> Platform.ofHost().architecture());
    }

    /// Downloads a recipe's packages with all dependencies, and returns the packages to unpack, sorted by file
    /// name.
    ///
    /// @throws IOException if apt fails; the message contains apt's output
    List<Archive> fetch(Recipe recipe, Consumer<String> progress) throws IOException {
        progress.accept("asking apt for the dependencies of %s".formatted(recipe.mainPackage()));
        List<Archive> all = resolve(recipe, progress);
        List<Archive> missing =
                all.stream().filter(one -> !Files.exists(one.file)).toList();
        if (!missing.isEmpty()) {
            progress.accept("fetching %d of %d packages".formatted(missing.size(), all.size()));
            aptInstallCommand(recipe, "archives", "--download-only").run();
        }
        return all.stream().filter(one -> !recipe.leftOut().contains(one.name)).toList();
    }

    /// Lists a recipe's packages with all dependencies, and retries once after `apt-get update`.
    private List<Archive> resolve(Recipe recipe, Consumer<String> progress) throws IOException {
        try {
            return listWithDependencies(recipe);
        } catch (IOException unknown) {
            // A new machine has no package lists yet.
            progress.accept("fetching apt's package lists");
            HostProgram.of("apt-get", "-qq", "update").run();
            return listWithDependencies(recipe);
        }
    }

    /// Queries apt for the recipe's packages and all dependencies, without downloading.
    private List<Archive> listWithDependencies(Recipe recipe) throws IOException {
        List<Archive> archives = new ArrayList<>();
        // Apt lists only packages that it has not downloaded, so it gets a directory that stays empty.
        Set<String> lines = new TreeSet<>(aptInstallCommand(recipe, "none", "--print-uris")
                .output()
                .lines()
                .filter(line -> line.startsWith("'"))
                .toList());
        for (String line : lines) {
            archives.add(Archive.of(line, directory.resolve("archives")));
        }
        archives.sort((one, other) -> one.file.compareTo(other.file));
        return archives;
    }

    /// Builds an `apt-get install` command for the recipe's packages, using the private cache.
    ///
    /// @param action the option `--download-only` or `--print-uris`
    private HostProgram aptInstallCommand(Recipe recipe, String archiveDirectory, String action) {
        List<String> words = new ArrayList<>(List.of(
                "apt-get",
                "-qq",
                "-y",
                "-o",
                "Dir::State::status=" + directory.resolve("status"),
                "-o",
                "Dir::Cache::archives=" + directory.resolve(archiveDirectory) + "/",
                "-o",
                // Without a cache of its own, each call would read all package lists again.
                "Dir::Cache::pkgcache=" + directory.resolve("pkgcache.bin"),
                "-o",
                "APT::Install-Recommends=false",
                "-o",
                "APT::Sandbox::User=root",
                "-o",
                "Debug::NoLocking=true",
                action,
                "install",
                recipe.mainPackage()));
        words.addAll(recipe.others());
        return new HostProgram(words);
    }
}
