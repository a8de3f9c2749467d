package io.panal.web.play;

import io.panal.api.reason.RequestText;
import io.panal.http.HttpRefusal;

/// The creator of a session through the students' link. Both fields are unverified claims of the client.
///
/// @param id a random id from the browser; an IP address would be the same for a whole class behind one router
/// @param name the name shown to the teacher
public record Student(String id, String name) {
    /// The maximum number of characters in a student's ID or name.
    private static final int FIELD_LENGTH_MAX = 80;

    /// Validates a student's id and name from a request, and strips whitespace from the name.
    ///
    /// @throws HttpRefusal 400 unless each value is one line of 1 to 80 characters
    public static Student of(String id, String name) throws HttpRefusal {
        if (!isShortSingleLine(name.strip())) {
            throw new HttpRefusal(400, RequestText.INVALID_STUDENT_NAME.format(FIELD_LENGTH_MAX));
        }
        if (!isShortSingleLine(id)) {
            throw new HttpRefusal(400, RequestText.INVALID_STUDENT_ID.format(FIELD_LENGTH_MAX));
        }
        return new Student(id, name.strip());
    }

    /// Returns whether the text has 1 to 80 characters, without control characters.
    private static boolean isShortSingleLine(String text) {
        return !text.isEmpty()
                && text.length() <= FIELD_LENGTH_MAX
                && text.chars().noneMatch(Character::isISOControl);
    }
}
