package io.panal.client.stack;

import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.TargetStack;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.OwnRights;
import io.panal.client.json.JsonObject;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.compose.stack.StackPlan;
import io.panal.core.access.Operation;
import io.panal.core.text.ImageNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The compose file of a stack of Docker or Panal, read again and compared with what runs.
///
/// @param plan what a deployment of the file would ask for; empty if the file is refused
/// @param differences lines that say why the file is refused, or what its deployment would change
/// @param notes what the user should know although nothing differs
public record ExportedStack(String text, Optional<StackPlan> plan, List<String> differences, List<String> notes) {
    /// Docker's services have this label while they are stopped for a move.
    public static final String MOVE_LABEL = "panal.migration";

    public ExportedStack {
        differences = List.copyOf(differences);
        notes = List.copyOf(notes);
    }

    /// Changes nothing in the swarm.
    ///
    /// @param stack the name of a stack, or else of a service outside any stack
    /// @param moreServices names of services outside any stack, which the file makes a part of this one
    public static ExportedStack read(ClientSession session, String stack, List<String> moreServices)
            throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        requireDeployRight(engine, stack);
        RunningStack running = RunningStack.read(engine, stack);
        List<String> notes = new ArrayList<>();
        for (String name : running.services().isEmpty() && moreServices.isEmpty() ? List.of(stack) : moreServices) {
            running = running.withAdoptedService(findStandaloneService(engine, name, moreServices.isEmpty()), engine);
            notes.add("service %s is in no stack: the file deploys it as %s, so remove it first"
                    .formatted(name, running.services().getLast().text("Spec.Name")));
        }
        if (running.services().stream()
                .anyMatch(service -> service.strings("Spec.Labels").containsKey(MOVE_LABEL))) {
            throw CommandFailure.because(
                    "stack %1$s is stopped for a move, so the file would lack its ports and run nowhere: export it from Panal, or after `panal stack move --back %1$s`"
                            .formatted(stack));
        }
        running.services().forEach(service -> addNotes(service.tree("Spec"), notes));
        String text = "# panal stack deploy -f FILE " + stack + "\n" + Yaml.serialize(running.project(engine, true));
        EditedComposeFile.PlanResult planned = new EditedComposeFile(stack, text, "").plan(running);
        List<String> differences = planned.plan().isPresent()
                ? running.differences(
                        session.requests(), TargetStack.of(planned.plan().get()))
                : planned.problems().stream().map(EditedComposeFile.Note::text).toList();
        return new ExportedStack(text, planned.plan(), differences, notes);
    }

    public boolean isExact() {
        return differences.isEmpty();
    }

    private static JsonObject findStandaloneService(EngineClient engine, String name, boolean mayBeStack)
            throws CommandFailure, IOException {
        JsonObject service = engine.list(Operation.SERVICE_LIST).stream()
                .filter(listed -> listed.text("Spec.Name").equals(name))
                .findFirst()
                .orElseThrow(() -> CommandFailure.because(
                        mayBeStack
                                ? "there is no stack or service %s: see `panal stack ls`".formatted(name)
                                : "there is no service %s: see `panal service ls`".formatted(name)));
        String stack = service.strings("Spec.Labels").get(StackPlan.LABEL);
        if (stack != null) {
            throw CommandFailure.because("service %s is a part of stack %s: export that stack".formatted(name, stack));
        }
        requireDeployRight(engine, "");
        return service;
    }

    /// A viewer gets services without their values, and the comparison would not notice it.
    ///
    /// @param stack empty for services outside any
    private static void requireDeployRight(EngineClient engine, String stack) throws CommandFailure, IOException {
        OwnRights rights = OwnRights.read(engine);
        if (!rights.admin() && !rights.deploy().contains(stack)) {
            throw CommandFailure.because(
                    "you may export only what you may deploy, because other services' values are hidden: see `panal whoami`");
        }
    }

    private static void addNotes(JsonObject spec, List<String> notes) {
        JsonObject container = spec.tree("TaskTemplate.ContainerSpec");
        if (!ImageNames.hasDigest(container.text("Image"))) {
            notes.add("service %s has no digest for %s: a deployment may get another image"
                    .formatted(spec.text("Name"), container.text("Image")));
        }
        for (String variable : container.texts("Env")) {
            if (!variable.contains("=")) {
                notes.add("service %s has no value for %s: a deployment takes it from your environment"
                        .formatted(spec.text("Name"), variable));
            }
        }
    }
}
