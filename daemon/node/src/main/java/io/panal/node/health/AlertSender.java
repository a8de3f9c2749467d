package io.panal.node.health;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.core.health.AlertMessage;
import io.panal.core.health.AlertPlan;
import io.panal.core.health.Receiver;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.runtime.ManagerRole;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Sends the alerts of an [AlertPlan] to one webhook receiver, during one Raft term of the leader. Each sender has
/// a thread, so a receiver that is down delays no other receiver.
final class AlertSender {
    private static final System.Logger LOG = System.getLogger(AlertSender.class.getName());

    /// The time between checks for due alerts.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);
    /// The time limit for recording the sent alerts in the cluster state.
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(3);

    /// The local manager, through which the cluster state is read and updated.
    private final ManagerRole role;
    /// The Raft term of this node's leadership; the sender stops when the term ends.
    private final long term;
    /// The ID of the swarm secret that defines the alert webhook.
    private final Id<Secret> secret;
    /// Supplies the swarm's current health problems, which trigger alerts.
    private final Supplier<List<Problem>> problems;
    /// The monotonic clock for scheduling alerts and retries.
    private final Stopwatch uptime = Stopwatch.start();
    /// Decides which alert is due next, and tracks the delivered alerts.
    private final AlertPlan plan;

    AlertSender(ManagerRole role, long term, Secret secret, Supplier<List<Problem>> problems) {
        this.role = role;
        this.term = term;
        this.secret = secret.id();
        this.problems = problems;
        plan = new AlertPlan(new Receiver(secret), Duration.ZERO);
    }

    /// Sends due alerts every three seconds, until the leader's term ends or the receiver is removed.
    void run() {
        try {
            for (Optional<Receiver> receiver = receiver(); receiver.isPresent(); receiver = receiver()) {
                sendDueAlerts(receiver.get());
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the alert webhook's settings from the cluster state; empty if the webhook was removed or the
    /// leader's term has ended.
    private Optional<Receiver> receiver() {
        return role.view().alertSecrets().stream()
                .filter(stored -> stored.id().equals(secret) && term > 0 && role.term() == term)
                .findFirst()
                .map(Receiver::new);
    }

    private synchronized void sendDueAlerts(Receiver receiver) throws InterruptedException {
        List<Problem> listed = receiver.select(problems.get(), role.view());
        // Slack takes one message a second.
        for (int count = 0; count < POLL_INTERVAL.toSeconds(); count++) {
            Optional<AlertMessage> due = plan.next(receiver, listed, uptime.elapsed());
            if (due.isEmpty() || deliver(receiver, due.get(), due.get()).isPresent()) {
                break;
            }
        }
        storeDeliveryState();
    }

    /// Sends a test alert to the receiver.
    ///
    /// @return the reason why the delivery failed; empty on success
    synchronized Optional<String> sendTest() {
        Optional<Receiver> receiver = receiver();
        AlertMessage test = AlertMessage.test(Instant.now());
        try {
            Optional<String> failure = receiver.isEmpty()
                    ? Optional.of("the leader has just changed")
                    : deliver(receiver.get(), test, test.asResolved());
            storeDeliveryState();
            return failure;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.of("the leader stops");
        }
    }

    /// Posts a message to the receiver's webhook, and records the result in the plan.
    ///
    /// @param recordedMessage the message that the plan records as sent
    /// @return the reason why the delivery failed; empty on success
    private Optional<String> deliver(Receiver receiver, AlertMessage message, AlertMessage recordedMessage)
            throws InterruptedException {
        byte[] body = message.body(receiver, role.view().cluster().orElseThrow().id(), Instant.now());
        Optional<AlertPlan.Failure> failure = Webhooks.send(receiver, body);
        if (failure.isEmpty()) {
            plan.onDelivered(recordedMessage, Instant.now(), uptime.elapsed());
            return Optional.empty();
        }
        plan.onDeliveryFailed(message, failure.get(), uptime.elapsed());
        String reason = failure.get().reason();
        if (!reason.equals(receiver.sentAlerts().error())) {
            LOG.log(WARNING, () -> "could not send an alert receiver=%s reason=%s".formatted(receiver.name(), reason));
        }
        return Optional.of(reason);
    }

    /// Records in the cluster state which alerts were sent, if that has changed. The record is part of the
    /// webhook's secret.
    ///
    /// A failed write is retried at the next poll. A leader change before then could duplicate an alert.
    private void storeDeliveryState() throws InterruptedException {
        Optional<Receiver> stale =
                receiver().filter(stored -> !stored.sentAlerts().equals(plan.state()));
        if (stale.isPresent()) {
            Secret stored = stale.get().secret();
            var update = new Command.UpdateSecret(
                    secret, stored.meta().version().index(), stored.spec().labels(), Optional.of(plan.state()));
            Response _ = role.submit(update, STORE_TIMEOUT);
        }
    }
}
