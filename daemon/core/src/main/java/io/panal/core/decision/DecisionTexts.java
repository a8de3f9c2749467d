package io.panal.core.decision;

import io.panal.api.model.Deployment;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.reason.DecisionText;
import io.panal.api.text.Durations;
import io.panal.api.text.Printable;
import io.panal.core.decision.DecisionSummary.Category;
import io.panal.core.decision.DecisionSummary.Subject;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Renders the leader's decisions as strings for the history and the daemon's log.
public final class DecisionTexts {
    private DecisionTexts() {}

    /// Formats a decision for the daemon's log. A task's error is omitted, because the error may quote a command
    /// with a password.
    public static String formatLogLine(Decision decision) {
        DecisionSummary summary = summarize(decision);
        String details = summary.details().isEmpty() ? "" : " " + summary.formatDetails();
        String tasks = decision instanceof Decision.Replacement replacement ? " tasks=" + replacement.tasks() : "";
        return "%1$s %2$s %1$s=%3$s%4$s%5$s reason=%6$s"
                .formatted(
                        summary.subject().type(),
                        summary.action(),
                        summary.subject().name(),
                        details,
                        tasks,
                        summary.reason());
    }

    /// Converts a decision to the stored summary: category, subject, action, details and reason.
    public static DecisionSummary summarize(Decision decision) {
        return switch (decision) {
            case Decision.NodeDown(String node, String reason) ->
                new Builder(Category.NODE, Subject.ofNode(node), "down").buildWarning(reason);
            case Decision.NodeBack(String node) ->
                new Builder(Category.NODE, Subject.ofNode(node), "back")
                        .buildInfo(DecisionText.CONNECTED_AGAIN.format());
            case Decision.AddressMove(String address, String from, String to, AddressReason reason) ->
                new Builder(Category.NODE, Subject.ofAddress(address), "moved")
                        .withFromAndTo(from, to)
                        .buildInfo(reason.sentence());
            case Decision.Replacement replacement ->
                new Builder(Category.ROUTINE, subjectOf(replacement.service()), "tasks replaced")
                        .withDetail("node", replacement.node())
                        .buildInfo(replacement.reason().sentence());
            case Decision.Scale(Service service, long from, long to, String reason) ->
                new Builder(Category.ROUTINE, subjectOf(service), "scaled")
                        .withFromAndTo(from, to)
                        .buildInfo(reason);
            case Decision.Rollback(Service service, String reason, String _, Decision.Initiator by) ->
                new Builder(Category.CHANGE, subjectOf(service), "rolled back")
                        .withInitiator(by)
                        .build(reason, by == Decision.Initiator.LEADER);
            case Decision.StackRollback(String stack, int release) ->
                new Builder(Category.CHANGE, new Subject("stack", stack, stack), "rolled back")
                        .withDetail("release", release)
                        .buildInfo(Decision.USER_REQUEST);
            case Decision.UpdatePause(Service service, boolean isRollback, String reason, String _) ->
                new Builder(Category.CHANGE, subjectOf(service), isRollback ? "rollback paused" : "update paused")
                        .buildWarning(reason);
            case Decision.RebalanceStart(Service service, int tasks, Decision.Initiator by) ->
                new Builder(Category.CHANGE, subjectOf(service), "rebalancing")
                        .withDetail("tasks", tasks)
                        .buildInfo(
                                by == Decision.Initiator.USER
                                        ? Decision.USER_REQUEST
                                        : DecisionText.MEMBERS_SHARE_NODE.format());
            case Decision.FilesLeft left ->
                new Builder(Category.CHANGE, subjectOf(left.service()), "files left behind")
                        .withDetail("path", left.volume().path())
                        .withDetail("node", left.node())
                        .withDetail("volume", left.volume().name())
                        .buildWarning(
                                left.next().equals(left.node())
                                        ? DecisionText.ANONYMOUS_VOLUME_UNMOUNTED.format()
                                        : DecisionText.ANONYMOUS_VOLUME_LEFT.format(left.next()));
            case Decision.Move move ->
                new Builder(Category.CHANGE, subjectOf(move.volume()), "moved")
                        .withFromAndTo(move.from(), move.to())
                        .buildInfo(move.reason().sentence());
            case Decision.Failover failover ->
                new Builder(Category.FAILOVER, subjectOf(failover.volume()), "failed over")
                        .withFromAndTo(failover.from(), failover.to())
                        .withInitiator(failover.by())
                        .withDetail("loss", formatLoss(failover.loss()))
                        .buildWarning(failover.reason().sentence());
            case Decision.FailoverUndone undone ->
                new Builder(Category.FAILOVER, subjectOf(undone.volume()), "failover undone")
                        .withFromAndTo(undone.from(), undone.to())
                        .buildInfo(undone.reason().sentence());
            case Decision.FailoverPostponed(Volume volume, String node, String reason) ->
                new Builder(Category.POSTPONEMENT, subjectOf(volume), "failover postponed")
                        .withDetail("node", node)
                        .buildWarning(reason);
        };
    }

