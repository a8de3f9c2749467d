package io.panal.cli.doctor;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ProblemView;
import java.util.Optional;

/// A problem that `panal doctor` reports.
///
/// @param description the problem, in one sentence
/// @param remedy a command that fixes the problem, or other advice
/// @param listed the entry in the daemon's list of problems; empty if a local check found the problem
/// @param cause the ID of the listed problem that causes this problem
record Finding(String description, String remedy, ProblemView listed, Optional<String> cause) {
    Finding(String description, String remedy) {
        this(description, remedy, new ProblemView(JsonObject.empty()), Optional.empty());
    }

    /// Returns whether this finding is only informational, and so does not make `panal doctor` fail.
    boolean isNote() {
        return listed.severity().equals("note");
    }
}
