package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.client.view.ServiceSpecView;
import java.time.Instant;
import java.util.Optional;

/// Writes the label with which a service asks for new anonymous volumes.
public final class VolumeRenewals {
    private static final String KEY = Label.ANONYMOUS_VOLUMES_RENEW.key();

    private VolumeRenewals() {}

    /// Changes a service's spec as `--renew-anon-volumes` does. The number is a time, because the stock client drops
    /// the label, while the swarm remembers its highest value.
    public static void request(ServiceSpecView spec, Instant now) {
        String previous = spec.labels().getOrDefault(KEY, "");
        long least = previous.matches("[0-9]{1,17}") ? Long.parseLong(previous) + 1 : 0;
        spec.make("Labels").put(KEY, Long.toString(Math.max(least, now.getEpochSecond())));
    }

    /// Copies the label from a service's current spec to a new spec without it, so that it is no difference.
    static void preserve(ServiceSpecView next, ServiceSpecView current) {
        if (!next.labels().containsKey(KEY)) {
            Optional.ofNullable(current.labels().get(KEY))
                    .ifPresent(value -> next.make("Labels").put(KEY, value));
        }
    }
}
