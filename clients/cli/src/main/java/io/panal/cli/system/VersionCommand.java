package io.panal.cli.system;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.cli.template.FormatTemplates;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.UnreachableException;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `panal version`, which prints the versions of the client and the daemon.
public final class VersionCommand implements Subcommand.Action {
    private static final DateTimeFormatter BUILD_TIME_FORMAT =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.ENGLISH);

    private VersionCommand() {}

    /// Returns the command `panal version`.
    public static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal version",
                        "[OPTIONS]",
                        "Show the version information",
                        CommandUsage.INSPECT_FORMAT,
                        CommandUsage.Arity.NONE),
                new VersionCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject facts = JsonObject.empty();
        String unreachable = "";
        try {
            JsonObject server = session.engine().get(Operation.SYSTEM_VERSION);
            facts.put("Client", ClientInfo.of(session.engine().version(), session))
                    .put("Server", server);
        } catch (UnreachableException noDaemon) {
            unreachable = String.valueOf(noDaemon.getMessage());
            facts.put("Client", ClientInfo.of(EngineClient.NEWEST, session)).put("Server", null);
        }
        String format = arguments.text("format");
        session.out().print(format.isEmpty() ? formatVersions(facts) : renderTemplate(format, facts));
        if (!unreachable.isEmpty()) {
            throw CommandFailure.because(unreachable);
        }
        return 0;
    }

    private static String renderTemplate(String format, JsonObject versions) {
        String template = format.equals("json") ? "{{json .}}" : format;
        return FormatTemplates.parse(template).render(versions.map()) + "\n";
    }

    private static String formatVersions(JsonObject versions) {
        JsonObject client = versions.tree("Client");
        var out = new StringBuilder("Client:\n");
        appendLine(out, " Version:", client.text("Version"));
        String negotiated = client.text("ApiVersion");
        String newest = client.text("DefaultAPIVersion");
        appendLine(
                out,
                " API version:",
                negotiated.equals(newest) ? negotiated : negotiated + " (downgraded from " + newest + ")");
        appendLine(out, " Java version:", client.text("JavaVersion"));
        appendLine(out, " OS/Arch:", client.text("Os") + "/" + client.text("Arch"));
        appendLine(out, " Context:", client.text("Context"));
        if (versions.has("Server")) {
            appendServer(out, versions.tree("Server"));
        }
        return Columns.align(out.toString(), 20, 1);
    }

    /// Appends the versions of the daemon's components to the output of `panal version`.
    private static void appendServer(StringBuilder out, JsonObject server) {
        String platform = server.text("Platform.Name");
        out.append("\nServer:").append(platform.isEmpty() ? "" : " " + platform).append('\n');
        for (JsonObject component : server.trees("Components")) {
            out.append(' ').append(component.text("Name")).append(":\n");
            Map<String, String> details = component.strings("Details");
            if (component.text("Name").equals("Engine")) {
                appendEngine(out, component, details);
                continue;
            }
            appendLine(out, "  Version:", component.text("Version"));
            details.forEach((name, value) -> appendLine(out, "  " + name + ":", value));
        }
    }

    /// Appends the `Engine` component's version, API range and build details to the output of `panal version`.
    private static void appendEngine(StringBuilder out, JsonObject component, Map<String, String> details) {
        appendLine(out, "  Version:", component.text("Version"));
        appendLine(
                out,
                "  API version:",
                details.get("ApiVersion") + " (minimum version " + details.get("MinAPIVersion") + ")");
        appendLine(out, "  Go version:", details.get("GoVersion"));
        appendLine(out, "  Git commit:", details.get("GitCommit"));
        appendLine(out, "  Built:", formatBuildTime(details.getOrDefault("BuildTime", "")));
        appendLine(out, "  OS/Arch:", details.get("Os") + "/" + details.get("Arch"));
        appendLine(out, "  Experimental:", details.get("Experimental"));
    }

    /// Converts an RFC 3339 timestamp to Go's `time.ANSIC` format. Any other string stays unchanged.
    private static String formatBuildTime(String time) {
        try {
            return BUILD_TIME_FORMAT.format(OffsetDateTime.parse(time).withOffsetSameInstant(ZoneOffset.UTC));
        } catch (DateTimeParseException other) {
            return time;
        }
    }

    /// Appends a name and a value, separated by a tab, unless the value is missing.
    private static void appendLine(StringBuilder out, String name, @Nullable String value) {
        if (value != null && !value.equals("null")) {
            out.append(name).append('\t').append(value).append('\n');
        }
    }
}
