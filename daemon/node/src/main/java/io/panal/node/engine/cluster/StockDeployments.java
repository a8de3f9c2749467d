package io.panal.node.engine.cluster;

import io.panal.api.model.Deployment;
import io.panal.api.model.ServiceSpec;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import io.panal.http.Call;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Groups the requests of a single `docker stack deploy` into a deployment. The stock client (20.10 to 29) lists
/// the stack's services and then writes each service of the file, all on the same connection.
final class StockDeployments {
    private static final String STACK_LABEL = "com.docker.stack.namespace";
    /// Extracts the stack name from the `filters` parameter of a list request.
    private static final Pattern STACK_FILTER = Pattern.compile("\"" + Pattern.quote(STACK_LABEL) + "=([^\"]+)\"");

    /// The prefix that flags a deployment ID after `docker stack deploy --prune` has removed a service. The ID is
    /// stored on the client's HTTP connection.
    ///
    /// A request to list the stack's services normally begins a new deployment. After pruning, the client lists
    /// the services again, and the flag keeps that request in the same deployment.
    private static final String PRUNING_MARKER = "-";

    private StockDeployments() {}

    /// Detects the start of a `docker stack deploy` by the listing of a stack's services, and stores a deployment
    /// ID on the HTTP connection.
    ///
    /// A listing of the stack's secrets clears the ID, because only `stack rm` lists secrets.
    static void trackListRequest(Call call, Supplier<String> newId) {
        if (!call.path().equals("/services") && !call.path().equals("/secrets")) {
            return;
        }
        STACK_FILTER.matcher(call.query().text("filters")).results().findFirst().ifPresent(stack -> {
            String last = call.exchange().connectionAttribute().orElse("");
            boolean continues = last.startsWith(PRUNING_MARKER) && last.endsWith(" " + stack.group(1));
            String run = continues ? last.substring(PRUNING_MARKER.length()) : newId.get() + " " + stack.group(1);
            call.exchange().setConnectionAttribute(call.path().equals("/services") ? run : " ");
        });
    }

    /// Attributes a service create, update or remove command to the `docker stack deploy` run on the same client
    /// connection. Returns other commands unchanged.
    static Command addDeployment(Command command, Call call, View view) {
        if (command instanceof Command.RemoveService remove
                && remove.deployment().isEmpty()) {
            ServiceSpec spec = view.services().require(remove.id()).spec();
            Optional<Deployment> run = find(call, spec);
            run.ifPresent(found -> call.exchange()
                    .setConnectionAttribute(
                            PRUNING_MARKER + found.id() + " " + spec.labels().get(STACK_LABEL)));
            return new Command.RemoveService(remove.id(), run);
        }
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

    /// Returns the `docker stack deploy` in progress on the connection, if the service belongs to that stack.
    private static Optional<Deployment> find(Call call, ServiceSpec spec) {
        return call.exchange()
                .connectionAttribute()
                .map(text -> text.split(" ", 2))
                .filter(words -> words[1].equals(spec.labels().get(STACK_LABEL))
                        && call.query().first("deployment").isEmpty())
                .map(words -> Deployment.ofId(words[0].replace(PRUNING_MARKER, "")));
    }
}
