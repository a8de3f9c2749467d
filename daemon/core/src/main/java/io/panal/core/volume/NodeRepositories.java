package io.panal.core.volume;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.volume.Repositories;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes the settings with which a node opens a volume's repository.
public final class NodeRepositories {
    /// Matches the lines with which a server's other repositories could be deleted.
    private static final Pattern SERVER_KEY =
            Pattern.compile("(?m)^(AWS_ACCESS_KEY_ID|AWS_SECRET_ACCESS_KEY|AWS_SESSION_TOKEN|SFTP_PRIVATE_KEY)=.+");

    private NodeRepositories() {}

    /// Returns the settings for a node's order, in Base64; an empty string if the secret is missing. A worker gets a
    /// permit in place of the server's key.
    public static String settingsFor(RepositoryPermit.Use use, Id<Node> node, View view) {
        Optional<Secret> secret = view.secrets().find(use.secret());
        if (secret.isEmpty()) {
            return "";
        }
        String settings =
                Repositories.deriveSettings(Repositories.decode(secret.get()), Repositories.pathOf(use.volume()));
        Matcher keys = SERVER_KEY.matcher(settings);
        Optional<RepositoryPermit.Route> route =
                keys.find() ? RepositoryPermit.issue(use, node, view) : Optional.empty();
        return Repositories.encode(route.map(Codec.JSON::write)
                .map(json -> "%s%s=%s\n"
                        .formatted(
                                keys.replaceAll("$1=relayed"),
                                Repositories.RELAY,
                                new String(json, StandardCharsets.UTF_8).strip()))
                .orElse(settings));
    }
}
