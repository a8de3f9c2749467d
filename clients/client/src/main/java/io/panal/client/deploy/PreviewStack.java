package io.panal.client.deploy;

import io.panal.api.model.StackSetting;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.ProgressPoller;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SecretView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Prepares the stack of a preview: its expiry, and the settings and data of the stack that it is made from.
///
/// The expiry is stored first, so that the leader removes whatever an interrupted client leaves.
///
/// @param source the stack to copy from; empty for none
public record PreviewStack(ClientSession session, String stack, Optional<String> source) {
    /// Stores or renews the expiry, and copies the stored secrets that the preview lacks.
    ///
    /// @throws CommandFailure if the stack exists and is no preview
    public void begin(Instant expiry) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        StackSettings settings = StackSettings.read(engine, stack);
        if (settings.find(StackSetting.EXPIRY).isEmpty()
                && !(StackPatch.listServices(engine, stack).isEmpty()
                        && listVolumes(stack).isEmpty())) {
            throw CommandFailure.because(
                    "stack %1$s exists and is no preview, and would be deleted at the expiry: choose another name, or run `panal stack rm --volumes %1$s`"
                            .formatted(stack));
        }
        if (listVolumes(stack).values().stream()
                .anyMatch(volume -> volume.state().equals("removing"))) {
            throw CommandFailure.because("preview %s is being removed: try again in a moment".formatted(stack));
        }
        settings.store(
                StackSetting.EXPIRY, expiry.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /// Copies the source's stored variables and secrets, unless the preview has its own.
    public void copySettings(UnaryOperator<String> renameHosts) throws CommandFailure, IOException {
        if (source.isEmpty()) {
            return;
        }
        EngineClient engine = session.engine();
        StackSettings settings = StackSettings.read(engine, stack);
        SortedMap<String, StackVariables.Variable> variables = new TreeMap<>();
        StackSettings.read(engine, source.get())
                .variables()
                .byName()
                .forEach((name, variable) -> variables.put(
                        name,
                        new StackVariables.Variable(
                                renameHosts.apply(variable.value()), variable.services(), variable.isLimited())));
        variables.putAll(settings.variables().byName());
        if (!variables.equals(settings.variables().byName())) {
            settings.store(StackSetting.VARIABLES, new StackVariables(variables).format());
        }
        Set<String> present = StackSettings.readSecrets(engine, stack).keySet();
        for (Map.Entry<String, SecretView> secret :
                StackSettings.readSecrets(engine, source.get()).entrySet()) {
            String name = rename(secret.getKey(), source.get(), stack);
            if (!present.contains(name) && name.startsWith(stack + "_")) {
                new StoredSecrets(session, stack).copy(name, secret.getValue());
            }
        }
    }

    /// Returns the name that an object of one stack has in another.
    public static String rename(String name, String from, String to) {
        return name.startsWith(from + "_") ? to + name.substring(from.length()) : name;
    }

    /// Starts to copy each of these volumes that the source has and the preview lacks, and returns their names
    /// with those of earlier copies that still run.
    public Set<String> beginCopies(List<String> names) throws CommandFailure, IOException {
        Set<String> copying = new TreeSet<>();
        if (source.isEmpty()) {
            return copying;
        }
        Map<String, VolumeView> originals = listVolumes(source.get());
        Map<String, VolumeView> present = listVolumes(stack);
        for (String name : names) {
            String original = rename(name, stack, source.get());
            if (!present.containsKey(name) && originals.containsKey(original)) {
                session.out().println("Copying volume %s to %s".formatted(original, name));
                session.engine()
                        .post(
                                RequestPath.of(Operation.VOLUME_COPY, name)
                                        .with("source", original)
                                        .with("stack", stack),
                                null);
                copying.add(name);
            } else if (present.getOrDefault(name, VolumeView.none()).hasTransfer()) {
                copying.add(name);
            }
        }
        session.out().flush();
        return copying;
    }

    /// Waits until these volumes have their data.
    public void awaitCopies(Set<String> names) throws CommandFailure, IOException {
        ProgressPoller.pollUntil(
                session,
                () -> names.isEmpty() || areCopied(names),
                130,
                () -> session.err().println("\nThe copy continues. Run the command again to finish the preview."));
    }

    private boolean areCopied(Set<String> names) throws CommandFailure, IOException {
        boolean isDone = true;
        for (String name : names) {
            var volume = new VolumeView(session.engine().get(Operation.VOLUME_INSPECT, name));
            if (!volume.hasTransfer() && volume.nodeId().isEmpty()) {
                throw CommandFailure.because("the copy to volume %s failed: %s"
                        .formatted(name, volume.lastTransfer().error()));
            }
            isDone &= !volume.hasTransfer();
        }
        return isDone;
    }

    /// Fetches a stack's volumes that have data or are getting it, by name.
    private Map<String, VolumeView> listVolumes(String name) throws CommandFailure, IOException {
        return VolumeView.listOf(session.engine().list(Operation.VOLUME_LIST)).stream()
                .filter(volume -> name.equals(volume.labels().get(CurrentStack.LABEL))
                        && (volume.hasTransfer() || !volume.nodeId().isEmpty()))
                .collect(Collectors.toMap(VolumeView::name, volume -> volume));
    }
}
