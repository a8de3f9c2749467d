package io.panal.web.server;

import io.panal.api.reason.RequestText;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.machines.model.CommandResult;
import io.panal.web.http.JsonRecords;
import io.panal.web.play.PlaySession;
import io.panal.web.play.SessionView.MachineView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The teacher's HTTP endpoints for the whole class: send a message, run a command in every session, and lock the
/// class.
record ClassRoutes(SessionAccess gate) implements RouteGroup {
    @Override
    public void register(Router router) {
        router.on("POST", "/api/class/message", this::broadcastMessage)
                .on("POST", "/api/class/exec", this::executeInAllSessions);
        router.on("GET", "/api/class", this::respondWithLockState).on("PUT", "/api/class", this::updateLockState);
    }

    /// The JSON body of `GET` and `PUT /api/class`.
    ///
    /// @param locked whether the class is closed to new students
    private record LockState(boolean locked) {}

    /// Responds with whether the playground is closed to new students. Requires the teacher's token.
    private void respondWithLockState(Call call) throws IOException {
        gate.requireTeacher(call);
        JsonRecords.respond(call.exchange(), 200, new LockState(gate.admission().isLocked()));
    }

    /// Closes or reopens the playground to new students. Requires the teacher's token.
    private void updateLockState(Call call) throws IOException {
        gate.requireTeacher(call);
        gate.admission().lock(JsonRecords.read(call.exchange(), LockState.class).locked());
        respondWithLockState(call);
    }

    /// The JSON body of `POST /api/class/message`, with the text to show in all sessions.
    private record Message(Optional<String> text) {}

    /// Shows the teacher's message in the browsers of all playground sessions.
    private void broadcastMessage(Call call) throws IOException {
        gate.requireTeacher(call);
        String text = JsonRecords.read(call.exchange(), Message.class)
                .text()
                .filter(value -> !value.isBlank())
                .orElseThrow(() -> new HttpRefusal(400, "\"text\" is missing: the message"));
        String message = JsonRecords.JSON.writeValueAsString(Map.of("message", text));
        for (PlaySession session : gate.playground().all()) {
            gate.announce(session, message);
        }
        call.exchange().respondEmpty(204);
    }

    /// The JSON body of `POST /api/class/exec`, with the shell command to run in all sessions.
    private record ExecRequest(Optional<String> command) {}

    /// The result of the teacher's command in one session.
    ///
    /// @param key the session's key
    /// @param machine the machine in which the command ran; empty if none of the session's machines is running
    private record Result(String key, String name, String machine, int status, String output, String errors) {}

    /// Runs the teacher's shell command in every playground session in parallel, and responds with all results.
    private void executeInAllSessions(Call call) throws IOException {
        gate.requireTeacher(call);
        String command = JsonRecords.read(call.exchange(), ExecRequest.class)
                .command()
                .filter(value -> !value.isBlank())
                .orElseThrow(() -> new HttpRefusal(400, "\"command\" must be a line for the shell"));
        List<Future<Result>> running = new ArrayList<>();
        List<Result> results = new ArrayList<>();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (PlaySession session : gate.playground().all()) {
                running.add(scope.submit(() -> executeInFirstMachine(session, command)));
            }
            for (Future<Result> future : running) {
                results.add(future.get());
            }
        } catch (ExecutionException broken) {
            throw new IOException(RequestText.BROADCAST_INCOMPLETE.format(), broken.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
        JsonRecords.respond(call.exchange(), 200, results);
    }

    /// Runs a shell command in a session's first running machine. Returns status 1 if no machine runs.
    private static Result executeInFirstMachine(PlaySession session, String command) throws IOException {
        String name = session.record().name();
        Optional<MachineView> first = session.view().machines().stream()
                .filter(machine -> machine.state().equals("running"))
                .findFirst();
        if (first.isEmpty()) {
            return new Result(session.key(), name, "", 1, "", RequestText.NO_MACHINE_RUNS.format());
        }
        String machine = first.orElseThrow().name();
        CommandResult result = session.shell().run(session.machine(machine), command);
        return new Result(session.key(), name, machine, result.status(), result.output(), result.errors());
    }
}
