package io.panal.volumes.backup;

import io.panal.core.codec.Codec;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;

/// Saves the swarm's state in a repository, and reads it back.
///
/// The state contains all secrets, the authority's key and the unlock key, so it goes through pipes and never into a
/// file. Only the repository's password protects it.
public final class SwarmBackups {
    private static final String TAG = "swarm";
    private static final String OF_SWARM = "swarm=";
    private static final String FILE = "swarm-state";

    private SwarmBackups() {}

    /// @param keep the rules of retention, for this swarm's snapshots
    public static Saved save(Restic restic, View view, Map<String, Integer> keep)
            throws IOException, InterruptedException {
        String own = OF_SWARM + view.cluster().orElseThrow().id();
        restic.create();
        Restic.Content state = to -> {
            try (JsonGenerator generator = Codec.BINARY
                    .writer()
                    .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .createGenerator(to)) {
                Snapshot.write(view, generator);
            }
        };
        return Saved.retaining(restic, restic.save(FILE, state, List.of(TAG, own)), own, keep);
    }

    /// Oldest first.
    public static List<Backup> list(Restic restic) throws IOException, InterruptedException {
        return restic.list(TAG);
    }

    /// @param wanted an id; empty for the newest
    public static Backup find(Restic restic, String wanted) throws IOException, InterruptedException {
        List<Backup> all = list(restic);
        if (wanted.isEmpty()
                && all.stream().map(each -> each.tag(OF_SWARM)).distinct().count() > 1) {
            throw new IOException(
                    "the repository has backups of several swarms: name a snapshot. `panal swarm restore --list` shows them");
        }
        return Backup.among(all, wanted)
                .orElseThrow(() -> new IOException(
                        all.isEmpty()
                                ? "the repository has no backup of a swarm: check RESTIC_REPOSITORY"
                                : "the repository has no such snapshot: `panal swarm restore --list` shows them"));
    }

    public static View read(Restic restic, Backup backup) throws IOException, InterruptedException {
        try {
            return Snapshot.read(restic.read(backup, FILE));
        } catch (JacksonException | IllegalStateException | Codec.Malformed unreadable) {
            throw new IOException(
                    "cannot read snapshot %s: name an older one, or install the release of Panal that made it"
                            .formatted(backup.id()),
                    unreadable);
        }
    }
}
