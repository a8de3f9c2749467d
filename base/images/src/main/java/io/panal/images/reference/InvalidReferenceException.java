package io.panal.images.reference;

import java.io.Serial;

/// Signals that a string is not a valid image reference or digest. The message matches docker's.
public final class InvalidReferenceException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    InvalidReferenceException(String message) {
        super(message);
    }
}
