package io.panal.client.deploy;

import io.panal.client.session.Redaction;
import io.panal.client.view.ServiceSpecView;
import java.util.List;
import java.util.Map;

/// Lists what a change has done to a service, for output that may end in a pipeline's log.
public final class ServiceChanges {
    private ServiceChanges() {}

    /// Returns a line for each previous and each new value, without the texts that may be passwords.
    public static List<String> list(ServiceSpecView previous, ServiceSpecView next) {
        return Differences.ofServices(
                CanonicalSpec.of(previous, Map.of()), CanonicalSpec.of(next, Map.of()), Redaction.TEXTS);
    }
}
