package io.panal.core.setting;

import io.panal.core.text.Printable;

/// Why a label is refused, or has no effect.
///
/// @param part the part of an object that has the label, such as `volume data`; empty for the object itself
public record LabelError(String part, String label, String reason) {
    public LabelError withPart(String other) {
        return new LabelError(other, label, reason);
    }

    public String message() {
        return Printable.line((part.isEmpty() ? "" : part + ": ") + "label " + label, 400) + ": " + reason;
    }
}
