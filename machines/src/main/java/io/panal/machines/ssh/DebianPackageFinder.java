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

/// Finds Panal's Debian package for servers without Panal.
///
/// @param home the installation's directory
public record DebianPackageFinder(Path home) {
    /// Where an installed Panal keeps the package that it creates from its own files.
    private static final Path PACKAGE_CACHE = Path.of("/var/cache/panal/machines");

    /// For the installation that this host's own machines run.
    public static DebianPackageFinder of(MachineSite site) {
        return new DebianPackageFinder(Path.of(site.daemon().getFirst()).resolveSibling("").toAbsolutePath());
    }

    /// The package for an architecture in Debian's naming. An installed Panal creates it from its files; otherwise
    /// this is the newest package beside the program or in the working directory.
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

    /// The installation, the source tree in which it was built, and the working directory.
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
