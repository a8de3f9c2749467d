package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.shown.Inspection;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// `inspect` for any object with this name: a container, image, network or volume, or an object of the swarm.
final class AnyInspect implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal inspect",
            "[OPTIONS] NAME|ID [NAME|ID...]",
            "Return low-level information on Docker objects",
            CommandUsage.INSPECT_FORMAT + """
                    -s, --size   Display total file sizes if the type is container
                    --type string   Only inspect objects of the given type
                    """,
            CommandUsage.Arity.SOME);

    private static final List<Kind> KINDS = List.of(
            new Kind("container", "/containers/", "/json", false),
            new Kind("image", "/images/", "/json", false),
            new Kind("network", "/networks/", "", false),
            new Kind("volume", "/volumes/", "", false),
            new Kind("service", "/services/", "", true),
            new Kind("task", "/tasks/", "", true),
            new Kind("node", "/nodes/", "", true),
            new Kind("secret", "/secrets/", "", true),
            new Kind("config", "/configs/", "", true));

    /// @param swarm whether only a manager knows such objects
    private record Kind(String name, String path, String rest, boolean swarm) {}

    private AnyInspect() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new AnyInspect());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String type = arguments.text("type").toLowerCase(Locale.ROOT);
        boolean known =
                type.isEmpty() || KINDS.stream().anyMatch(kind -> kind.name().equals(type));
        if (!known) {
            throw CommandFailure.because(
                    "unknown type: \"" + type + "\": must be one of container, image, network, volume, "
                            + "service, task, node, secret or config");
        }
        boolean size = arguments.isOn("size");
        return Inspection.run(
                arguments.operands(),
                arguments.text("format"),
                Inspection.Kind.ANY,
                reference -> find(session.engine(), reference, type, size),
                session);
    }

    private static JsonObject find(EngineClient engine, String reference, String type, boolean size)
            throws CommandFailure, IOException {
        boolean asked = false;
        boolean manager = false;
        for (Kind kind : KINDS) {
            if (!type.isEmpty() && !kind.name().equals(type)) {
                continue;
            }
            if (kind.swarm() && !asked && type.isEmpty()) {
                asked = true;
                manager = engine.get("/info").isTrue("Swarm.ControlAvailable");
            }
            if (kind.swarm() && type.isEmpty() && !manager) {
                break;
            }
            RequestPath query = RequestPath.of(kind.path(), reference, kind.rest());
            if (kind.name().equals("service")) {
                query.with("insertDefaults", true);
            }
            if (size && kind.name().equals("container")) {
                query.with("size", 1);
            }
            try {
                return engine.get(query.toString());
            } catch (RefusedException refused) {
                if (!refused.isNotFound()) {
                    throw refused;
                }
            }
        }
        throw CommandFailure.because("Error: No such " + (type.isEmpty() ? "object" : type) + ": " + reference);
    }
}
