package io.panal.web.play;

import io.panal.http.HttpRefusal;

/// Who has created a session with the students' link. Both parts are the student's own claim.
///
/// @param id   chosen at random by the browser; an address would be the same for a whole class behind one router
/// @param name the name for the teacher
public record Student(String id, String name) {
    private static final int FIELD_LENGTH_MAX = 80;

    /// @throws HttpRefusal 400 unless both are one short line
    public static Student of(String id, String name) throws HttpRefusal {
        if (!isShortSingleLine(name.strip())) {
            throw new HttpRefusal(400, "a student's name must have 1 to %d characters, in one line".formatted(FIELD_LENGTH_MAX));
        }
        if (!isShortSingleLine(id)) {
            throw new HttpRefusal(400, "a student's id must have 1 to %d characters, in one line".formatted(FIELD_LENGTH_MAX));
        }
        return new Student(id, name.strip());
    }

    private static boolean isShortSingleLine(String text) {
        return !text.isEmpty() && text.length() <= FIELD_LENGTH_MAX && text.chars().noneMatch(Character::isISOControl);
    }
}
