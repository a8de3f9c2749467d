package io.panal.cli.command;

import io.panal.client.engine.RefusedException;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Applies an action to several objects, and continues after an error.
public final class OneByOne {
    private OneByOne() {}

    /// The action on one object.
    public interface ObjectAction {
        void apply(String reference) throws CommandFailure, IOException;
    }

    /// @return 0, the exit code
    /// @throws CommandFailure after the last object, with a line for each error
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
