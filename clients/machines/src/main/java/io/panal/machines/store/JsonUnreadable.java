package io.panal.machines.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Signals that a machine's JSON is malformed, or that a required field is missing or invalid.
public final class JsonUnreadable extends IOException {
    private static final long serialVersionUID = 1L;

    JsonUnreadable(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
