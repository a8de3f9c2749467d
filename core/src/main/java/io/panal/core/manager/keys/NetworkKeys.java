package io.panal.core.manager.keys;

import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Network;
import io.panal.core.model.Network.KeyRing;
import java.util.List;
import java.util.Optional;

/// Creates the keys of encrypted networks, and replaces them regularly.
///
/// Nodes know a key for a whole period before they encrypt with it, and for another period afterwards. Therefore
/// they understand each other even if they learn of a change at different times.
public final class NetworkKeys {
    private NetworkKeys() {}

    /// Nodes get no orders for an encrypted network before it has keys.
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