    /// Returns the error of the task that caused a decision, or an empty string.
    static String findError(Decision decision) {
        return switch (decision) {
            case Decision.Replacement replacement -> replacement.error();
            case Decision.Rollback rollback -> rollback.error();
            case Decision.UpdatePause pause -> pause.error();
            case Decision _ -> "";
        };
    }

    /// Formats a failover's window of lost writes, rounded up to seconds so that a small loss does not appear as
    /// none.
    private static String formatLoss(Duration loss) {
        Duration rounded = loss.plusSeconds(1).minusNanos(1).truncatedTo(ChronoUnit.SECONDS);
        return loss.isPositive() ? Durations.format(rounded.toNanos()) : "none";
    }

    /// Identifies a service by name and stack, for the leader's decision history.
    private static Subject subjectOf(Service service) {
        return new Subject(
                "service", service.spec().name(), service.spec().labels().getOrDefault(Deployment.STACK, ""));
    }

    /// Identifies a volume by name and stack, for the leader's decision history.
    private static Subject subjectOf(Volume volume) {
        return new Subject("volume", volume.name(), volume.labels().getOrDefault(Deployment.STACK, ""));
    }

    /// Builds a [DecisionSummary], omitting empty details.
    private static final class Builder {
        /// The section of the decision history in which the entry is kept.
        private final Category category;
        /// The node, service or other object that the leader's decision concerns.
        private final Subject subject;
        /// The event that happened to the object, such as `failed over`.
        private final String action;
        /// The decision's key-value pairs, such as `from` and `to`, in display order.
        private final Map<String, String> details = new LinkedHashMap<>();

        Builder(Category category, Subject subject, String action) {
            this.category = category;
            this.subject = subject;
            this.action = action;
        }

        /// Adds a sanitized key-value pair to the decision's summary, unless the value is empty.
        Builder withDetail(String key, Object detail) {
            if (!detail.toString().isEmpty()) {
                details.put(key, Printable.line(detail.toString(), DecisionSummary.CHARACTERS_MAX));
            }
            return this;
        }

        /// Adds the old and new value, such as a node or replica count, to the decision's summary.
        Builder withFromAndTo(Object from, Object to) {
            return withDetail("from", from).withDetail("to", to);
        }

        /// Adds `by=leader` or `by=user` to the decision's summary.
        Builder withInitiator(Decision.Initiator initiator) {
            return withDetail("by", initiator.name().toLowerCase(Locale.ROOT));
        }

        /// Builds the summary of a decision that needs no attention from an operator.
        DecisionSummary buildInfo(String reason) {
            return build(reason, false);
        }

        /// Builds the summary of a decision that needs an operator's attention.
        DecisionSummary buildWarning(String reason) {
            return build(reason, true);
        }

        /// Builds the history summary of the leader's decision from the collected details.
        DecisionSummary build(String reason, boolean isWarning) {
            return new DecisionSummary(category, subject, action, details, reason, isWarning);
        }
    }
}
