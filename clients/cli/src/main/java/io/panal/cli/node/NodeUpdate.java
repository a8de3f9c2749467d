package io.panal.cli.node;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.NodeView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Implements `node update`, which changes a node's role, availability or labels, and warns about the effects of a
/// drain.
final class NodeUpdate implements Subcommand.Action {
    private static final CommandUsage USAGE =
            CommandUsage.of("panal node update", "[OPTIONS] NODE", "Update a node", """
            --availability string   Availability of the node ("active", "pause", "drain")
            --label-add list   Add or update a node label ("key=value")
            --label-rm list   Remove a node label if exists
            --role string   Role of the node ("worker", "manager")
            """, CommandUsage.Arity.ONE);

    private NodeUpdate() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodeUpdate());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String reference = arguments.operand(0);
        NodeView node = NodeCommands.inspect(session.engine(), reference);
        JsonObject spec = node.spec();
        if (arguments.has("role")) {
            spec.put("Role", arguments.text("role"));
        }
        if (arguments.has("availability")) {
            spec.put("Availability", arguments.text("availability"));
        }
        JsonObject labels = spec.make("Labels");
        for (String label : arguments.all("label-add")) {
            int equals = label.indexOf('=');
            labels.put(equals < 0 ? label : label.substring(0, equals), equals < 0 ? "" : label.substring(equals + 1));
        }
        for (String key : arguments.all("label-rm")) {
            if (!labels.map().containsKey(key)) {
                throw CommandFailure.because("key " + key + " doesn't exist in node's labels");
            }
            labels.map().remove(key);
        }
        if (arguments.text("availability").equals("drain") && session.engine().isPanal()) {
            NodeWhatIf.warnOfDrain(node.id(), session);
        }
        send(session.engine(), node);
        session.out().println(reference);
        if (arguments.text("availability").equals("drain") && node.hasMembers()) {
            var filters = Map.of("node", List.of(node.id()), "desired-state", List.of("running"));
            session.out().flush();
            for (TaskView task : TaskView.listOf(
                    session.engine().list(RequestPath.of(Operation.TASK_LIST).filters(filters)))) {
                if (task.hasState(TaskState.RUNNING) && !task.error().isEmpty()) {
                    session.err().println("Do not switch the node off yet: a task on it %s.".formatted(task.error()));
                }
            }
        }
        return 0;
    }

    /// Sends a node's changed spec with the version that was read.
    static void send(EngineClient engine, NodeView node) throws IOException {
        RequestPath query = RequestPath.of(Operation.NODE_UPDATE, node.id()).with("version", node.version());
        engine.post(query, node.spec().map());
    }
}
