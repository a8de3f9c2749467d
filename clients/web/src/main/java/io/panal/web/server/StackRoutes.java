package io.panal.web.server;

import io.panal.api.reason.EditorText;
import io.panal.api.reason.OutputLine;
import io.panal.api.reason.RefusalText;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.RefusedException;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.ServerSession;
import io.panal.client.stack.AdjustedStack;
import io.panal.client.stack.Adjustment;
import io.panal.client.stack.EditedComposeFile;
import io.panal.client.stack.StackEditing;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.web.cluster.Deployment;
import io.panal.web.cluster.ReasonJson;
import io.panal.web.http.JsonRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The HTTP endpoints that read, diff, deploy, adjust and remove stacks, using the code of the commands. All are
/// denied to read-only users.
final class StackRoutes implements RouteGroup {
    /// The maximum number of characters in a compose file and the file's variables, when submitted from the
    /// dashboard.
    private static final int FILE_LENGTH_MAX = 200_000;

    /// Limits the tracked deployments of one cluster. Beyond the limit, the oldest deployment is discarded.
    private static final int DEPLOYMENTS_PER_CLUSTER_MAX = 16;

    /// Limits the tracked deployments of all sessions together. Beyond the limit, the oldest deployment is
    /// discarded.
    private static final int DEPLOYMENTS_MAX = 1000;

    /// Resolves a request's cluster manager and the caller's rights.
    private final ClusterAccess access;
    /// The latest dashboard deployment of each stack, oldest first.
    private final SequencedMap<StackKey, Deployment> deployments = new LinkedHashMap<>();

    /// Identifies a stack across all clusters of this server.
    ///
    /// @param session the playground session's key; empty in the dashboard
    private record StackKey(String session, String name) {}

    /// The JSON body that reviews or deploys an edited compose file.
    ///
    /// @param revision the revision of the review that the user has confirmed
    private record ChangeRequest(
            @Nullable String text,
            @Nullable String variables,
            @Nullable Boolean prune,
            @Nullable Boolean pull,
            @Nullable List<String> leaveData,
            @Nullable String revision) {
        /// Converts this request body to a compose file change for the stack.
        ///
        /// @throws HttpRefusal 413 if the text is too long
        StackEditing.Change toChange(StackKey stack) throws HttpRefusal {
            var file = new EditedComposeFile(
                    stack.name(), Objects.requireNonNullElse(text, ""), Objects.requireNonNullElse(variables, ""));
            if (file.text().length() + file.variables().length() > FILE_LENGTH_MAX) {
                throw new HttpRefusal(413, RefusalText.FILE_TOO_LONG_FOR_PAGE.format(FILE_LENGTH_MAX));
            }
            return new StackEditing.Change(
                    file,
                    Objects.equals(prune, true),
                    Objects.equals(pull, true),
                    Objects.requireNonNullElse(leaveData, List.of()));
        }
    }

    /// The JSON body that reviews or applies an [Adjustment].
    ///
    /// @param name the variable, the secret, or the stack from which to promote
    /// @param value the value of the variable or secret, or the message of maintenance
    /// @param revision the revision of the effect that the user has confirmed
    private record AdjustmentRequest(
            @Nullable String action,
            @Nullable String name,
            @Nullable String value,
            @Nullable List<String> services,
            @Nullable String revision) {
        /// Converts this request body.
        ///
        /// @throws HttpRefusal 400 for an unknown action, and 413 if the value is too long
        Adjustment toAdjustment() throws HttpRefusal {
            String subject = Objects.requireNonNullElse(name, "");
            String text = Objects.requireNonNullElse(value, "");
            if (text.length() > FILE_LENGTH_MAX) {
                throw new HttpRefusal(413, EditorText.VALUE_TOO_LONG_FOR_PAGE.format(FILE_LENGTH_MAX));
            }
            return switch (Objects.requireNonNullElse(action, "")) {
                case "promote" -> new Adjustment.Promote(requireStackName(subject));
                case "setVariable" ->
                    new Adjustment.SetVariable(subject, text, Objects.requireNonNullElse(services, List.of()));
                case "unsetVariable" -> new Adjustment.UnsetVariable(subject);
                case "setSecret" -> new Adjustment.SetSecret(subject, text);
                case "unsetSecret" -> new Adjustment.UnsetSecret(subject);
                case "beginMaintenance" -> new Adjustment.BeginMaintenance(text);
                case "endMaintenance" -> new Adjustment.EndMaintenance();
                default -> throw new HttpRefusal(400, "unknown action");
            };
        }
    }

    /// A callback that performs one operation on a stack against a manager.
    @FunctionalInterface
    private interface StackOperation<T> {
        /// Reads or changes a stack through a manager, and returns the result.
        T apply(ClientSession session) throws CommandFailure, IOException;
    }

    StackRoutes(ClusterAccess access) {
        this.access = access;
    }

