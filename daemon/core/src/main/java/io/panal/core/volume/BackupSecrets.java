package io.panal.core.volume;

import io.panal.api.model.Secret;
import io.panal.api.model.VolumeSettings;
import io.panal.api.volume.Repositories;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.Map;
import java.util.Optional;

/// Decides which secrets must stay because they may be the only copy of the password and credentials of backups.
public final class BackupSecrets {
    private BackupSecrets() {}

    /// Returns whether the swarm or a volume names the secret as its repository, or backups were made with the
    /// secret that no other secret is known to open.
    public static boolean isNeeded(Secret secret, View view) {
        return isNamedByLabel(secret, view) || (secret.hasBackups() && !hasSuccessor(secret, view));
    }

    /// Returns the secret marked as opening backups; empty if it is marked already, or a node could not read the
    /// mark.
    public static Optional<Secret> markIfPossible(Secret secret, View view) {
        if (secret.hasBackups()) {
            return Optional.empty();
        }
        Secret marked = secret.markHasBackups();
        return view.findNodeTooOldFor(marked).isPresent() ? Optional.empty() : Optional.of(marked);
    }

    /// Returns whether the label `io.panal.backup.to` of the swarm or of a volume names the secret. A volume keeps
    /// its labels when its services are removed.
    private static boolean isNamedByLabel(Secret secret, View view) {
        return resolvesTo(secret, new VolumeSettings(view.settings()).repository(), Map.of(), view)
                || view.findSecretReferrers(Kind.VOLUME, secret.spec().name()).stream()
                        .anyMatch(volume ->
                                resolvesTo(secret, VolumeSettings.of(volume).repository(), volume.labels(), view));
    }

    private static boolean resolvesTo(Secret secret, String name, Map<String, String> labels, View view) {
        return !name.isEmpty()
                && view.repositoryNamed(name, labels).map(Secret::id).equals(Optional.of(secret.id()));
    }

    /// Returns whether a secret that has replaced this one has made a backup with the same repository and password,
    /// as after a change of the bucket's key.
    private static boolean hasSuccessor(Secret secret, View view) {
        return view.secrets().all().stream()
                .filter(other -> other.hasBackups() && Repositories.opensSameBackups(secret, other))
                .anyMatch(other ->
                        other.meta().createdAt().isAfter(secret.meta().createdAt()) || isNamedByLabel(other, view));
    }
}
