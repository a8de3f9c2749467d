package io.panal.volumes.backup;

import io.panal.api.codec.Codec;
import io.panal.api.volume.Repositories;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import io.panal.kernel.system.FileTrees;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;

/// Backs up and restores the swarm's state, together with the images that no registry has.
///
/// The state contains all secrets, the CA key and the unlock key, and so passes only through pipes and never into
/// a file. Only the repository's password protects the backup.
public final class SwarmBackups {
    /// The restic tag of snapshots that contain the cluster state.
    private static final String STATE_TAG = "swarm";
    /// The file name of the serialized cluster state within a restic snapshot.
    private static final String STATE_FILE = "swarm-state";
    /// The restic tag of snapshots that contain a container image.
    private static final String IMAGE_SNAPSHOT_TAG = "image";
    /// The prefix of the restic tag with the name of an image that a snapshot contains or needs.
    private static final String IMAGE_NAME_TAG = "image=";
    /// The file name of a container image's tar archive within a restic snapshot.
    private static final String ARCHIVE = "image.tar";

    /// The restic repositories with backups of the cluster state, a separate repository for each swarm.
    private final RepositorySeries series;

    /// A container image to include in a backup of the swarm.
    ///
    /// @param name the image's name with the digest
    /// @param archive the producer of the archive that an [ImageReader] gets on restore
    public record Image(String name, Restic.Content archive) {}

    /// Receives the container images that are restored from a backup of the swarm.
    public interface ImageReader {
        /// Imports a restored image. The archive is deleted after the call.
        ///
        /// @param name the image's name with the digest
        void read(String name, Path archive) throws IOException;
    }

    /// Selects the repositories for the swarm's state, without contacting the server.
    ///
    /// @param root the repository that the user has configured; the state is stored in a repository below
    public SwarmBackups(Repository root, Restic.Setup setup) throws IOException {
        series = new RepositorySeries(root.derive(Repositories.STATE), setup);
    }

    /// Backs up the cluster state and each image that the repository lacks. Then applies the retention rules, and
    /// deletes the images that no remaining state refers to.
    ///
    /// @param keep the retention rules for this swarm's snapshots; empty keeps all
    public BackupResult save(View view, List<Image> images, Map<String, Integer> keep)
            throws IOException, InterruptedException {
        String author = Repositories.author(view.cluster().orElseThrow());
        List<String> tags = new ArrayList<>(List.of(STATE_TAG, Backup.AUTHOR_TAG + author));
        try (Restic restic = series.openForWriting(STATE_TAG, author)) {
            List<Backup> present = images.isEmpty()
                    ? List.of()
                    : restic.list(IMAGE_SNAPSHOT_TAG).backups();
            for (Image image : images) {
                tags.add(IMAGE_NAME_TAG + image.name());
                if (present.stream().noneMatch(backup -> backup.tags().contains(IMAGE_NAME_TAG + image.name()))) {
                    String _ = restic.save(
                            ARCHIVE, image.archive(), List.of(IMAGE_SNAPSHOT_TAG, IMAGE_NAME_TAG + image.name()));
                }
            }
            BackupResult saved = new BackupResult(restic.save(STATE_FILE, to -> write(view, to), tags), "", 0)
                    .applyRetention(() -> restic.applyRetention(STATE_TAG + "," + Backup.AUTHOR_TAG + author, keep));
            return keep.isEmpty() || !saved.notice().isEmpty() ? saved : deleteUnusedImages(restic, saved);
        }
    }

    /// Deletes the images that no state refers to, unless a snapshot cannot be read. A failure only adds a notice
    /// to the returned result, because the new snapshot is valid anyway.
    private static BackupResult deleteUnusedImages(Restic restic, BackupResult saved) throws InterruptedException {
        try {
            Set<String> needed = restic.list(STATE_TAG).requireComplete().stream()
                    .flatMap(state -> state.tagValues(IMAGE_NAME_TAG))
                    .collect(Collectors.toSet());
            restic.forget(restic.list(IMAGE_SNAPSHOT_TAG).requireComplete().stream()
                    .filter(backup -> backup.tagValues(IMAGE_NAME_TAG).noneMatch(needed::contains))
                    .toList());
            return saved;
        } catch (IOException failed) {
            return saved.withNotice("unused images stay until the next backup, because " + failed.getMessage());
        }
    }

    /// Serializes the cluster state to the stream, and leaves the stream open.
    private static void write(View view, OutputStream to) throws IOException {
        try (JsonGenerator generator = Codec.BINARY
                .writer()
                .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .createGenerator(to)) {
            Snapshot.write(view, generator);
        }
    }

    /// Returns all backups of the swarm's state, oldest first. Searches all restic repositories at the backup
    /// location: `PATH`, `PATH+2` and so on.
    public BackupListing list() throws IOException, InterruptedException {
        return series.list(STATE_TAG);
    }

    /// Finds a backup of the swarm's state.
    ///
    /// @param requested a snapshot ID of at least eight digits; empty for the newest backup
    /// @throws IOException if there is no such backup, or the newest is unknown because several swarms have
    ///     backups or a snapshot cannot be read
    public Backup find(String requested) throws IOException, InterruptedException {
        BackupListing listing = list();
        List<Backup> all = listing.backups();
        if (!listing.isComplete() && Backup.findByIdPrefix(all, requested).isEmpty()) {
            throw new IOException(
                    "snapshot %s cannot be read, and may be the newest: to restore another, name one of `panal swarm restore --list FILE`"
                            .formatted(String.join(", ", listing.unreadable())));
        }
        return (requested.isEmpty() ? Backup.newest(all) : Backup.findByIdPrefix(all, requested))
                .orElseThrow(() -> new IOException(
                        all.isEmpty()
                                ? "the repository has no backup of a swarm: check RESTIC_REPOSITORY"
                                : (requested.isEmpty()
                                                ? "the repository has backups of several swarms, as after a drill: name a snapshot."
                                                : "the repository has no such snapshot:")
                                        + " `panal swarm restore --list FILE` shows them"));
    }

    /// Reads the cluster state from a backup, and passes each of the backup's images to a reader.
    ///
    /// @param scratch a new directory, which holds a single image at a time
    /// @param missingImages receives the name of each of the backup's images that has no readable snapshot
    /// @throws IOException if restic fails, or the state cannot be parsed
    public View read(Backup backup, ImageReader images, Path scratch, Consumer<String> missingImages)
            throws IOException, InterruptedException {
        try (var restic = new Restic(series.find(STATE_TAG, backup.id()).repository(), series.setup())) {
            View view = Snapshot.read(restic.read(backup, STATE_FILE));
            List<String> requested = backup.tagValues(IMAGE_NAME_TAG).toList();
            List<Backup> present = requested.isEmpty()
                    ? List.of()
                    : restic.list(IMAGE_SNAPSHOT_TAG).backups();
            for (String name : requested) {
                Optional<Backup> image = present.reversed().stream()
                        .filter(snapshot -> snapshot.tags().contains(IMAGE_NAME_TAG + name))
                        .findFirst();
                if (image.isEmpty()) {
                    missingImages.accept(name);
                    continue;
                }
                try {
                    restic.restore(image.get(), Files.createDirectories(scratch), _ -> {});
                    images.read(name, scratch.resolve(ARCHIVE));
                } finally {
                    FileTrees.delete(scratch);
                }
            }
            return view;
        } catch (JacksonException | IllegalStateException | Codec.Malformed unreadable) {
            throw new IOException(
                    "cannot read snapshot %s: name an older one, or install the release of Panal that made it"
                            .formatted(backup.shortId()),
                    unreadable);
        }
    }
}