    @Override
    public void register(Router router) {
        String stack = access.path() + "/stacks/{name}";
        router.on("GET", stack + "/file", this::respondWithComposeFile)
                .on("POST", stack + "/review", this::review)
                .on("POST", stack, this::deploy)
                .on("GET", stack + "/deployment", this::respondWithProgress)
                .on("GET", stack + "/settings", this::respondWithSettings)
                .on("POST", stack + "/adjustment/review", this::reviewAdjustment)
                .on("POST", stack + "/adjustment", this::adjust)
                .on("DELETE", stack, this::remove);
    }

    /// Responds with the compose file of the release that runs. The parameter `running` generates the file from
    /// the running services, and `newest` selects the file that was deployed last.
    private void respondWithComposeFile(Call call) throws IOException {
        String name = authorizeStack(call).name();
        JsonRecords.respond(call.exchange(), 200, run(access.manager(call), session -> {
            var stacks = new StackEditing(session);
            if (call.query().isSet("running")) {
                return stacks.generateSource(name);
            }
            return call.query().isSet("newest") ? stacks.loadNewestSource(name) : stacks.loadSource(name);
        }));
    }

    /// Responds with a stack's stored variables, its secrets and its message of maintenance.
    private void respondWithSettings(Call call) throws IOException {
        String name = authorizeChange(call).name();
        JsonRecords.respond(
                call.exchange(),
                200,
                run(access.manager(call), session -> new AdjustedStack(session, name).settings()));
    }

    /// Responds with the effect and the warnings of an adjustment, without making it.
    private void reviewAdjustment(Call call) throws IOException {
        String name = authorizeChange(call).name();
        Adjustment adjustment = authorize(call, JsonRecords.read(call.exchange(), AdjustmentRequest.class));
        var warnings = new ByteArrayOutputStream();
        AdjustedStack.Effect effect =
                run(access.manager(call), warnings, session -> new AdjustedStack(session, name).review(adjustment));
        JsonRecords.respond(
                call.exchange(),
                200,
                Map.of(
                        "effect",
                        effect,
                        "differenceLines",
                        ReasonJson.of(OutputLine.recoverDifference(effect.difference())),
                        "warnings",
                        warnings.toString(StandardCharsets.UTF_8).lines().toList()));
    }

    /// Makes a reviewed adjustment. The stack's newest release then tells the result.
    ///
    /// @throws HttpRefusal 409 if the stack has changed since the review, or is being deployed
    private void adjust(Call call) throws IOException {
        StackKey stack = authorizeChange(call);
        AdjustmentRequest request = JsonRecords.read(call.exchange(), AdjustmentRequest.class);
        Adjustment adjustment = authorize(call, request);
        String revision = Objects.requireNonNullElse(request.revision(), "");
        refuseIfChanging(stack);
        // Ignore a client disconnect: once stored, a value must reach the services too.
        call.exchange().setDisconnectListener(() -> {});
        if (!run(
                access.manager(call),
                session -> new AdjustedStack(session, stack.name()).apply(adjustment, revision))) {
            throw overtaken(stack);
        }
        JsonRecords.respond(call.exchange(), 200, Map.of());
    }

    /// Returns a request's adjustment. A promotion needs the right to deploy its source too.
    private Adjustment authorize(Call call, AdjustmentRequest request) throws IOException {
        Adjustment adjustment = request.toAdjustment();
        if (adjustment instanceof Adjustment.Promote(String source)) {
            access.requireDeployRight(call, source);
        }
        return adjustment;
    }

    private static HttpRefusal overtaken(StackKey stack) {
        return new HttpRefusal(409, RefusalText.STACK_CHANGED_MEANWHILE.format(stack.name()));
    }

    /// Responds with the changes that deploying the submitted compose file would make, without deploying.
    private void review(Call call) throws IOException {
        StackKey stack = authorizeChange(call);
        StackEditing.Change change =
                JsonRecords.read(call.exchange(), ChangeRequest.class).toChange(stack);
        StackEditing.Review review = run(access.manager(call), session -> new StackEditing(session).review(change));
        ObjectNode json = JsonRecords.JSON.valueToTree(review);
        json.set("problems", explain(review.problems()));
        json.set("warnings", explain(review.warnings()));
        json.set("differenceLines", ReasonJson.of(OutputLine.recoverDifference(review.difference())));
        JsonRecords.respond(call.exchange(), 200, json);
    }

    /// Returns each note with the kinds of its lines.
    private static ArrayNode explain(List<EditedComposeFile.Note> notes) {
        ArrayNode json = JsonRecords.JSON.createArrayNode();
        for (EditedComposeFile.Note note : notes) {
            json.addObject()
                    .put("line", note.line())
                    .put("text", note.text())
                    .set("lines", ReasonJson.of(OutputLine.recoverMessages(note.text())));
        }
        return json;
    }

