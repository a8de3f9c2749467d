package io.panal.node.health;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.health.AlertMessage;
import io.panal.core.health.AlertPlan;
import io.panal.core.health.Receiver;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Id;
import io.panal.core.model.Problem;
import io.panal.core.model.Secret;
import io.panal.images.outside.Webhooks;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.runtime.ManagerRole;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Carries out the [AlertPlan] of one receiver during one term. A receiver that is down holds up only its own thread.
final class AlertSender {
    private static final System.Logger LOG = System.getLogger(AlertSender.class.getName());

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(3);

    private final ManagerRole role;
    private final long term;
    private final Id<Secret> secret;
    private final Supplier<List<Problem>> problems;
    private final Stopwatch uptime = Stopwatch.start();
    private final AlertPlan plan;

    AlertSender(ManagerRole role, long term, Secret secret, Supplier<List<Problem>> problems) {
        this.role = role;
        this.term = term;
        this.secret = secret.id();
        this.problems = problems;
        plan = new AlertPlan(new Receiver(secret), Duration.ZERO);
    }

    /// Returns when the term has ended, or the receiver was removed.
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

    private Optional<Receiver> receiver() {
        return role.view().alertSecrets().stream()
                .filter(stored -> stored.id().equals(secret) && term > 0 && role.term() == term)
                .findFirst()
                .map(Receiver::new);
    }

    private synchronized void sendDueAlerts(Receiver receiver) throws InterruptedException {
        List<Problem> listed = problems.get();
        // Slack takes one message a second.
        for (int count = 0; count < POLL_INTERVAL.toSeconds(); count++) {
            Optional<AlertMessage> due = plan.next(receiver, listed, uptime.elapsed());
            if (due.isEmpty() || deliver(receiver, due.get(), due.get()).isPresent()) {
                break;
            }
        }
        storeDeliveryState();
    }

    /// @return why it has not arrived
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

    /// @param recordedMessage what the plan counts as sent
    private Optional<String> deliver(Receiver receiver, AlertMessage message, AlertMessage recordedMessage)
            throws InterruptedException {
        byte[] body = message.body(
                receiver.format(), role.view().cluster().orElseThrow().id(), Instant.now());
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

    /// If this fails, the next look tries again; meanwhile only another leader would send something twice.
    private void storeDeliveryState() throws InterruptedException {
        Optional<Receiver> stale = receiver().filter(stored -> !stored.sentAlerts().equals(plan.state()));
        if (stale.isPresent()) {
            Secret stored = stale.get().secret();
            var update = new Command.UpdateSecret(
                    secret, stored.meta().version().index(), stored.spec().labels(), Optional.of(plan.state()));
            Response _ = role.submit(update, STORE_TIMEOUT);
        }
    }
}
