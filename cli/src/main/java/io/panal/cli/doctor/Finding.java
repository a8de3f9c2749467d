package io.panal.cli.doctor;

import io.panal.client.json.JsonObject;
import java.util.Optional;

/// A problem.
///
/// @param description one sentence
/// @param remedy a command that solves it, or other advice
/// @param listed its entry in the daemon's list of problems; empty if this command has found it on its host
/// @param cause the id of the listed problem from which it follows
record Finding(String description, String remedy, JsonObject listed, Optional<String> cause) {
    Finding(String description, String remedy) {
        this(description, remedy, JsonObject.empty(), Optional.empty());
    }

    boolean isNote() {
        return listed.text("Severity").equals("note");
    }
}
