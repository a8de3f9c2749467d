package io.panal.cli.context;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.ContextArchives;
import io.panal.cli.command.OptionFiles;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.DockerContexts;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `panal context`, which manages the named daemon addresses and keys of this computer.
public final class ContextCommands {
    /// The definition of the option that selects a new context.
    static final String USE_OPTION = "--use   Make it the current context, also of the docker client\n";

    /// The default table format and column headers of `context ls`.
    private static final ListKind LISTING = new ListKind(
            "*formatter.clientContextContext",
            "table {{.Name}}{{if .Current}} *{{end}}\t{{.Description}}\t{{.DockerEndpoint}}",
            Map.of("Name", "NAME", "Current", "", "Description", "DESCRIPTION", "DockerEndpoint", "DOCKER ENDPOINT"));

    private static final CommandUsage CREATE = CommandUsage.of(
            "panal context create",
            "[OPTIONS] CONTEXT",
            "Create a context for a daemon's address",
            """
            --description string   Description of the context
            --docker string   The daemon: host=ADDRESS, and for TLS ca=FILE,cert=FILE,key=FILE
            """ + USE_OPTION,
            CommandUsage.Arity.ONE);
    private static final CommandUsage IMPORT = CommandUsage.of(
            "panal context import",
            "[OPTIONS] CONTEXT FILE|-",
            "Import a user's key, or a context that docker has exported",
            USE_OPTION,
            CommandUsage.Arity.TWO);
    private static final CommandUsage LIST = CommandUsage.of(
            "panal context ls",
            "[OPTIONS]",
            "List contexts",
            CommandUsage.TABLE_FORMAT + "-q, --quiet   Only show context names\n",
            CommandUsage.Arity.NONE);
    private static final CommandUsage REMOVE = CommandUsage.of(
            "panal context rm",
            "[OPTIONS] CONTEXT [CONTEXT...]",
            "Remove contexts with their keys",
            "-f, --force   Remove the current context too, and ignore a missing one\n",
            CommandUsage.Arity.SOME);
    private static final CommandUsage SHOW = CommandUsage.of(
            "panal context show", "", "Print the name of the current context", "", CommandUsage.Arity.NONE);
    private static final CommandUsage USE = CommandUsage.of(
            "panal context use",
            "CONTEXT",
            "Set the current context, also of the docker client",
            "",
            CommandUsage.Arity.ONE);

    private ContextCommands() {}

    /// Returns the command group `panal context`.
    public static Subcommand group() {
        return new Subcommand.Group(
                "panal context",
                "Manage the swarms that this computer talks to",
                List.of("create", "import", "ls", "rm", "show", "use"),
                ContextCommands::find);
    }

