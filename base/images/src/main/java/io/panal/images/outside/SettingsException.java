package io.panal.images.outside;

import java.io.IOException;
import java.io.Serial;

/// Signals a request that will fail until an administrator changes this host's certificates or proxy settings. The
/// message names the remedy.
public final class SettingsException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    SettingsException(String message) {
        super(message);
    }

    SettingsException(String message, Throwable cause) {
        super(message, cause);
    }
}
