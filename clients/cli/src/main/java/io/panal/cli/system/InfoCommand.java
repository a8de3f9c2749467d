package io.panal.cli.system;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.engine.UnreachableException;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.InfoView;
import java.io.IOException;
import java.util.List;

/// Implements `panal info`, which prints information about the client, the daemon and the swarm.
public final class InfoCommand implements Subcommand.Action {
    private InfoCommand() {}

    /// Returns the command `panal info`.
    public static Subcommand command() {
        return new Subcommand.Leaf(
                new CommandUsage(
                        "panal info",
                        "[OPTIONS]",
                        "Display system-wide information",
                        List.of("panal system info", "panal info"),
                        CommandUsage.INSPECT_FORMAT,
                        CommandUsage.Arity.NONE),
                new InfoCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        InfoView info = new InfoView(JsonObject.empty());
        String unreachable = "";
        try {
            info = session.engine().info();
        } catch (UnreachableException noDaemon) {
            unreachable = String.valueOf(noDaemon.getMessage());
        }
        String format = arguments.text("format");
        if (format.isEmpty()) {
            session.out().print(formatInfo(info, ClientInfo.of("", session), unreachable));
        } else {
            info.put(
                    "ClientInfo", ClientInfo.of("", session).put("Debug", false).put("Plugins", List.of()));
            info.clientInfo().map().remove("ApiVersion");
            String template = format.equals("json") ? "{{json .}}" : format;
            session.out().print(FormatTemplates.parse(template).render(info.map()) + "\n");
        }
        if (!unreachable.isEmpty()) {
            throw CommandFailure.because(format.isEmpty() ? "errors pretty printing info" : unreachable);
        }
        warn(info, session);
        return 0;
    }

    /// Prints the warnings of the daemon's `/info` response to stderr.
    private static void warn(InfoView info, Session session) {
        session.out().flush();
        for (String warning : info.warnings()) {
            session.err().println(warning);
        }
    }

    /// Formats the default output of `panal info`. A non-empty `connectionError` replaces the server section.
    private static String formatInfo(InfoView info, JsonObject client, String connectionError) {
        var lines = new Lines();

        lines.add("Client:");
        lines.add(" Version:    " + client.text("Version"));
        lines.add(" Context:    " + client.text("Context"));
        lines.add(" Debug Mode: false");
        lines.add("");
        lines.add("Server:");
        if (connectionError.isEmpty()) {
            DaemonInfo.append(lines, info);
        } else {
            lines.add("ERROR: " + connectionError);
        }
        return lines.text();
    }
}
