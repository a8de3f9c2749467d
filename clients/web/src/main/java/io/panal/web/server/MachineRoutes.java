package io.panal.web.server;

import io.panal.api.reason.RequestText;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.http.WebSocket;
import io.panal.machines.model.MachineName;
import io.panal.web.http.JsonRecords;
import io.panal.web.play.FaultSetting;
import io.panal.web.play.PlaySession;
import io.panal.web.play.SessionView.MachineView;
import io.panal.web.play.Student;
import io.panal.web.terminal.LocalProgram;
import io.panal.web.terminal.SessionTerminals;
import io.panal.web.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// The HTTP endpoints for a playground session's machines: creation, removal, commands, faults, ports and
/// terminals.
record MachineRoutes(SessionAccess gate, MachinePortForwarder forwarder) implements RouteGroup {
    /// The URL pattern for a playground session's machines.
    private static final String MACHINES_PATH = "/api/sessions/{key}/machines";
    /// The URL pattern for one machine of a playground session.
    private static final String MACHINE_PATH = MACHINES_PATH + "/{name}";
    /// The command that starts root's login shell in a machine: bash if installed, otherwise sh.
    private static final List<String> LOGIN_SHELL =
            List.of("/bin/sh", "-c", "cd; [ -x /bin/bash ] && exec /bin/bash -l; exec /bin/sh -l");
    /// The time for which a task's shell waits for its browser to return.
    private static final Duration UNATTENDED_TIMEOUT = Duration.ofMinutes(10);

    @Override
    public void register(Router router) {
        router.on("POST", MACHINES_PATH, this::create)
                .on("DELETE", MACHINE_PATH, this::remove)
                .on("POST", MACHINE_PATH + "/start", this::start)
                .on("POST", MACHINE_PATH + "/show-swarm", this::showSwarm)
                .on("POST", MACHINE_PATH + "/exec", this::execute)
                .on("POST", MACHINE_PATH + "/faults", this::injectFault)
                .on("DELETE", MACHINE_PATH + "/faults/{kind}", this::repairFault)
                .on("POST", MACHINE_PATH + "/ports/{port}", this::openPort)
                .on("GET", MACHINE_PATH + "/terminals/{id}", this::openMachineTerminal)
                .on("GET", "/api/sessions/{key}/tasks/{task}/terminals/{id}", this::openTaskTerminal);
    }

    /// The JSON body that creates a machine, with an optional name and swarm role.
    private record CreateRequest(Optional<String> name, Optional<String> role) {}

    /// Starts adding a machine to a playground session, and responds before the machine is ready.
    private void create(Call call) throws IOException {
        CreateRequest request = JsonRecords.read(call.exchange(), CreateRequest.class);
        PlaySession session = gate.session(call);
        String name = session.setup()
                .addMachine(request.name().orElse(""), request.role().orElse(""));
        gate.notifyChanged(session);
        var made = new MachineView(name, "", "making", "", false, List.of(), List.of(), "");
        JsonRecords.respond(call.exchange(), 201, made);
    }

    /// Deletes the playground machine named in the URL.
    private void remove(Call call) throws IOException {
        PlaySession session = gate.session(call);
        session.removeMachine(call.name("name"));
        gate.notifyChanged(session);
        call.exchange().respondEmpty(204);
    }

    /// Switches the playground machine named in the URL on.
    private void start(Call call) throws IOException {
        PlaySession session = gate.session(call);
        session.faults().switchOn(session.machine(call.name("name")));
        gate.updatesOf(session).cluster().addEvent(FaultEvents.repairEvent(call.name("name")));
        notifyAndRespondWithMachine(call, session);
    }

    /// Makes the session's map and dashboard show the swarm of the manager named in the URL.
    private void showSwarm(Call call) throws IOException {
        PlaySession session = gate.session(call);
        session.showSwarmOf(session.machine(call.name("name")));
        notifyAndRespondWithMachine(call, session);
    }

    /// The JSON body that runs a command in a machine.
    ///
    /// @param command a shell command as a string, or an array of a program and arguments
    private record ExecRequest(JsonNode command) {}

    /// Runs the request's command in a playground machine, and responds with the exit status and output.
    private void execute(Call call) throws IOException {
        JsonNode command = JsonRecords.read(call.exchange(), ExecRequest.class).command();
        PlaySession session = gate.session(call);
        MachineName machine = session.machine(call.name("name"));
        if (command != null && command.isString()) {
            JsonRecords.respond(call.exchange(), 200, session.shell().run(machine, command.asString()));
        } else if (command != null && command.isArray() && !command.isEmpty()) {
            List<String> words =
                    command.valueStream().map(word -> word.asString("")).toList();
            JsonRecords.respond(
                    call.exchange(), 200, session.shell().run(machine, words, InputStream.nullInputStream()));
        } else {
            throw new HttpRefusal(
                    400, "\"command\" must be a line for the shell, or a list with a program and its arguments");
        }
    }

    /// The JSON body that injects a fault into a machine, with the fields of [FaultSetting].
    private record FaultRequest(String kind, Optional<Integer> value) {}

    /// Applies the requested fault, such as a power cut, to a playground machine, and adds a timeline event.
    private void injectFault(Call call) throws IOException {
        FaultRequest requested = JsonRecords.read(call.exchange(), FaultRequest.class);
        PlaySession session = gate.session(call);
        session.faults()
                .injectFault(
                        call.name("name"),
                        new FaultSetting(
                                String.valueOf(requested.kind()),
                                requested.value().orElse(0)));
        gate.updatesOf(session)
                .cluster()
                .addEvent(FaultEvents.injectionEvent(String.valueOf(requested.kind()), call.name("name")));
        notifyAndRespondWithMachine(call, session);
    }

