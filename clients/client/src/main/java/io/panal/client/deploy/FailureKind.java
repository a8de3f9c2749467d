package io.panal.client.deploy;

import io.panal.client.engine.RefusedException;
import java.io.IOException;

/// Classifies a failed request by whether a retry can succeed.
enum FailureKind {
    /// A transient failure: there is no leader or no connection, so a retry may succeed.
    NOBODY_THERE,
    /// A conflict: another client changed, created or removed the object in the meantime.
    OVERTAKEN,
    /// A permanent rejection: a retry would fail too.
    REFUSED;

    /// The HTTP status `409 Conflict`.
    private static final int CONFLICT = 409;

    /// Classifies a failed Engine API request as transient, conflicting or permanent.
    static FailureKind of(IOException failure) {
        if (!(failure instanceof RefusedException refused)) {
            return NOBODY_THERE;
        }
        return switch (refused.kind()) {
            case UNAVAILABLE -> NOBODY_THERE;
            case OUT_OF_SEQUENCE -> OVERTAKEN;
            case NO_MANAGER, CONTENT_CHANGED, NO_ADDRESS -> REFUSED;
            case OTHER -> refused.isNotFound() || refused.status() == CONFLICT ? OVERTAKEN : REFUSED;
        };
    }
}
