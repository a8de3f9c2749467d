package io.panal.cli.command;

import io.panal.api.request.Operation;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// An `rm` for several objects, which continues after an error and reports all errors at the end.
public record ObjectRemove(Operation operation) implements Subcommand.Action {
    /// Returns an `rm` command that sends the delete operation for each argument.
    public static Subcommand command(CommandUsage usage, Operation operation) {
        return new Subcommand.Leaf(usage, new ObjectRemove(operation));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> errors = new ArrayList<>();
        for (String reference : arguments.operands()) {
            try {
                RequestPath path = RequestPath.of(operation, reference);
                boolean isForced = operation == Operation.SECRET_REMOVE && arguments.isOn("force");
                session.engine().delete(isForced ? path.with("force", true) : path);
                session.out().println(reference);
            } catch (RefusedException refused) {
                if (refused.isNotFound() && arguments.isOn("force")) {
                    continue;
                }
                errors.add(String.valueOf(refused.getMessage()));
            }
        }
        if (!errors.isEmpty()) {
            // The docker client adds this when it cannot remove a network.
            String end = operation == Operation.NETWORK_REMOVE ? "\nexit status 1" : "";
            throw CommandFailure.because(String.join("\n", errors) + end);
        }
        return 0;
    }
}
