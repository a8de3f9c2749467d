package io.panal.program.web;

import io.panal.client.session.CommandFailure;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import io.panal.web.play.SessionRecord;
import java.io.IOException;

/// Finds the playground session that a command line argument names.
final class SessionLookup {
    private SessionLookup() {}

    /// Returns the playground session with this number, name or key.
    ///
    /// @throws CommandFailure if there is no such session
    static PlaySession require(Playground playground, String text) throws CommandFailure, IOException {
        for (PlaySession candidate : playground.all()) {
            SessionRecord record = candidate.record();
            if (text.equals(Integer.toString(record.number()))
                    || text.equals(record.name())
                    || text.equals(record.key())) {
                return candidate;
            }
        }
        throw CommandFailure.because("there is no session \"%s\": panal play ls lists all sessions".formatted(text));
    }
}
