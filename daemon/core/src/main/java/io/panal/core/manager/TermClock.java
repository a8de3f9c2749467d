package io.panal.core.manager;

import io.panal.api.model.Stored;
import io.panal.core.SteadyTime;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;

/// Starts the clock of a leader's term.
final class TermClock {
    private TermClock() {}

    /// Creates the term's clock so that timestamps in the cluster state never decrease. If a previous leader's
    /// clock was ahead of the local clock, the term starts at the latest stored timestamp.
    static SteadyTime start(View view, Instant now) {
        Instant latest = now;
        for (Kind<?> kind : Kind.ALL) {
            for (Stored<?> object : view.table(kind).all()) {
                Instant stamp = object.meta().updatedAt();
                latest = stamp.isAfter(latest) ? stamp : latest;
            }
        }
        return new SteadyTime(latest, Duration.between(now, latest));
    }
}
