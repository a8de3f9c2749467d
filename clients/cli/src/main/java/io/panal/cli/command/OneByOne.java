package io.panal.cli.command;

import io.panal.client.engine.RefusedException;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Applies an action to several objects, and continues after an error.
public final class OneByOne {
    private OneByOne() {}

    /// An action that a command applies to each object named on the command line.
    public interface ObjectAction {
        /// Applies the action to the object with this name or ID.
        void apply(String reference) throws CommandFailure, IOException;
    }

    /// Applies the action to each object in order, continuing when the daemon rejects a request.
    ///
    /// @return the exit code 0
    /// @throws CommandFailure after the last object, with one line per rejection
    public static int run(List<String> references, ObjectAction action) throws CommandFailure, IOException {
        List<String> errors = new ArrayList<>();
        for (String reference : references) {
            try {
                action.apply(reference);
            } catch (RefusedException refused) {
                errors.add(String.valueOf(refused.getMessage()));
            }
        }
        if (!errors.isEmpty()) {
            throw CommandFailure.because(String.join("\n", errors));
        }
        return 0;
    }
}
