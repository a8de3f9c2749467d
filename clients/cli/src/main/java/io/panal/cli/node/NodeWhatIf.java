package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.api.template.GoTemplate;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.ForecastView;
import io.panal.client.view.NodeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Implements `node what-if`, which forecasts the effects of a node's failure or drain.
final class NodeWhatIf implements Subcommand.Action {
    /// The exit code for a forecast outage. Exit code 1 is taken: every command uses 1 for a failed request.
    private static final int OUTAGE_EXIT_CODE = 2;

    private static final CommandUsage USAGE = CommandUsage.of(
            "panal node what-if",
            "[OPTIONS] [NODE]",
            "Say what happens if a node dies now, or list the single points of failure",
            """
            --drain   Ask about a drain instead of a death
            --format string   Print 'json', or use a Go template; one line for each node
            --strict   Exit with status 2 also for warnings
            """,
            new CommandUsage.Arity(0, 1, false));

    private NodeWhatIf() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodeWhatIf());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean isDrain = arguments.isOn("drain");
        boolean isOfAll = arguments.operands().isEmpty();
        String format = arguments.text("format");
        GoTemplate template = FormatTemplates.parse(format);
        List<ForecastView> forecasts = isOfAll
                ? fetchAllForecasts(isDrain, session)
                : List.of(fetchForecast(arguments.operand(0), isDrain, session.engine()));
        if (forecasts.isEmpty()) {
            throw unsupportedDaemonError();
        }
        if (format.isEmpty()) {
            forecasts.stream()
                    .filter(forecast -> !isOfAll || !isHarmless(forecast))
                    .forEach(forecast -> session.out().println(formatForecast(forecast, isDrain)));
            session.out().println(isOfAll ? summary(forecasts, isDrain) : verdict(forecasts.getFirst(), isDrain));
            if (forecasts.getFirst().isPartial()) {
                session.out().println("This covers only the stacks that you may see.");
            }
        } else {
            forecasts.forEach(forecast -> session.out()
                    .println(format.equals("json") ? Json.compact(forecast.map()) : template.render(forecast.map())));
        }
        return forecasts.stream()
                        .allMatch(forecast -> arguments.isOn("strict") ? isHarmless(forecast) : forecast.survives())
                ? 0
                : OUTAGE_EXIT_CODE;
    }

    /// Prints the harmful effects of draining a node to stderr. Never prompts the user, and never prevents the
    /// drain.
    static void warnOfDrain(String id, Session session) throws CommandFailure, IOException {
        try {
            ForecastView forecast =
                    new ForecastView(session.engine().get(path(id, true).with("brief", true)));
            if (!isHarmless(forecast)) {
                session.err()
                        .print("With %s drained:\n%s".formatted(forecast.hostname(), formatConsequences(forecast)));
            }
        } catch (RefusedException refused) {
            if (!refused.isNotFound()) {
                session.err().println("Could not ask what the drain will do. " + refused.getMessage());
            }
        }
        session.err().flush();
    }

    /// Returns the request path for the forecast of a node's failure or drain.
    private static RequestPath path(String id, boolean isDrain) {
        return RequestPath.of(Operation.NODE_WHAT_IF, id).with("drain", isDrain);
    }

    /// Fetches the predicted effects of a node's failure or drain. Throws if the node is unknown or the daemon is
    /// too old.
    private static ForecastView fetchForecast(String reference, boolean isDrain, EngineClient engine)
            throws CommandFailure, IOException {
        String name = NodeCommands.resolveSelf(engine, reference);
        Optional<ForecastView> forecast = find(path(name, isDrain), engine);
        if (forecast.isEmpty()) {
            // Throws the daemon's error if the 404 was caused by an unknown node.
            NodeView _ = NodeCommands.inspect(engine, name);
            throw unsupportedDaemonError();
        }
        return forecast.get();
    }

    /// Fetches a forecast for each node that is not down. One request per node lets other clients' requests
    /// interleave, and leaves no work behind after an interrupt.
    private static List<ForecastView> fetchAllForecasts(boolean isDrain, Session session)
            throws CommandFailure, IOException {
        List<NodeView> nodes = NodeView.listOf(session.engine().list(Operation.NODE_LIST));
        List<ForecastView> forecasts = new ArrayList<>();
        for (NodeView node : nodes) {
            if (!node.state().equals("down")) {
                find(path(node.id(), isDrain).with("brief", true), session.engine())
                        .ifPresent(forecasts::add);
            }
            if (session.isTerminal()) {
                session.out().print("%d of %d nodes\r".formatted(forecasts.size(), nodes.size()));
                session.out().flush();
            }
        }
        session.out().print(session.isTerminal() ? "\033[K" : "");
        forecasts.sort(Comparator.comparing(forecast -> forecast.hostname(), Text.NATURAL));
        return forecasts;
    }

    /// Sends a GET request and returns the response; empty for status 404.
    private static Optional<ForecastView> find(RequestPath path, EngineClient engine) throws IOException {
        try {
            return Optional.of(new ForecastView(engine.get(path)));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private static CommandFailure unsupportedDaemonError() {
        return CommandFailure.because("this daemon cannot say what would happen: ask a manager of Panal");
    }

    /// Returns whether a node's failure or drain is predicted to cause neither outages nor warnings.
    private static boolean isHarmless(ForecastView forecast) {
        return forecast.consequences().stream()
                .allMatch(consequence -> consequence.severity().equals("note"));
    }

    /// Formats the predicted effects of one node's failure or drain, with a heading.
    private static String formatForecast(ForecastView forecast, boolean isDrain) {
        String lines = formatConsequences(forecast);
        return "If %s %s now:\n%s"
                .formatted(
                        forecast.hostname(),
                        isDrain ? "is drained" : "dies",
                        lines.isEmpty() ? "  nothing changes\n" : lines);
    }

    /// Formats each predicted effect of losing a node, with severity and any remedy.
    private static String formatConsequences(ForecastView forecast) {
        var text = new StringBuilder();
        for (ForecastView.Consequence consequence : forecast.consequences()) {
            String object = (consequence.objectType() + " " + consequence.objectName()).strip();
            text.append("  %-9s %s: %s\n".formatted(consequence.severity(), object, consequence.effect()));
            if (!consequence.remedy().isEmpty()) {
                text.append("            -> %s\n".formatted(consequence.remedy()));
            }
        }
        return text.toString();
    }

    /// Returns one sentence on whether a node's failure or drain would cause an outage.
    private static String verdict(ForecastView forecast, boolean isDrain) {
        if (forecast.survives()) {
            return isHarmless(forecast)
                    ? "Nothing that works now stays out of service."
                    : "Nothing that works now stays out of service, but see the warnings.";
        }
        return forecast.hostname()
                + (isDrain ? " cannot be drained without an outage." : " is a single point of failure.");
    }

    /// Returns the closing line, which names the nodes whose failure or drain would cause an outage.
    private static String summary(List<ForecastView> forecasts, boolean isDrain) {
        List<String> names = forecasts.stream()
                .filter(forecast -> !forecast.survives())
                .map(forecast -> forecast.hostname())
                .toList();
        return "%s: %s (%d of %d nodes that are up)."
                .formatted(
                        isDrain ? "Nodes whose drain is an outage" : "Single points of failure",
                        names.isEmpty() ? "none" : String.join(", ", names),
                        names.size(),
                        forecasts.size());
    }
}