    /// Returns the subcommand with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "create" -> new Subcommand.Leaf(CREATE, ContextCommands::create);
                    case "import" -> new Subcommand.Leaf(IMPORT, ContextCommands::importArchive);
                    case "ls", "list" -> new Subcommand.Leaf(LIST, ContextCommands::list);
                    case "rm", "remove" -> new Subcommand.Leaf(REMOVE, ContextCommands::remove);
                    case "show" ->
                        new Subcommand.Leaf(SHOW, (_, session) -> {
                            session.out().println(session.context());
                            return 0;
                        });
                    case "use" ->
                        new Subcommand.Leaf(USE, (arguments, session) -> {
                            select(arguments.operand(0), session);
                            return 0;
                        });
                    default -> null;
                });
    }

    /// Implements `context create`.
    private static int create(Arguments arguments, Session session) throws CommandFailure, IOException {
        String host = "";
        Map<String, String> keys = new TreeMap<>();
        for (String setting : arguments.all("docker").stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .toList()) {
            String[] parts = setting.split("=", 2);
            switch (parts.length == 2 ? parts[0] : "") {
                case "host" -> host = parts[1];
                case "ca", "cert", "key" ->
                    keys.put(
                            parts[0] + ".pem",
                            OptionFiles.read(requireReadable(parts[1]).toString()));
                default ->
                    throw arguments.invalid("docker", setting, "write host=ADDRESS, ca=FILE, cert=FILE or key=FILE");
            }
        }
        if (host.isEmpty()) {
            throw CommandFailure.because("a context needs an address: add --docker host=ssh://USER@SERVER");
        }
        return add(new DockerContexts.Definition(host, arguments.text("description"), false, keys), arguments, session);
    }

    /// Implements `context import`.
    private static int importArchive(Arguments arguments, Session session) throws CommandFailure, IOException {
        String file = arguments.operand(1);
        if (file.equals("-")) {
            return add(ContextArchives.read(session.in(), "the input"), arguments, session);
        }
        try (InputStream in = Files.newInputStream(requireReadable(file))) {
            return add(ContextArchives.read(in, file), arguments, session);
        }
    }

    /// Returns the path of a file that the user has named, or fails if the file cannot be read.
    static Path requireReadable(String file) throws CommandFailure {
        Path path = Path.of(file);
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw CommandFailure.because("cannot read the file %s: check its name and permissions".formatted(file));
        }
        return path;
    }

    /// Stores a context under the name in the first argument, and returns exit code 0.
    private static int add(DockerContexts.Definition context, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        String name = arguments.operand(0);
        var store = new DockerContexts(session.configuration());
        requireFreeName(name, store);
        store.store(name, context);
        session.out().println(name);
        selectIfRequested(name, arguments, session);
        return 0;
    }

    /// Fails unless the docker client would accept the name for a new context.
    static void requireFreeName(String name, DockerContexts store) throws CommandFailure {
        if (name.equals(DockerContexts.DEFAULT) || !name.matches("[a-zA-Z0-9][a-zA-Z0-9_.+-]+")) {
            throw CommandFailure.because(
                    "context name \"%s\" is invalid: use two or more letters, digits or _.+-, other than \"default\""
                            .formatted(name));
        }
        if (store.has(name)) {
            throw CommandFailure.because(
                    "context \"%1$s\" already exists: choose another name, or run `panal context rm -f %1$s`"
                            .formatted(name));
        }
    }

    /// Selects a new context if `--use` is set, and otherwise says how to select the context.
    static void selectIfRequested(String name, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        session.out().flush();
        if (arguments.isOn("use")) {
            select(name, session);
        } else {
            session.err()
                    .printf("Use it with `panal --context %1$s COMMAND`, or with `panal context use %1$s`.%n", name);
        }
    }

    /// Makes a context the current one, and warns of the environment variables that override the choice.
    static void select(String name, Session session) throws CommandFailure, IOException {
        var store = new DockerContexts(session.configuration());
        if (!name.equals(DockerContexts.DEFAULT) && !store.has(name)) {
            throw notFound(name);
        }
        store.select(name);
        session.err().printf("Current context is now \"%s\", for panal and docker%n", name);
        for (String variable : List.of("PANAL_KEY", "DOCKER_HOST", "DOCKER_CONTEXT")) {
            if (!session.variable(variable).isEmpty()) {
                session.err().printf("Warning: %1$s overrides the current context: run `unset %1$s`%n", variable);
            }
        }
    }

    private static CommandFailure notFound(String name) {
        return CommandFailure.because("context \"%s\" does not exist: see `panal context ls`".formatted(name));
    }

    /// Implements `context ls`.
    private static int list(Arguments arguments, Session session) throws CommandFailure, IOException {
        var contexts = new TreeMap<>(new DockerContexts(session.configuration()).list());
        String host = session.variable("DOCKER_HOST");
        contexts.put(
                DockerContexts.DEFAULT,
                new DockerContexts.Definition(
                        host.isEmpty() ? session.defaultHost() : host,
                        "DOCKER_HOST, or this host's daemon",
                        false,
                        Map.of()));
        String current = session.context();
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (var context : contexts.entrySet()) {
            rows.add(JsonObject.empty()
                    .put("Name", context.getKey())
                    .put("Current", context.getKey().equals(current))
                    .put("Description", context.getValue().description())
                    .put("DockerEndpoint", context.getValue().host())
                    .map());
        }
        session.out().print(LISTING.render(arguments.isOn("quiet") ? "{{.Name}}" : arguments.text("format"), rows));
        return 0;
    }

    /// Implements `context rm`.
    private static int remove(Arguments arguments, Session session) throws CommandFailure, IOException {
        var store = new DockerContexts(session.configuration());
        for (String name : arguments.operands()) {
            if (name.equals(DockerContexts.DEFAULT)) {
                throw CommandFailure.because("the default context is built in, and cannot be removed");
            }
            if (!store.has(name) && !arguments.isOn("force")) {
                throw notFound(name);
            }
            if (name.equals(store.current())) {
                if (!arguments.isOn("force")) {
                    throw CommandFailure.because("context \"%s\" is in use: add -f to remove it".formatted(name));
                }
                store.select(DockerContexts.DEFAULT);
            }
            store.remove(name);
            session.out().println(name);
        }
        return 0;
    }
}
