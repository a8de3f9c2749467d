package io.panal.core.health;

import io.panal.api.model.AlertFormat;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.model.SentAlerts;
import io.panal.api.model.Settings;
import io.panal.api.reason.SwarmText;
import io.panal.api.setting.LabelPlace;
import io.panal.api.text.StackPatterns;
import io.panal.core.access.Stacks;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A webhook that receives alerts. The receiver is stored as a secret, because a webhook's URL is a credential;
/// the secret's labels hold the settings.
public record Receiver(Secret secret) {
    /// Returns the alert receiver's name, which is the name of the secret.
    public String name() {
        return secret.spec().name();
    }

    /// Returns the webhook's URL, which is a credential and must never be displayed or logged.
    public String address() {
        return new String(Base64.getMimeDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).strip();
    }

    /// Returns the payload format that the receiver expects. A chat's URL overrides the labels `json` and `slack`,
    /// because `panal alert add` cannot read the URL in an existing secret. Only ntfy can use any body.
    public AlertFormat format() {
        AlertFormat labelled = labelledFormat();
        if (labelled != AlertFormat.JSON && labelled != AlertFormat.SLACK) {
            return labelled;
        }
        return AlertFormat.ofChatUrl(address())
                .filter(chat -> chat != AlertFormat.NTFY)
                .orElse(labelled);
    }

    /// Returns the format in the secret's label; generic JSON by default.
    AlertFormat labelledFormat() {
        return settings().find(Label.ALERT_FORMAT).orElse(AlertFormat.JSON);
    }

    /// Returns how long a problem must last before an alert is sent, or the interval between pings.
    Duration period() {
        return settings().find(Label.ALERT_PERIOD).orElse(format().defaultPeriod());
    }

    /// Returns the problems that this receiver has chosen. With chosen stacks, these are the stacks' problems,
    /// the problems that have caused them, and those of the whole swarm. A deployer's receiver gets only the
    /// problems of its secret's stack.
    public List<Problem> select(List<Problem> problems, View view) {
        boolean takesWarnings = settings().value(Label.ALERT_SEVERITY).equals(Condition.Severity.WARNING.word());
        Predicate<Problem> isSevere = problem -> takesWarnings || problem.severity() == Condition.Severity.CRITICAL;
        if (isOfDeployer()) {
            return problems.stream()
                    .filter(isSevere.and(problem -> stackOf(problem, view).equals(Stacks.of(secret, view))))
                    .toList();
        }
        Optional<List<String>> stacks = settings().find(Label.ALERT_STACKS);
        Predicate<Problem> isOfStack = problem -> stacks.isEmpty()
                || problem.object().type().equals(Problem.Subject.SWARM.type())
                || StackPatterns.matches(stacks.get(), stackOf(problem, view));
        Set<String> causes = problems.stream()
                .filter(isSevere.and(isOfStack))
                .map(Problem::follows)
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
        return problems.stream()
                .filter(isSevere.and(
                        isOfStack.or(problem -> causes.contains(problem.object().id()))))
                .toList();
    }

    /// Returns whether a deployer has chosen the address, and the receiver is limited to stacks.
    private boolean isOfDeployer() {
        return secret.isOfDeployer() && settings().find(Label.ALERT_STACKS).isPresent();
    }

    private static String stackOf(Problem problem, View view) {
        String id = problem.object().id();
        return id.isEmpty()
                ? ""
                : view.find(problem.object().type().equals("volume") ? "volume" : "service", id)
                        .map(object -> Stacks.of(object, view))
                        .orElse("");
    }

    /// Returns the receiver's persisted open alerts and delivery status.
    public SentAlerts sentAlerts() {
        return secret.alerts().orElse(SentAlerts.NONE);
    }

    /// Parses the alert webhook's settings from the labels of its secret.
    private Settings settings() {
        return Settings.of(secret.spec().labels(), LabelPlace.SECRET);
    }

    /// Returns a warning if the last alert could not be delivered to this webhook. For a deployer's webhook it is
    /// a note, so that no deployer raises an alert about the swarm.
    Optional<Problem> findDeliveryProblem(Observation observation) {
        if (sentAlerts().error().isEmpty()) {
            return Optional.empty();
        }
        Finding failing = Finding.warning(
                Kind.ALERTS,
                SwarmText.ALERTS_FAIL.with(name(), sentAlerts().error()),
                SwarmText.REPAIR_RECEIVER.with(name()));
        Problem problem = Problem.of(
                new Problem.Subject("alert", secret.id().value(), name()),
                failing.withSince(observation.toWallClock(secret.meta().updatedAt())));
        return Optional.of(isOfDeployer() ? problem.withSeverity(Condition.Severity.NOTE) : problem);
    }
}
