package io.panal.node.engine.cluster;

import io.panal.core.manager.control.Command;
import io.panal.core.model.Deployment;
import io.panal.core.model.ServiceSpec;
import io.panal.http.Call;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Finds out which requests belong to one `docker stack deploy`. That client (20.10 to 29) lists the stack's
/// services, and then writes each one of the file, all on one connection.
final class StockDeployments {
    private static final String STACK = "com.docker.stack.namespace";
    private static final Pattern OF_STACK = Pattern.compile("\"" + Pattern.quote(STACK) + "=([^\"]+)\"");

    private StockDeployments() {}

    /// Begins a deployment if the request lists the services of a stack.
    static void note(Call call, Supplier<String> freshName) {
        if (call.path().equals("/services")) {
            OF_STACK.matcher(call.query().text("filters"))
                    .results()
                    .findFirst()
                    .ifPresent(stack -> call.exchange().remember(freshName.get() + " " + stack.group(1)));
        }
    }

    /// Leaves commands about other things unchanged.
    static Command added(Command command, Call call) {
        if (command instanceof Command.CreateService create) {
            return find(call, create.spec())
                    .<Command>map(create::withDeployment)
                    .orElse(command);
        }
        if (command instanceof Command.UpdateService update) {
            return find(call, update.spec())
                    .<Command>map(update::withDeployment)
                    .orElse(command);
        }
        return command;
    }

    private static Optional<Deployment> find(Call call, ServiceSpec spec) {
        return call.exchange()
                .remembered()
                .map(text -> text.split(" ", 2))
                .filter(words -> words[1].equals(spec.labels().get(STACK))
                        && call.query().first("companions").isEmpty())
                .map(words -> Deployment.unlisted(words[0]));
    }
}
