package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import io.panal.core.model.Label;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.Settings;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Describes what a deployment would change.
final class Preview {
    private static final String CONSTRAINTS = "TaskTemplate.Placement.Constraints";

    private final StringBuilder out = new StringBuilder();
    private final boolean hidesValues;

    private Preview(boolean hidesValues) {
        this.hidesValues = hidesValues;
    }

    /// Lists each object to create (`+`), change (`~`) or remove (`-`), followed by its differences.
    ///
    /// @param volumes a sentence for each volume of a changed service
    /// @return empty if nothing would change
    static String of(Changes changes, Set<String> volumes, boolean hidesValues) {
        var preview = new Preview(hidesValues);
        changes.steps().forEach(preview::step);
        volumes.forEach(fact -> preview.line("  " + fact));
        return preview.out.toString();
    }

    private void line(String text) {
        out.append(text).append('\n');
    }

    private void details(List<String> lines) {
        lines.forEach(line -> line("    " + line));
    }

    private void step(DeploymentStep step) {
        switch (step) {
            case DeploymentStep.CreateObject(ObjectKind kind, JsonObject body, JsonObject previous)
            when !previous.map().isEmpty() -> {
                line("~ " + step.subject() + ": a new version of "
                        + source(body).orElse(FileVersions.fileOf(previous)));
                details(
                        kind == ObjectKind.CONFIG && !hidesValues
                                ? Differences.ofContents(bytes(previous.text("Spec.Data")), bytes(body.text("Data")))
                                : List.of());
            }
            case DeploymentStep.CreateObject make ->
                line("+ " + step.subject()
                        + source(make.body()).map(path -> ": a copy of " + path).orElse(""));
            case DeploymentStep.Relabel _ -> line("~ " + step.subject() + ": other labels");
            case DeploymentStep.Create(JsonObject spec) -> {
                line("+ " + step.subject());
                details(List.of("+ image: "
                        + ComposeNames.value(
                                "TaskTemplate.ContainerSpec.Image", spec.text("TaskTemplate.ContainerSpec.Image"))));
            }
            case DeploymentStep.Update update -> {
                line("~ " + step.subject() + ": " + tasks(update));
                details(Differences.ofServices(update.previous(), update.desired(), hidesValues));
            }
            case DeploymentStep.RemoveService _, DeploymentStep.RemoveObject _ -> line("- " + step.subject());
        }
    }

    private static Optional<String> source(JsonObject file) {
        return Optional.ofNullable(file.strings("Labels").get(Label.COPY_OF.key()));
    }

    private static byte[] bytes(String data) {
        return Base64.getDecoder().decode(data);
    }

    private static String tasks(DeploymentStep.Update update) {
        if (update.service().has("JobStatus")) {
            return extensions(update.desired()).schedule().isPresent() ? "from its next run on" : "it runs again";
        }
        if (replacesTasks(update)) {
            return "its tasks are replaced";
        }
        return update.previous().texts(CONSTRAINTS).containsAll(update.desired().texts(CONSTRAINTS))
                ? "its tasks keep running"
                : "its tasks are replaced on nodes that no longer fit";
    }

    private static ServiceExtensions extensions(JsonObject spec) {
        return Settings.ofService(spec.strings("Labels")).extensions();
    }

    /// Whether the update replaces running tasks. Placement and further ingress ports do not.
    private static boolean replacesTasks(DeploymentStep.Update update) {
        return !Objects.equals(template(update.previous()), template(update.desired()))
                || !extensions(update.previous())
                        .ofTask()
                        .equals(extensions(update.desired()).ofTask())
                || !ports(update.previous(), "host").equals(ports(update.desired(), "host"))
                || (ports(update.previous(), "").isEmpty()
                        && !ports(update.desired(), "").isEmpty());
    }

    private static JsonObject template(JsonObject spec) {
        JsonObject template = spec.tree("TaskTemplate").copy();
        template.map().remove("Placement");
        return template;
    }

    private static List<JsonObject> ports(JsonObject spec, String mode) {
        return spec.trees("EndpointSpec.Ports").stream()
                .filter(port -> port.text("PublishMode").equals(mode))
                .toList();
    }
}
