package io.panal.web.lesson;

import java.io.IOException;

/// Signals an invalid course or a failed course script. The message gives the course's author the faulty file and
/// the reason.
public final class InvalidCourseException extends IOException {
    private static final long serialVersionUID = 1L;

    InvalidCourseException(String message) {
        super(message);
    }
}