    /// Starts deploying a reviewed compose file in the background.
    ///
    /// @throws HttpRefusal 409 if the stack has changed since the review, or is being deployed
    private void deploy(Call call) throws IOException {
        StackKey stack = authorizeChange(call);
        ChangeRequest request = JsonRecords.read(call.exchange(), ChangeRequest.class);
        StackEditing.Change change = request.toChange(stack);
        refuseIfChanging(stack);
        DaemonAddress manager = access.manager(call);
        // Ignore a client disconnect: once stored, the file must be deployed too.
        call.exchange().setDisconnectListener(() -> {});
        StackEditing.AcceptedChange accepted = run(
                        manager,
                        session -> new StackEditing(session)
                                .accept(change, Objects.requireNonNullElse(request.revision(), "")))
                .orElseThrow(() -> overtaken(stack));
        var deployment = new Deployment(manager, accepted, access.identify(call));
        startDeployment(stack, deployment);
        JsonRecords.respond(call.exchange(), 202, deployment.progress());
    }

    /// Responds with the phase and output of the stack's latest deployment from the dashboard.
    private void respondWithProgress(Call call) throws IOException {
        String user = access.identify(call);
        JsonRecords.respond(
                call.exchange(),
                200,
                find(authorizeStack(call))
                        .filter(deployment -> deployment.isStartedBy(user))
                        .map(Deployment::progress)
                        .orElse(Deployment.Progress.NONE));
    }

    /// Removes the stack named in the URL, and responds with the command's output.
    private void remove(Call call) throws IOException {
        StackKey stack = authorizeChange(call);
        access.requireRecentSignIn(call);
        refuseIfChanging(stack);
        call.exchange().setDisconnectListener(() -> {});
        var output = new ByteArrayOutputStream();
        try (var session =
                new ServerSession(access.manager(call), new PrintStream(output, true, StandardCharsets.UTF_8))) {
            discardDeployment(stack);
            new StackEditing(session).remove(stack.name());
        } catch (CommandFailure failed) {
            throw new HttpRefusal(409, output.toString(StandardCharsets.UTF_8) + failed.text());
        }
        String text = output.toString(StandardCharsets.UTF_8);
        JsonRecords.respond(
                call.exchange(),
                200,
                Map.of("output", text, "outputLines", ReasonJson.of(OutputLine.recoverMessages(text))));
    }

    /// Returns the stack from the request's path, if the caller may deploy that stack.
    private StackKey authorizeChange(Call call) throws IOException {
        StackKey stack = authorizeStack(call);
        access.requireDeployRight(call, stack.name());
        return stack;
    }

    /// Checks the caller's write access, and returns the validated stack from the request's path.
    private StackKey authorizeStack(Call call) throws IOException {
        access.requireWriteAccess(call);
        // This refuses the key of a session that does not exist.
        var _ = access.identify(call);
        return new StackKey(call.names().getOrDefault("key", ""), requireStackName(call.name("name")));
    }

    private static String requireStackName(String name) throws HttpRefusal {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}")) {
            throw new HttpRefusal(400, RefusalText.INVALID_STACK_NAME.format(name));
        }
        return name;
    }

    /// Runs a stack command against a manager, and converts a rejection to an HTTP error.
    private static <T> T run(DaemonAddress manager, StackOperation<T> operation) throws IOException {
        return run(manager, OutputStream.nullOutputStream(), operation);
    }

    private static <T> T run(DaemonAddress manager, OutputStream output, StackOperation<T> operation)
            throws IOException {
        try (var session = new ServerSession(manager, new PrintStream(output, true, StandardCharsets.UTF_8))) {
            return operation.apply(session);
        } catch (CommandFailure refused) {
            throw new HttpRefusal(400, refused.text());
        } catch (RefusedException refused) {
            throw new HttpRefusal(refused.status(), String.valueOf(refused.getMessage()));
        }
    }

    /// Throws HTTP 409 while a deployment of the stack is still submitting changes.
    private void refuseIfChanging(StackKey stack) throws HttpRefusal {
        if (find(stack).filter(Deployment::isChanging).isPresent()) {
            throw new HttpRefusal(409, RefusalText.STACK_BEING_DEPLOYED.format(stack.name()));
        }
    }

    /// Returns the stack's latest deployment from the dashboard, if still tracked.
    private synchronized Optional<Deployment> find(StackKey stack) {
        return Optional.ofNullable(deployments.get(stack));
    }

    /// Starts and tracks a stack's deployment in place of the previous deployment. Evicts the oldest entry at the
    /// limit.
    private synchronized void startDeployment(StackKey stack, Deployment deployment) {
        discardDeployment(stack);
        List<StackKey> stacks = deployments.keySet().stream()
                .filter(other -> other.session().equals(stack.session()))
                .toList();
        if (stacks.size() >= DEPLOYMENTS_PER_CLUSTER_MAX) {
            discardDeployment(stacks.getFirst());
        } else if (deployments.size() >= DEPLOYMENTS_MAX) {
            discardDeployment(deployments.sequencedKeySet().getFirst());
        }
        deployments.put(stack, deployment);
        deployment.start();
    }

    /// Stops tracking a stack's deployment. Changes that were already submitted stay in effect.
    private synchronized void discardDeployment(StackKey stack) {
        Optional.ofNullable(deployments.remove(stack)).ifPresent(Deployment::stop);
    }
}
