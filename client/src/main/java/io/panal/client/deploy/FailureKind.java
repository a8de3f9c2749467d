package io.panal.client.deploy;

import io.panal.client.engine.RefusedException;
import java.io.IOException;

/// Why a request failed.
enum FailureKind {
    /// No leader or no connection; a later attempt may succeed.
    NOBODY_THERE,
    /// Another client changed, created or removed the object in the meantime.
    OVERTAKEN,
    /// A later attempt fails too.
    REFUSED;

    private static final int CONFLICT = 409;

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
