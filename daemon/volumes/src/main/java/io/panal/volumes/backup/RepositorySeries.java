package io.panal.volumes.backup;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.IntStream;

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
    /// first. A user waits for the list, so a busy server gets no more time than a silent one.
    ///
    /// @throws IOException if restic fails, or none of the repositories exists
    public BackupListing list(String tag) throws IOException, InterruptedException {
        var impatient = new RepositorySeries(first, setup.withConnectionWait(setup.responseTimeout()));
        return merge(impatient.listAll(tag).values());
    }

    /// Lists all repositories. Those that every search reaches are asked at once, except on an SFTP server, which
    /// may allow only a few connections.
    private SortedMap<Integer, BackupListing> listAll(String tag) throws IOException, InterruptedException {
        if (first.isSftp()) {
            return search(tag, _ -> false);
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Optional<BackupListing>>> early = IntStream.rangeClosed(1, GAP_MAX + 1)
                    .mapToObj(number -> threads.submit(() -> listIfPresent(first.withNumber(number), tag)))
                    .toList();
            try {
                return search(
                        number -> number <= early.size()
                                ? await(early.get(number - 1))
                                : listIfPresent(first.withNumber(number), tag),
                        _ -> false);
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private static Optional<BackupListing> await(Future<Optional<BackupListing>> listing)
            throws IOException, InterruptedException {
        try {
            return listing.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IllegalStateException("could not list a repository", failed);
        }
    }

    /// Finds a backup snapshot by tag and ID prefix, in the restic repositories `PATH`, `PATH+2` and so on. Throws
    /// without a unique match.
    LocatedBackup find(String tag, String snapshot) throws IOException, InterruptedException {
        // A whole ID is unique, so the further repositories need no search.
        var listings = search(
                tag,
                listing -> listing.backups().stream()
                        .anyMatch(backup -> backup.id().equals(snapshot)));
        BackupListing all = merge(listings.values());
        Backup requested = Backup.findByIdPrefix(all.backups(), snapshot)
                .orElseThrow(() -> new IOException("%s has no snapshot %.8s with the tag %s%s"
                        .formatted(first, snapshot, tag, all.isComplete() ? "" : "; " + all.warning())));
        return listings.entrySet().stream()
                .filter(entry -> entry.getValue().backups().stream()
                        .anyMatch(backup -> backup.id().equals(requested.id())))
                .map(entry -> new LocatedBackup(first.withNumber(entry.getKey()), requested))
                .findFirst()
                .orElseThrow();
    }

    /// Lists the snapshots with a tag in the existing repositories, up to the first whose listing ends the search.
    ///
    /// @return the listings by the repository's number
    private SortedMap<Integer, BackupListing> search(String tag, Predicate<BackupListing> endsSearch)
            throws IOException, InterruptedException {
        return search(number -> listIfPresent(first.withNumber(number), tag), endsSearch);
    }

    /// Lists the repository with a number; empty if it does not exist.
    private interface Lister {
        Optional<BackupListing> list(int number) throws IOException, InterruptedException;
    }

    private static SortedMap<Integer, BackupListing> search(Lister lister, Predicate<BackupListing> endsSearch)
            throws IOException, InterruptedException {
        SortedMap<Integer, BackupListing> listings = new TreeMap<>();
        for (int number = 1, gap = 0; gap < GAP_MAX && number <= NUMBER_MAX; number++) {
            Optional<BackupListing> listing = lister.list(number);
            gap = listing.isEmpty() ? gap + 1 : 0;
            if (listing.isPresent()) {
                listings.put(number, listing.get());
                if (endsSearch.test(listing.get())) {
                    break;
                }
            }
        }
        return listings;
    }

    /// Joins the listings of several repositories, gives each snapshot its verdict, and throws if there is none.
    private BackupListing merge(Collection<BackupListing> listings) throws IOException {
        if (listings.isEmpty()) {
            throw new IOException(first + " " + ResticFailure.MISSING.explanation());
        }
        List<Backup> backups = listings.stream()
                .flatMap(listing -> listing.backups().stream())
                .sorted(Comparator.comparing(Backup::time))
                .toList();
        List<CheckRecord> checks =
                listings.stream().flatMap(listing -> listing.checks().stream()).toList();
        return new BackupListing(
                CheckRecord.applyTo(backups, checks),
                listings.stream()
                        .flatMap(listing -> listing.unreadable().stream())
                        .toList());
    }

    /// Returns a repository's snapshots with a tag, or empty if the repository does not exist.
    private Optional<BackupListing> listIfPresent(Repository repository, String tag)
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
        Predicate<BackupListing> isOwn =
                listing -> listing.backups().stream().map(Backup::author).anyMatch(author::equals);
        SortedMap<Integer, BackupListing> listings = search(tag, isOwn);
        if (!listings.isEmpty() && isOwn.test(listings.lastEntry().getValue())) {
            return new Restic(first.withNumber(listings.lastKey()), setup);
        }
        int free = IntStream.rangeClosed(1, NUMBER_MAX)
                .filter(number -> !listings.containsKey(number)
                        || Objects.requireNonNull(listings.get(number)).backups().stream()
                                .map(Backup::author)
                                .allMatch(String::isEmpty))
                .findFirst()
                .orElseThrow(
                        () -> new IOException("%s has the backups of %d other swarms: delete those of previous drills"
                                .formatted(first, NUMBER_MAX)));
        try (var restic = new Restic(first.withNumber(free), setup)) {
            restic.create();
        }
        return new Restic(first.withNumber(free), setup);
    }
}
