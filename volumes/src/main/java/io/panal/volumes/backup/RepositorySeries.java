package io.panal.volumes.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Searches the numbered restic repositories of a volume or of the swarm's state: `PATH`, `PATH+2` and so on, a
/// separate repository for each swarm that has written there. So a restore drill in a second swarm changes no
/// backup of the first swarm.
///
/// The repositories are numbered because restic cannot list a directory of repositories.
///
/// @param first the first repository, derived from the user's file
public record RepositorySeries(Repository first, Restic.Setup setup) {
    /// Ends the search through the numbered backup repositories (`PATH`, `PATH+2` and so on) after this many
    /// consecutive numbers are missing. Numbers are missing when a user has deleted the repositories of earlier
    /// restore tests.
    private static final int GAP_MAX = 3;

    /// The highest suffix to try when searching the numbered backup repositories `PATH`, `PATH+2` and so on. The
    /// limit prevents an endless search if a server claims that every repository exists.
    private static final int NUMBER_MAX = 50;

    /// A snapshot together with the repository that contains the snapshot.
    record LocatedBackup(Repository repository, Backup backup) {}

    /// Lists the backups with a tag across the numbered restic repositories (`PATH`, `PATH+2` and so on), oldest
    /// first.
    ///
    /// @throws IOException if restic fails, or none of the repositories exists
    public List<Backup> list(String tag) throws IOException, InterruptedException {
        return locateAll(tag).stream().map(LocatedBackup::backup).toList();
    }

    /// Returns the backup snapshots with a tag, oldest first, from all restic repositories of the series `PATH`,
    /// `PATH+2` and so on. Throws if no repository exists.
    List<LocatedBackup> locateAll(String tag) throws IOException, InterruptedException {
        List<LocatedBackup> all = new ArrayList<>();
        boolean exists = false;
        for (int number = 1, gap = 0; gap < GAP_MAX && number <= NUMBER_MAX; number++) {
            Repository repository = first.withNumber(number);
            Optional<List<Backup>> backups = listIfPresent(repository, tag);
            backups.orElse(List.of()).forEach(backup -> all.add(new LocatedBackup(repository, backup)));
            gap = backups.isEmpty() ? gap + 1 : 0;
            exists |= backups.isPresent();
        }
        if (!exists) {
            throw new IOException(first + " " + ResticFailure.MISSING.explanation());
        }
        all.sort(Comparator.comparing(found -> found.backup().time()));
        return all;
    }

    /// Finds a backup snapshot by tag and ID prefix, in the restic repositories `PATH`, `PATH+2` and so on. Throws
    /// without a unique match.
    LocatedBackup find(String tag, String snapshot) throws IOException, InterruptedException {
        List<LocatedBackup> all = locateAll(tag);
        Backup requested = Backup.findByIdPrefix(
                        all.stream().map(LocatedBackup::backup).toList(), snapshot)
                .orElseThrow(() ->
                        new IOException("%s has no snapshot %.8s with the tag %s".formatted(first, snapshot, tag)));
        return all.stream()
                .filter(found -> found.backup().equals(requested))
                .findFirst()
                .orElseThrow();
    }

    /// Returns a repository's snapshots with a tag, or empty if the repository does not exist.
    private Optional<List<Backup>> listIfPresent(Repository repository, String tag)
            throws IOException, InterruptedException {
        try (var restic = new Restic(repository, setup)) {
            return restic.listIfPresent(tag);
        }
    }

    /// Opens the restic repository for this swarm's new backups.
    ///
    /// Prefers the repository with this swarm's snapshots. Otherwise takes the first repository that no other
    /// swarm uses, and creates the repository if missing.
    ///
    /// @param author the identity of this swarm
    Restic openForWriting(String tag, String author) throws IOException, InterruptedException {
        Optional<Repository> free = Optional.empty();
        for (int number = 1, gap = 0; gap < GAP_MAX && number <= NUMBER_MAX; number++) {
            Optional<List<Backup>> backups = listIfPresent(first.withNumber(number), tag);
            List<String> authors =
                    backups.orElse(List.of()).stream().map(Backup::author).toList();
            if (authors.contains(author)) {
                return new Restic(first.withNumber(number), setup);
            }
            free = free.isEmpty() && authors.stream().allMatch(String::isEmpty)
                    ? Optional.of(first.withNumber(number))
                    : free;
            gap = backups.isEmpty() ? gap + 1 : 0;
        }
        if (free.isEmpty()) {
            throw new IOException("%s has the backups of %d other swarms: delete those of previous drills"
                    .formatted(first, NUMBER_MAX));
        }
        try (var restic = new Restic(free.orElseThrow(), setup)) {
            restic.create();
        }
        return new Restic(free.orElseThrow(), setup);
    }
}
