package io.panal.api.setting;

import io.panal.api.text.Printable;

/// The reason why an `io.panal.*` label is rejected or has no effect.
///
/// @param part the part of an object that has the label, such as `volume data`; empty for the object's own labels
public record LabelError(String part, String label, String reason) {
    /// Returns a copy attributed to a part of the object, such as `volume data`.
    public LabelError withPart(String other) {
        return new LabelError(other, label, reason);
    }

    /// Formats the error for users as `PART: label KEY: REASON`.
    public String message() {
        return Printable.line((part.isEmpty() ? "" : part + ": ") + "label " + label, 400) + ": " + reason;
    }
}
