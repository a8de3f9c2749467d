package io.panal.api.setting;

import io.panal.api.reason.LabelText;
import io.panal.api.text.Printable;

/// The reason why an `io.panal.*` label is rejected or has no effect.
///
/// @param part the part of an object that has the label, such as `volume data`; empty for the object's own labels
public record LabelError(String part, String label, String reason) {
    /// Limits the part and the label in a message, because a user has chosen them.
    private static final int NAME_CHARACTERS_MAX = 300;

    /// Returns a copy attributed to a part of the object, such as `volume data`.
    public LabelError withPart(String other) {
        return new LabelError(other, label, reason);
    }

    /// Formats the error for users as `PART: label KEY: REASON`.
    public String message() {
        String ofLabel = LabelText.OF_LABEL.format(Printable.line(label, NAME_CHARACTERS_MAX), reason);
        return part.isEmpty() ? ofLabel : Printable.line(part, NAME_CHARACTERS_MAX) + ": " + ofLabel;
    }
}
