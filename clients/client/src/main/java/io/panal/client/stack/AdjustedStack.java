package io.panal.client.stack;

import io.panal.api.Hashes;
import io.panal.api.model.StackSetting;
import io.panal.api.reason.EnvironmentText;
import io.panal.client.deploy.Maintenance;
import io.panal.client.deploy.Promotion;
import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.StackPatch;
import io.panal.client.deploy.StackSettings;
import io.panal.client.deploy.StackVariables;
import io.panal.client.deploy.StoredSecrets;
import io.panal.client.deploy.StoredVariables;
import io.panal.client.deploy.VariableChange;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reviews and applies an [Adjustment], with the code of the commands that do the same.
public final class AdjustedStack {
    private final ClientSession session;
    private final String stack;
    private final RunningStack running;
    private final StackSettings settings;

    /// What the swarm keeps for a stack.
    ///
    /// @param secrets the stack's secrets, by their full names without a version
    /// @param maintenance the message of maintenance; empty while the routes lead to the services
    public record Settings(
            Map<String, StackVariables.Variable> variables, Map<String, Secret> secrets, String maintenance) {}

    /// A secret of a stack.
    ///
    /// @param version the name of the version in use, which changes with the value
    public record Secret(boolean isStored, String version) {}

    /// The effect of an adjustment, which the user confirms.
    ///
    /// @param difference the changes of services, as `stack diff` prints them
    /// @param unapplied the places of the file that the change reaches only with the next deployment
    /// @param revision a hash of all that the effect depends on
    public record Effect(String difference, List<String> unapplied, String revision) {}

    /// Sends the requests of an adjustment.
    private interface Action {
        void run() throws CommandFailure, IOException;
    }

    private record Plan(Effect effect, Action action) {}

    /// Fetches a stack with its settings.
    public AdjustedStack(ClientSession session, String stack) throws CommandFailure, IOException {
        this.session = session;
        this.stack = stack;
        // The revision is read first, so that it is never newer than the settings that an action replaces.
        running = RunningStack.read(session.engine(), stack);
        settings = StackSettings.read(session.engine(), stack);
    }

    /// Returns the stack's settings, as they were when they were fetched.
    public Settings settings() throws IOException {
        Map<String, Secret> secrets = new TreeMap<>();
        running.listSecrets()
                .forEach((name, isStored) -> secrets.put(
                        name, new Secret(isStored, running.versionOfSecret(name).orElse(""))));
        return new Settings(
                settings.variables().byName(),
                secrets,
                settings.find(StackSetting.MAINTENANCE).orElse(""));
    }

    /// Returns the effect of an adjustment, without changing the swarm. Warnings go to the session.
    ///
    /// @throws CommandFailure if the adjustment is not possible
    public Effect review(Adjustment adjustment) throws CommandFailure, IOException {
        return plan(adjustment).effect();
    }

    /// Applies an adjustment without waiting for the tasks. Returns false, and changes nothing, if the stack has
    /// changed since the review with this revision.
    public boolean apply(Adjustment adjustment, String revision) throws CommandFailure, IOException {
        Plan plan = plan(adjustment);
        if (!plan.effect().revision().equals(revision)) {
            return false;
        }
        plan.action().run();
        return true;
    }

    private Plan plan(Adjustment adjustment) throws CommandFailure, IOException {
        if (running.services().isEmpty()) {
            throw CommandFailure.because(EnvironmentText.STACK_IS_EMPTY.format(stack));
        }
        return switch (adjustment) {
            case Adjustment.Promote(String source) -> planPromotion(source);
            case Adjustment.SetVariable(String name, String text, List<String> services) -> {
                if (!StackVariables.isValidName(name)) {
                    throw CommandFailure.because(EnvironmentText.INVALID_STORED_NAME.format());
                }
                StoredVariables variables = readVariables();
                yield planVariables(variables, variables.set(Map.of(name, text), services), "set " + name);
            }
            case Adjustment.UnsetVariable(String name) -> {
                StoredVariables variables = readVariables();
                yield planVariables(variables, variables.unset(List.of(name)), "unset " + name);
            }
            case Adjustment.SetSecret(String name, String text) ->
                planSecret(name, text.getBytes(StandardCharsets.UTF_8));
            case Adjustment.UnsetSecret(String name) ->
                new Plan(toEffect("", List.of()), () -> new StoredSecrets(session, stack).forget(name));
            case Adjustment.BeginMaintenance(String message) -> {
                Maintenance maintenance = Maintenance.read(session, stack);
                yield new Plan(
                        toEffect("", List.of()),
                        () -> maintenance.begin(message.isBlank() ? Maintenance.DEFAULT_MESSAGE : message));
            }
            case Adjustment.EndMaintenance _ ->
                new Plan(toEffect("", List.of()), Maintenance.read(session, stack)::end);
        };
    }

    private Plan planPromotion(String source) throws CommandFailure, IOException {
        if (source.equals(stack)) {
            throw CommandFailure.because(EnvironmentText.PROMOTED_TO_ITSELF.format(source));
        }
        Promotion promotion = Promotion.of(session, source, "");
        Consumer<ServiceSpecView> change = promotion.patch(stack, running.services());
        return new Plan(
                toEffect(preview(change), List.of(), promotion.tested().images().toString()),
                () -> new StackPatch(session, stack, promotion.describe("")).apply(change));
    }

    private StoredVariables readVariables() throws CommandFailure, IOException {
        Optional<EditedComposeFile> file = running.findFileInEffect(session.engine())
                .map(kept -> new EditedComposeFile(stack, kept.text(), kept.variables()));
        return new StoredVariables(
                session, settings, running.services(), stored -> file.flatMap(kept -> kept.readWith(stored)));
    }

    private Plan planVariables(StoredVariables variables, VariableChange change, String message) throws IOException {
        String difference = preview(change::applyTo);
        return new Plan(toEffect(difference, List.copyOf(change.unapplied())), () -> variables.store(change, message));
    }

    private Plan planSecret(String name, byte[] content) throws CommandFailure, IOException {
        if (!running.listSecrets().containsKey(name) || content.length == 0) {
            throw CommandFailure.because(
                    content.length == 0
                            ? EnvironmentText.EMPTY_STORED_SECRET.format()
                            : EnvironmentText.STACK_LACKS_SECRET.format(stack, name));
        }
        var secrets = new StoredSecrets(session, stack);
        SecretView next = secrets.findStored(name, content)
                .orElseGet(() -> new SecretView(JsonObject.of(Map.of("Spec", Map.of("Name", name + "_NEW")))));
        String message = "set secret " + (name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name);
        return new Plan(
                toEffect(preview(secrets.switchTo(name, next)), List.of()),
                () -> secrets.release(secrets.store(name, content), message));
    }

    private String preview(Consumer<ServiceSpecView> change) {
        return StackPatch.preview(running.services(), change, session.redaction());
    }

    /// Describes an effect. `facts` are what it depends on outside the stack.
    private Effect toEffect(String difference, List<String> unapplied, String... facts) throws IOException {
        return new Effect(difference, unapplied, Hashes.hex(running.revision() + settings() + List.of(facts)));
    }
}
