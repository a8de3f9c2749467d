package io.panal.web.lesson;

import java.io.IOException;

/// An invalid course. The message tells its author which file is wrong, and why.
public final class InvalidCourseException extends IOException {
    private static final long serialVersionUID = 1L;

    InvalidCourseException(String message) {
        super(message);
    }
}
