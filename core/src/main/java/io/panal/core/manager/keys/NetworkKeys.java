package io.panal.core.manager.keys;

import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Network;
import io.panal.core.model.Network.KeyRing;
import java.util.List;
import java.util.Optional;

/// Generates the keys of encrypted overlay networks, and rotates the keys periodically.
///
/// Nodes hold a key for a whole period before encrypting with the key, and for another period afterwards. Traffic
/// therefore stays decryptable even if nodes learn of a rotation at different times.
public final class NetworkKeys {
    private NetworkKeys() {}

    /// Generates the first keys of each new encrypted network, and rotates keys whose period has ended. Nodes do
    /// not configure an encrypted network without keys.
    public static void reconcile(Turn turn, KeySequence secrets) {
        for (Network network : List.copyOf(turn.view().networks().all())) {
            if (!network.isEncrypted()) {
                continue;
            }
            Optional<KeyRing> present = network.sealing();
            if (present.isEmpty()) {
                turn.put(network.withEncryptionKeys(KeyRing.create(secrets.next(), secrets.next(), turn.now())));
            } else if (!present.get().since().plus(turn.limits().keyPeriod()).isAfter(turn.now())
                    && turn.hasRoomFor(network)) {
                turn.put(network.withEncryptionKeys(present.get().rotate(secrets.next(), turn.now())));
            }
        }
    }
}
