package io.panal.cli.route;

import io.panal.cli.client.EngineClient;
import io.panal.cli.client.RefusedException;
import io.panal.cli.command.CommandFailure;
import io.panal.cli.command.Session;
import io.panal.cli.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The swarm's routes, as commands and the dashboard see them.
public final class SwarmRoutes {
    /// No authority sends reminders any more.
    private static final Duration LEAST_LIFE_OF_OWN = Duration.ofDays(14);

    private SwarmRoutes() {}

    /// @return objects of [io.panal.core.route.RouteStatus]; none if the daemon has no routes, as Docker's
    public static List<JsonObject> list(EngineClient engine) throws IOException {
        try {
            return engine.list("/panal/routes");
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of();
            }
            throw refused;
        }
    }

    /// A sentence for each node that does not serve the routes.
    public static List<String> nodeProblems(EngineClient engine) throws IOException {
        return engine.list("/panal/proxies").stream()
                .flatMap(node -> problem(node).stream())
                .toList();
    }

    static Optional<String> problem(JsonObject node) {
        return Optional.of(node.text("Problem"))
                .filter(text -> !text.isEmpty())
                .map(text -> "node %s: %s".formatted(node.text("Hostname"), text));
    }

    /// What needs a person's attention; a certificate that is on its way does not.
    static Optional<String> trouble(JsonObject route, Instant now) {
        return certificateTrouble(route, now)
                .or(() -> Optional.of("no task is ready").filter(_ -> route.number("Ready") == 0));
    }

    /// The same without the tasks.
    public static Optional<String> certificateTrouble(JsonObject route, Instant now) {
        if (!route.text("Problem").isEmpty()) {
            return Optional.of(route.text("Problem"));
        }
        if (route.has("End")) {
            Instant end = Instant.parse(route.text("End"));
            if (end.isBefore(now)) {
                return Optional.of("the certificate has expired");
            }
            if (route.isTrue("Own") && end.isBefore(now.plus(LEAST_LIFE_OF_OWN))) {
                return Optional.of(
                        "your certificate expires soon: create a new secret, and name it in the service's label");
            }
        }
        return Optional.empty();
    }

    /// Prints the addresses of some services, each with the reason if it has no certificate.
    public static void printAddresses(Session session, Predicate<String> isWanted) throws CommandFailure, IOException {
        for (JsonObject route : list(session.engine())) {
            String service = route.text("Service");
            String problem = route.text("Problem");
            if (!isWanted.test(service)) {
                continue;
            }
            if (route.text("Name").isEmpty()) {
                session.err().println("Warning: service %s gets no route: %s".formatted(service, problem));
            } else {
                String note = route.has("End")
                        ? ""
                        : " (no certificate yet: %s)".formatted(problem.isEmpty() ? "see `panal route ls`" : problem);
                session.out().println("https://%s leads to %s%s".formatted(route.text("Name"), service, note));
            }
        }
    }
}
