package io.panal.node.health;

import io.panal.core.codec.Codec;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.model.Condition;
import io.panal.core.model.Id;
import io.panal.core.model.Problem;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import io.panal.node.manager.ManagerRole;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The leader's part: lists the swarm's problems for all managers, and keeps a thread for each receiver of alerts.
final class LeaderHealth {
    static final byte[] PROBLEMS = {};

    /// A list of a large swarm is used for so many times as long as it took to make.
    private static final int REUSE = 10;
    /// A quicker list is always made again.
    private static final Duration COSTLY = Duration.ofMillis(200);

    /// @param isUnderstood false from release 0.1.0
    record Reply(boolean isUnderstood, List<Problem> problems, String error) {}

    private record Duty(long term, Id<Secret> receiver) {}

    private final ManagerRole role;
    private final Supplier<List<Condition>> own;
    private final Map<Duty, AlertSender> senders = new ConcurrentHashMap<>();
    private List<Problem> listed = List.of();
    private Deadline reused = Deadline.after(Duration.ZERO);

    LeaderHealth(ManagerRole role, Supplier<List<Condition>> own) {
        this.role = role;
        this.own = own;
    }

    static byte[] test(String receiver) {
        return receiver.getBytes(StandardCharsets.UTF_8);
    }

    /// No receiver's name has a slash. The answer is JSON, or empty if the service does not scale.
    static byte[] scaling(Id<Service> service) {
        return ("/" + service).getBytes(StandardCharsets.UTF_8);
    }

    static Reply read(byte[] answer) {
        try {
            return Codec.BINARY.read(answer, Reply.class);
        } catch (Codec.Malformed _) {
            return new Reply(false, List.of(), "");
        }
    }

    byte[] answer(byte[] question) {
        if (question.length == 0) {
            return Codec.BINARY.write(new Reply(true, Problems.limited(problems()), ""));
        }
        String name = new String(question, StandardCharsets.UTF_8);
        if (name.startsWith("/")) {
            return role.scaling(new Id<>(name.substring(1)))
                    .map(Codec.JSON::write)
                    .orElse(new byte[0]);
        }
        String error = role.view().alertSecrets().stream()
                .filter(secret -> secret.spec().name().equals(name))
                .findFirst()
                .map(secret -> sender(new Duty(role.term(), secret.id()), secret)
                        .test()
                        .map(why -> "the test did not reach %s: %s".formatted(name, why))
                        .orElse(""))
                .orElse("there is no receiver %s: see `panal alert ls`".formatted(name));
        return Codec.BINARY.write(new Reply(true, List.of(), error));
    }

    private synchronized List<Problem> problems() {
        Observation seen = role.observe();
        if (reused.isOver()) {
            Stopwatch took = Stopwatch.started();
            listed = Problems.of(seen);
            boolean isCostly = took.hasReached(COSTLY) && seen.view().tasks().size() > 10_000;
            reused = Deadline.after(isCostly ? took.elapsed().multipliedBy(REUSE) : Duration.ZERO);
        }
        return seen.view()
                .nodes()
                .find(seen.leader())
                .map(self -> Problems.with(listed, Problem.Subject.of(self), own.get()))
                .orElse(listed);
    }

    /// Does not block.
    void followReceivers() {
        long term = role.term();
        if (term > 0) {
            for (Secret secret : role.view().alertSecrets()) {
                AlertSender _ = sender(new Duty(term, secret.id()), secret);
            }
        }
    }

    private AlertSender sender(Duty duty, Secret secret) {
        return senders.computeIfAbsent(duty, _ -> {
            var sender = new AlertSender(role, duty.term(), secret, this::problems);
            LastingThreads.virtual("alerts").start(() -> {
                sender.run();
                senders.remove(duty);
                followReceivers();
            });
            return sender;
        });
    }
}