    /// Undoes a playground machine's injected fault, and adds a timeline event.
    private void repairFault(Call call) throws IOException {
        PlaySession session = gate.session(call);
        session.faults().repairFault(call.name("name"), call.name("kind"));
        gate.updatesOf(session).cluster().addEvent(FaultEvents.repairEvent(call.name("name")));
        notifyAndRespondWithMachine(call, session);
    }

    /// Pushes the session's new state to all of the session's browsers, and responds with the addressed machine's
    /// state.
    private void notifyAndRespondWithMachine(Call call, PlaySession session) throws IOException {
        gate.notifyChanged(session);
        MachineView machine = session.view().machines().stream()
                .filter(candidate -> candidate.name().equals(call.name("name")))
                .findFirst()
                .orElseThrow(() -> new HttpRefusal(404, RequestText.MACHINE_IS_GONE.format()));
        JsonRecords.respond(call.exchange(), 200, machine);
    }

    /// Responds with a URL for a machine's port: a direct URL for a local browser, otherwise a forwarded port of
    /// this host.
    private void openPort(Call call) throws IOException {
        PlaySession session = gate.session(call);
        String address = session.address(session.machine(call.name("name")));
        int port = parsePort(call.name("port"));
        String host = call.exchange().header("Host").orElse("localhost").replaceFirst(":\\d+$", "");
        var target = new MachinePortForwarder.Target(session.key(), new InetSocketAddress(address, port));
        String url = gate.isLocal(call) && !forwarder.hasRange()
                ? "http://%s:%d/".formatted(address, port)
                : forwarder.open(host, target, portQuotaOwner(session));
        JsonRecords.respond(call.exchange(), 200, Map.of("url", url));
    }

    /// Returns the id that a session's forwarded ports are charged to. All sessions of a student share one quota.
    private static String portQuotaOwner(PlaySession session) {
        return session.record().student().map(Student::id).orElse(session.key());
    }

    private static int parsePort(String text) throws HttpRefusal {
        if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > 65535) {
            throw new HttpRefusal(400, RequestText.INVALID_MACHINE_PORT.format(text));
        }
        return Integer.parseInt(text);
    }

    /// Attaches a WebSocket to a root login shell in a playground machine.
    private void openMachineTerminal(Call call) throws IOException {
        PlaySession session = gate.session(call);
        MachineName machine = session.machine(call.name("name"));
        Optional<Terminal> terminal = findOrStart(
                call,
                session.terminals(),
                machine.text(),
                size -> LocalProgram.start(session.terminalCommand(machine, LOGIN_SHELL), size));
        attach(call, terminal);
    }

    /// Attaches a WebSocket to a shell in a task's container.
    private void openTaskTerminal(Call call) throws IOException {
        PlaySession session = gate.session(call);
        serveTerminal(call, session.terminals(), "task:" + call.name("task"), size -> {
            PlaySession.TaskLocation place = session.locateTask(call.name("task"));
            var command = new ArrayList<>(List.of("docker", "exec", "-it", place.container()));
            command.addAll(DashboardServer.SHELL);
            return LocalProgram.start(session.terminalCommand(place.machine(), command), size);
        });
    }

    /// Upgrades the request to a WebSocket, and attaches the browser to a task's shell. The shell ends when it has
    /// been without a browser for ten minutes.
    ///
    /// @param scope the text within which the name in the path is unique
    /// @param command the command for a new terminal
    static void serveTerminal(Call call, SessionTerminals terminals, String scope, SessionTerminals.Command command)
            throws IOException {
        Optional<Terminal> terminal = findOrStart(call, terminals, scope, command);
        try {
            attach(call, terminal);
        } finally {
            terminal.ifPresent(left -> left.closeUnlessAttendedWithin(UNATTENDED_TIMEOUT));
        }
    }

    /// Returns the terminal named in the path. Starts a missing terminal, unless the browser wants to resume.
    private static Optional<Terminal> findOrStart(
            Call call, SessionTerminals terminals, String scope, SessionTerminals.Command command) throws IOException {
        String id = call.name("id");
        if (!id.matches("[A-Za-z0-9-]{1,32}")) {
            throw new HttpRefusal(400, "a terminal's name must have 1 to 32 letters, digits or hyphens");
        }
        String name = "%s/%s".formatted(scope, id);
        return call.query().isSet("resume")
                ? terminals.find(name)
                : Optional.of(terminals.open(name, command, readTerminalSize(call)));
    }

    /// Upgrades the request to a WebSocket, and relays the terminal. A browser that wants to resume first learns
    /// whether its terminal still runs.
    private static void attach(Call call, Optional<Terminal> terminal) throws IOException {
        WebSocket socket = WebSocket.accept(call.exchange());
        if (terminal.isEmpty()) {
            try (socket) {
                socket.send("{\"gone\":true}");
                socket.sendClose();
            }
            return;
        }
        if (call.query().isSet("resume")) {
            socket.send("{\"reset\":true}");
        }
        terminal.get().serve(socket);
    }

    /// Returns the terminal size that the request's query names.
    static Terminal.Size readTerminalSize(Call call) {
        return new Terminal.Size(intQueryParameter(call, "columns", 80), intQueryParameter(call, "rows", 24));
    }

    /// Parses a query parameter of up to five digits, or returns the default if missing or malformed.
    private static int intQueryParameter(Call call, String name, int defaultValue) {
        String text = call.query().text(name);
        return text.matches("\\d{1,5}") ? Integer.parseInt(text) : defaultValue;
    }
}
