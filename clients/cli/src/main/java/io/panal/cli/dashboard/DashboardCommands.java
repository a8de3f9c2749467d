package io.panal.cli.dashboard;

import io.panal.api.model.Route;
import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.DashboardView;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `panal dashboard serve`, `status` and `stop`, for the dashboard that the managers serve.
public final class DashboardCommands implements Subcommand.Lookup {
    /// Limits how long a command waits for the managers and the certificate.
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// The option definitions and help of `dashboard serve`.
    private static final String SERVE_OPTIONS = """
            --allow list   Admit only clients from this address or network; "all" admits everybody again
            --certificate string   Secret with your own certificate and key; "" lets the swarm obtain one again
            -d, --detach   Exit at once instead of waiting until the managers serve it
            --idle duration   Time without a signed-in browser after which the page's process ends (default 15m)
            """;

    @Override
    public Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "serve" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal dashboard serve",
                                        "[OPTIONS] NAME[:PORT]",
                                        "Have the managers serve the dashboard at a name; omitted options keep their values",
                                        SERVE_OPTIONS + OidcOptions.DEFINITIONS,
                                        CommandUsage.Arity.ONE),
                                DashboardCommands::serve);
                    case "status" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal dashboard status",
                                        "",
                                        "Show which managers serve the dashboard",
                                        "",
                                        CommandUsage.Arity.NONE),
                                (_, session) -> printStatus(
                                        new DashboardView(session.engine().get(Operation.DASHBOARD_STATUS)), session));
                    case "stop" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal dashboard stop",
                                        "",
                                        "Stop serving the dashboard",
                                        "",
                                        CommandUsage.Arity.NONE),
                                (_, session) -> stop(session));
                    default -> null;
                });
    }

    /// Implements `dashboard serve`: stores the settings and, unless detached, waits until they are in effect.
    private static int serve(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, Object> options = readOptions(arguments);
        Map<String, Object> oidc = OidcOptions.read(arguments, session);
        if (!oidc.isEmpty()) {
            options.put("Oidc", oidc);
        }
        DashboardView previous = new DashboardView(session.engine().get(Operation.DASHBOARD_STATUS));
        String previousName = previous.name();
        for (String warning :
                session.engine().post(Operation.DASHBOARD_SERVE, options).warnings()) {
            session.err().println("Warning: " + warning);
        }
        if (arguments.isOn("detach")) {
            return 0;
        }
        DashboardView status = awaitSettled(session);
        OidcOptions.warnOfLostRoles(previous, status, session);
        String name = status.name();
        if (!previousName.isEmpty() && !previousName.equals(name)) {
            session.err().println("Sign-ins and passkeys of %s do not work at the new name.".formatted(previousName));
        }
        int exitCode = printStatus(status, session);
        session.out().println("\nPoint %s at managers only: workers do not serve it.".formatted(name));
        if (Route.isPrivate(name) && status.certificate().isEmpty()) {
            session.out().println("Browsers must trust the swarm's CA, which `panal route ca` prints.");
        }
        session.out()
                .println(
                        "To sign in, open the link of `panal user add NAME --admin --link`, or of `panal user link NAME`.");
        return exitCode;
    }

    /// Returns the request body, with only the options that the command line has.
    private static Map<String, Object> readOptions(Arguments arguments) throws CommandFailure {
        Map<String, Object> options = new HashMap<>(Map.of("Address", arguments.operand(0)));
        if (arguments.has("allow")) {
            List<String> networks =
                    List.of(String.join(",", arguments.all("allow")).split("\\s*,\\s*", -1));
            options.put("Allowed", networks.equals(List.of("all")) ? List.of() : networks);
        }
        if (arguments.has("certificate")) {
            options.put("Certificate", arguments.text("certificate"));
        }
        if (arguments.has("idle")) {
            String text = arguments.text("idle");
            options.put(
                    "Idle",
                    Durations.parse(text)
                            .orElseThrow(() -> arguments.invalid("idle", text, "write a time such as 15m"))
                            .toNanos());
        }
        return options;
    }

    /// Implements `dashboard stop`, and waits until no living manager serves the dashboard.
    private static int stop(Session session) throws CommandFailure, IOException {
        String url = new DashboardView(session.engine().get(Operation.DASHBOARD_STATUS)).url();
        session.engine().delete(Operation.DASHBOARD_STOP);
        if (!isSettled(awaitSettled(session))) {
            throw CommandFailure.because(
                    "the dashboard is turned off, but not every manager has confirmed that: run `panal doctor`");
        }
        session.out().println(url.isEmpty() ? "The swarm serves no dashboard." : url + " is no longer served.");
        return 0;
    }

    /// Polls until the managers follow the settings, the certificate has failed, or the time is up.
    private static DashboardView awaitSettled(Session session) throws CommandFailure, IOException {
        Duration end = session.monotonicTime().plus(TIMEOUT);
        while (true) {
            DashboardView status = new DashboardView(session.engine().get(Operation.DASHBOARD_STATUS));
            boolean lacksCertificate =
                    !status.problem().isEmpty() && status.issuer().isEmpty();
            if (isSettled(status) || lacksCertificate || session.monotonicTime().compareTo(end) > 0) {
                return status;
            }
            Interrupts.runOrFail(() -> session.pause(POLL_INTERVAL), "interrupted");
        }
    }

    /// Returns whether a manager follows the settings, and all others do so or are down.
    private static boolean isSettled(DashboardView status) {
        List<DashboardView.Instance> living =
                status.managers().stream().filter(manager -> !manager.isDown()).toList();
        return !living.isEmpty() && living.stream().allMatch(manager -> manager.isSettled());
    }

    /// Prints the settings and each manager's state, and fails unless all living managers serve the dashboard.
    private static int printStatus(DashboardView status, Session session) throws CommandFailure {
        if (status.url().isEmpty()) {
            throw CommandFailure.because("the swarm serves no dashboard: start one with `panal dashboard serve NAME`");
        }
        List<String> allowed = status.allowed();
        String certificate = status.text(status.problem().isEmpty() ? "Issuer" : "Problem");
        session.out().println("Dashboard:    " + status.url());
        session.out().println("Clients:      " + (allowed.isEmpty() ? "all" : String.join(", ", allowed)));
        session.out().println("Certificate:  " + (certificate.isEmpty() ? "ordered" : certificate));
        OidcOptions.print(status, session);
        for (DashboardView.Instance manager : status.managers()) {
            session.out()
                    .println("Manager:      %s (%s): %s"
                            .formatted(manager.hostname(), manager.address(), manager.status()));
        }
        if (!status.warning().isEmpty()) {
            session.out().flush();
            session.err().println("Warning: " + status.warning());
        }
        if (!isSettled(status)) {
            throw CommandFailure.because(
                    "the dashboard is set up, but not served by every manager yet. They keep trying: see `panal dashboard status`");
        }
        return 0;
    }
}
