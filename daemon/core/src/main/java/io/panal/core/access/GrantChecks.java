package io.panal.core.access;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.FileTemplate;
import io.panal.api.model.Id;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.reason.AccessText;
import io.panal.api.reason.RightsText;
import io.panal.api.request.Operation;
import io.panal.api.setting.Grant;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the features in a request for which a deployer lacks the [Grant]. Templates are detected, but not
/// expanded.
///
/// A denial lists all missing grants of the request, so that a single command can grant them.
///
/// @param stack the stack that the request concerns; empty if it names none
public record GrantChecks(Deployer deployer, String stack) {
    /// The template escape that `panal stack deploy` writes into an environment variable for a literal `{{`.
    private static final String ESCAPED_BRACES = "{{\"{{\"}}";

    /// A restricted feature found in a deployer's request: the required permission (grant), and a description for
    /// the denial message.
    private record FeatureUse(Grant grant, String description) {}

    /// Returns the reason why the user may not call an API route; empty if no grant is missing.
    public Optional<String> refusal(Operation operation) {
        String command = "`%s`".formatted(operation.action().replace('.', ' '));
        return refusalOfUses(operation.access().grants().stream().map(grant -> new FeatureUse(grant, command)));
    }

    /// Returns a denial if a service's labels or templates need a grant that the user lacks.
    Optional<String> refusal(ServiceSpec spec) {
        Stream<String> logOptions =
                spec.taskTemplate().logDriver().stream().flatMap(driver -> driver.options().values().stream());
        return refusalOfUses(Stream.of(
                        featuresOfLabels(spec.labels()),
                        findTemplates("LogDriver.Options", logOptions),
                        spec.taskTemplate().containerSpec().stream().flatMap(this::featuresOfContainer))
                .flatMap(uses -> uses));
    }

    /// Returns a denial if a secret or config is a template, and the user lacks the grant for templates.
    public Optional<String> refusalOfFile(String name, Optional<ContainerSpec.Mount.LogDriverLike> templating) {
        return refusalOfUses(featuresOfFile(name, templating));
    }

    /// Lists the templates and volume labels in a container spec for which a deployer needs a grant.
    private Stream<FeatureUse> featuresOfContainer(ContainerSpec container) {
        View view = deployer.view();
        List<Map<String, String>> volumeLabels = container.mounts().stream()
                .map(ContainerSpec.Mount::volumeLabels)
                .toList();
        return Stream.of(
                        findTemplates("ContainerSpec.Hostname", Stream.of(container.hostname())),
                        findTemplates(
                                "ContainerSpec.Env",
                                container.env().stream().map(variable -> variable.replace(ESCAPED_BRACES, ""))),
                        findTemplates(
                                "VolumeOptions.Labels",
                                volumeLabels.stream().flatMap(labels -> labels.values().stream())),
                        volumeLabels.stream().flatMap(GrantChecks::featuresOfLabels),
                        container.secrets().stream()
                                .flatMap(reference -> view.secrets().find(new Id<>(reference.secretId())).stream())
                                .flatMap(secret -> featuresOfFile(
                                        secret.spec().name(), secret.spec().templating())),
                        container.configs().stream()
                                .flatMap(reference -> view.configs().find(new Id<>(reference.configId())).stream())
                                .flatMap(config -> featuresOfFile(
                                        config.spec().name(), config.spec().templating())))
                .flatMap(uses -> uses);
    }

    /// Lists the grants that a deployer needs to set these labels.
    private static Stream<FeatureUse> featuresOfLabels(Map<String, String> labels) {
        return labels.keySet().stream()
                .filter(Settings::isReserved)
                .flatMap(key -> Settings.definition(key).stream())
                .flatMap(label -> label.access().grants().stream()
                        .map(grant -> new FeatureUse(grant, AccessText.USE_OF_LABEL.format(label))));
    }

    /// Reports each string that contains `{{` as needing the permission for templates.
    ///
    /// @param field the spec field's name, for the denial message
    private static Stream<FeatureUse> findTemplates(String field, Stream<String> texts) {
        return texts.filter(text -> text.contains("{{"))
                .map(_ -> new FeatureUse(Grant.TEMPLATES, AccessText.USE_OF_TEMPLATE.format(field)));
    }

    /// Returns the restricted features that a secret or config uses, for the permission check. A template needs
    /// the permission for templates; a plain file needs none.
    private static Stream<FeatureUse> featuresOfFile(
            String name, Optional<ContainerSpec.Mount.LogDriverLike> templating) {
        return FileTemplate.isTemplate(templating)
                ? Stream.of(new FeatureUse(Grant.TEMPLATES, RightsText.THE_TEMPLATE.format(name)))
                : Stream.empty();
    }

    /// Returns a denial that lists the grants the user lacks for these features; empty if all are granted.
    private Optional<String> refusalOfUses(Stream<FeatureUse> uses) {
        List<Grant> granted = deployer.rightsIn(stack).features();
        if (deployer.user().rights().admin() || granted.size() == Grant.values().length) {
            return Optional.empty();
        }
        List<FeatureUse> refused =
                uses.filter(use -> !granted.contains(use.grant())).toList();
        String missing = refused.stream()
                .map(FeatureUse::grant)
                .distinct()
                .sorted()
                .map(Grant::word)
                .collect(Collectors.joining(","));
        return refused.stream()
                .findFirst()
                .map(use -> deployer.missingGrantMessage(
                        use.description(),
                        missing.equals(Grant.BUILD.word())
                                ? AccessText.GRANT_BUILD.format()
                                : AccessText.GRANT_FEATURE.format(missing)));
    }
}
