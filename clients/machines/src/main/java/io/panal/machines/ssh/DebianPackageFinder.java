package io.panal.machines.ssh;

import io.panal.machines.host.HostCommand;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds or builds Panal's Debian package, for installation on servers that lack Panal.
///
/// @param home the directory of the local Panal installation
public record DebianPackageFinder(Path home) {
    /// The directory for the Debian package that is rebuilt from the files of an installed Panal.
    private static final Path PACKAGE_CACHE = Path.of("/var/cache/panal/machines");

    /// Returns a finder for the Panal installation that this host's local machines run.
    public static DebianPackageFinder of(MachineSite site) {
        return new DebianPackageFinder(
                Path.of(site.daemon().getFirst()).resolveSibling("").toAbsolutePath());
    }

    /// Returns the path of Panal's Debian package for an architecture.
    ///
    /// An installed Panal builds the package from the installed files. Otherwise the result is the newest package
    /// beside the program, in the source tree or in the working directory.
    ///
    /// @param architecture the Debian architecture name, such as `amd64`
    /// @throws MachineFailure if no package can be found or built
    public Path find(String architecture) throws IOException {
        var made = buildFromInstallation(architecture);
        if (made.isPresent()) {
            return made.get();
        }
        var places = searchDirectories();
        var found = Optional.<Path>empty();
        var newest = FileTime.fromMillis(0);
        for (var place : places) {
            try (var files = Files.newDirectoryStream(place, "panal_*_%s.deb".formatted(architecture))) {
                for (var file : files) {
                    if (Files.getLastModifiedTime(file).compareTo(newest) > 0) {
                        newest = Files.getLastModifiedTime(file);
                        found = Optional.of(file);
                    }
                }
            }
        }
        return found.orElseThrow(() -> new MachineFailure(
                ("found no package of Panal for %s (panal_*_%1$s.deb in %s). Create one with \"panal package\" in the"
                                + " source tree, or choose one with --panal-package")
                        .formatted(
                                architecture,
                                String.join(
                                        " or ",
                                        places.stream().map(Path::toString).toList()))));
    }

    /// Builds a Debian package with the installation's `pack` script. Returns empty if the script is missing or
    /// the architecture differs.
    private Optional<Path> buildFromInstallation(String architecture) throws IOException {
        var pack = home.resolve("pack");
        if (!Files.isExecutable(pack)) {
            return Optional.empty();
        }
        var facts = HostCommand.run(List.of(pack.toString()), "");
        if (facts.status() != 0 || !facts.output().strip().endsWith(" " + architecture)) {
            return Optional.empty();
        }
        var made = HostCommand.run(List.of(pack.toString(), PACKAGE_CACHE.toString()), "");
        if (made.status() != 0) {
            throw new MachineFailure("cannot create a package from the installed files: "
                    + made.errors().strip());
        }
        return Optional.of(Path.of(made.output().strip()));
    }

    /// Returns the directories to search for a package: the installation, the enclosing source tree, and the
    /// working directory.
    private Set<Path> searchDirectories() {
        var places = new LinkedHashSet<Path>();
        var candidates = new ArrayList<>(List.of(home));
        for (var above = home.getParent(); above != null; above = above.getParent()) {
            if (Files.exists(above.resolve("setup/package.sh"))) {
                candidates.add(above);
            }
        }
        candidates.add(Path.of("").toAbsolutePath());
        candidates.stream().filter(Files::isDirectory).forEach(places::add);
        return places;
    }
}
