package io.panal.core.volume;

import io.panal.api.Hashes;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Secret;
import io.panal.api.volume.Repositories;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Creates and compares the snapshot tags that show whether the secrets of a volume's services have changed since
/// a backup.
///
/// Each tag has an HMAC of a secret's content. The key is derived from the repository's password and stays on the
/// managers, so not even a node that reads the snapshot can test a guess.
public record SecretTags(Secret repository, String volume) {
    /// Matches a backup snapshot's tag `secret=NAME:HMAC`, and captures the name and the HMAC.
    private static final Pattern TAG = Pattern.compile("secret=([\\w.-]{1,255}):([0-9a-f]{32})");
    /// Limits the secrets whose HMACs are recorded as tags of a backup snapshot.
    private static final int SECRETS_MAX = 64;

    /// The size of the largest secret that is hashed to detect changes since a backup. Passwords and keys are
    /// smaller, and the leader must not spend time on hashing large files.
    private static final int CHARACTERS_MAX = 1 << 14;

    /// Returns the snapshot tags that fingerprint the secrets of the volume's services, so that changes after a
    /// backup can be detected. Each tag is `secret=NAME:HMAC`, for at most 64 secrets.
    public List<String> currentTags(View view) {
        return mountedSecrets(view)
                .limit(SECRETS_MAX)
                .map(secret -> "secret=%s:%s".formatted(secret.spec().name(), contentHmac(secret)))
                .toList();
    }

    /// Returns the names of the secrets whose content has changed since the backup with these tags.
    ///
    /// Compares with the secrets of the volume's services. If no service mounts the volume yet, compares with the
    /// secrets of the same names.
    public List<String> changedSince(List<String> tags, View view) {
        List<String> present = mountedSecrets(view).map(this::contentHmac).toList();
        return tags.stream()
                .map(TAG::matcher)
                .filter(Matcher::matches)
                .limit(SECRETS_MAX)
                .filter(tag -> view.servicesMounting(volume).isEmpty()
                        ? view.secretNamed(tag.group(1))
                                .filter(secret -> !contentHmac(secret).equals(tag.group(2)))
                                .isPresent()
                        : !present.contains(tag.group(2)))
                .map(tag -> tag.group(1))
                .toList();
    }

    /// Returns the secrets of the services that mount the volume, except secrets too large to hash.
    private Stream<Secret> mountedSecrets(View view) {
        return view.servicesMounting(volume).stream()
                .flatMap(service -> service.spec().taskTemplate().containerSpec().stream())
                .flatMap(container -> container.secrets().stream())
                .map(ContainerSpec.SecretReference::secretId)
                .distinct()
                .flatMap(id -> view.secrets().find(new Id<>(id)).stream())
                .filter(secret -> secret.spec().data().length() <= CHARACTERS_MAX);
    }

    /// Returns a truncated HMAC of a secret's content, with a key derived from the backup repository's password;
    /// empty without a password.
    private String contentHmac(Secret secret) {
        String file = new String(Base64.getDecoder().decode(repository.spec().data()), StandardCharsets.UTF_8);
        // Without a password no backup succeeds, and the node gets nothing that depends on the secret.
        return Repositories.deriveSettings(file, "secrets/" + volume)
                .lines()
                .filter(line -> line.matches(Repositories.PASSWORD + "=[0-9a-f]+"))
                .findFirst()
                .map(key -> Hashes.hmacHex(key, secret.spec().data()).substring(0, 32))
                .orElse("");
    }
}
