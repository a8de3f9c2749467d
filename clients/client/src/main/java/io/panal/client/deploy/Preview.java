package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.Settings;
import io.panal.api.reason.DifferenceText;
import io.panal.client.json.JsonObject;
import io.panal.client.session.Redaction;
import io.panal.client.view.PortView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Formats the changes that a deployment would make, for `stack diff` and `--dry-run`.
final class Preview {
    /// The text of the deployment diff written so far.
    private final StringBuilder out = new StringBuilder();

    private final Redaction redaction;

    private Preview(Redaction redaction) {
        this.redaction = redaction;
    }

    /// Lists each object to create (`+`), change (`~`) or remove (`-`), followed by the differences.
    ///
    /// @param volumes one sentence per volume of a changed service
    /// @return an empty string if nothing would change
    static String of(Changes changes, Set<String> volumes, Redaction redaction) {
        var preview = new Preview(redaction);
        changes.steps().forEach(preview::appendStep);
        volumes.forEach(fact -> preview.appendLine("  " + fact));
        return preview.out.toString();
    }

    /// Lists updates of services, each followed by the differences.
    static String ofUpdates(List<DeploymentStep.Update> updates, Redaction redaction) {
        var preview = new Preview(redaction);
        updates.forEach(preview::appendStep);
        return preview.out.toString();
    }

    private void appendLine(String text) {
        out.append(text).append('\n');
    }

    /// Appends indented diff lines below the line of a deployment step.
    private void appendDetails(List<String> lines) {
        lines.forEach(line -> appendLine("    " + line));
    }

    private void appendStep(DeploymentStep step) {
        switch (step) {
            case DeploymentStep.CreateObject(ObjectKind kind, JsonObject body, JsonObject previous)
            when !previous.map().isEmpty() -> {
                appendLine("~ " + step.subject() + ": "
                        + DifferenceText.NEW_VERSION_OF.format(copiedPath(new SecretView.Spec(body))
                                .orElse(FileVersions.baseName(new SecretView(previous)))));
                appendDetails(
                        kind == ObjectKind.CONFIG && !redaction.equals(Redaction.TEXTS)
                                ? Differences.ofContents(
                                        decodeBase64(previous.text("Spec.Data")),
                                        decodeBase64(body.text("Data")),
                                        redaction)
                                : List.of());
            }
            case DeploymentStep.CreateObject make ->
                appendLine("+ " + step.subject()
                        + copiedPath(new SecretView.Spec(make.body()))
                                .map(path -> ": " + DifferenceText.COPY_OF_PATH.format(path))
                                .orElse(""));
            case DeploymentStep.Relabel _ ->
                appendLine("~ " + step.subject() + ": " + DifferenceText.OTHER_LABELS.format());
            case DeploymentStep.Create(ServiceSpecView spec) -> {
                appendLine("+ " + step.subject());
                appendDetails(
                        List.of("+ image: " + ComposeNames.value("TaskTemplate.ContainerSpec.Image", spec.image())));
            }
            case DeploymentStep.Update update -> {
                appendLine("~ " + step.subject() + ": " + describeTaskImpact(update));
                appendDetails(Differences.ofServices(update.previous(), update.desired(), redaction));
            }
            case DeploymentStep.RemoveService _, DeploymentStep.RemoveObject _ -> appendLine("- " + step.subject());
        }
    }

    /// Returns the local path from which a secret or config was copied, if recorded in a label.
    private static Optional<String> copiedPath(SecretView.Spec file) {
        return Optional.ofNullable(file.labels().get(Label.COPY_OF.key()));
    }

    private static byte[] decodeBase64(String data) {
        return Base64.getDecoder().decode(data);
    }

    /// Returns a phrase that says whether a service update replaces the running tasks.
    private static String describeTaskImpact(DeploymentStep.Update update) {
        if (update.service().hasJobStatus()) {
            return extensions(update.desired()).schedule().isPresent()
                    ? DifferenceText.FROM_NEXT_RUN.format()
                    : DifferenceText.RUNS_AGAIN.format();
        }
        if (replacesTasks(update)) {
            return DifferenceText.TASKS_ARE_REPLACED.format();
        }
        return update.previous()
                        .taskTemplate()
                        .placement()
                        .constraints()
                        .containsAll(update.desired().taskTemplate().placement().constraints())
                ? DifferenceText.TASKS_KEEP_RUNNING.format()
                : DifferenceText.UNFIT_TASKS_ARE_REPLACED.format();
    }

    /// Parses the Panal-specific settings in a service spec's labels.
    private static ServiceExtensions extensions(ServiceSpecView spec) {
        return Settings.ofService(spec.labels()).extensions();
    }

    /// Returns whether the update replaces running tasks. Placement changes and additional ingress ports do not.
    private static boolean replacesTasks(DeploymentStep.Update update) {
        return !Objects.equals(templateWithoutPlacement(update.previous()), templateWithoutPlacement(update.desired()))
                || !extensions(update.previous())
                        .taskExtensions()
                        .equals(extensions(update.desired()).taskExtensions())
                || !ports(update.previous(), "host").equals(ports(update.desired(), "host"))
                || (ports(update.previous(), "").isEmpty()
                        && !ports(update.desired(), "").isEmpty());
    }

    private static JsonObject templateWithoutPlacement(ServiceSpecView spec) {
        JsonObject template = spec.taskTemplate().copy();
        template.map().remove("Placement");
        return template;
    }

    /// Returns a normalized spec's ports with this publish mode. An empty mode selects ingress ports.
    private static List<PortView> ports(ServiceSpecView spec, String mode) {
        return spec.ports().stream()
                .filter(port -> port.publishMode().equals(mode))
                .toList();
    }
}
