package io.panal.cli.doctor;

import io.panal.client.json.JsonObject;

/// A problem.
///
/// @param what one sentence
/// @param cure a command that solves it, or other advice
/// @param listed its entry in the daemon's list of problems; empty if this command has found it on its host
record Finding(String what, String cure, JsonObject listed) {
    Finding(String what, String cure) {
        this(what, cure, JsonObject.empty());
    }

    boolean isNote() {
        return listed.text("Severity").equals("note");
    }
}
