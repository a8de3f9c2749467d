package io.panal.cli.context;

import io.panal.api.request.LoginCodes;
import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.DockerContexts;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.RefusedException;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.ExitAction;
import io.panal.client.view.UserView;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.WebClient;
import io.panal.kernel.crypto.Certificates;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.system.Interrupts;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Implements `panal login`, which makes a key on this computer, and lets the user enrol it in the dashboard.
///
/// No context changes before the swarm has accepted the new key.
public final class LoginCommand {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal login",
            "[OPTIONS] NAME[:PORT]",
            "Enrol a key of this computer through the dashboard at NAME, and use its context",
            """
            --ca string   File with the CA of the dashboard's certificate, if this computer does not trust it
            --name string   Name of the context (default NAME)
            --no-browser   Only print the link
            --timeout string   How long to wait for the approval (default 10m)
            """,
            CommandUsage.Arity.ONE);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    /// How long a manager may take to open its port for users, or to get a certificate for the dashboard's name.
    private static final Duration PORT_TIMEOUT = Duration.ofSeconds(15);

    private final Arguments arguments;
    private final Session session;
    /// The dashboard's URL without a path.
    private final URI origin;
    private final DockerContexts store;
    private final String contextName;
    /// The context's description, by which a later login knows that it may replace the context.
    private final String description;

    private LoginCommand(Arguments arguments, Session session) throws CommandFailure {
        this.arguments = arguments;
        this.session = session;
        this.origin = parseOrigin(arguments.operand(0));
        this.store = new DockerContexts(session.configuration());
        this.contextName = arguments.text("name", origin.getHost());
        this.description = "panal login " + origin.getAuthority();
    }

    /// Returns the definition of `panal login` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, (arguments, session) -> {
            try {
                new LoginCommand(arguments, session).run();
                return 0;
            } catch (InterruptedException _) {
                throw Interrupts.failure("the login was interrupted");
            }
        });
    }

    private static URI parseOrigin(String name) throws CommandFailure {
        String authority = name.toLowerCase(Locale.ROOT).replaceAll("^https://|(:443)?/?$", "");
        if (authority.matches("[a-z0-9.-]+(:\\d{1,5})?")) {
            URI url = URI.create("https://" + authority);
            if (url.getHost() != null && url.getPort() <= 65535) {
                return url;
            }
        }
        throw CommandFailure.because(
                "\"%s\" is no dashboard's name: write one such as panal.example.com".formatted(name));
    }

    private void run() throws CommandFailure, IOException, InterruptedException {
        requireReplaceable();
        String timeoutText = arguments.text("timeout", "10m");
        Duration timeout = Durations.parseWithDays(timeoutText)
                .filter(Duration::isPositive)
                .orElseThrow(() -> arguments.invalid("timeout", timeoutText, "write a time such as 5m"));
        var key = Certificates.client("panal login", Certificates.NO_EXPIRY);
        EnrolmentPoller.Status.Enrolled port;
        try (var web = new WebClient(readOutboundSettings(), EnrolmentPoller.REQUEST_TIMEOUT)) {
            var poller = new EnrolmentPoller(
                    web, origin, Certificates.fingerprint(key.chain().getFirst()));
            if (poller.poll() instanceof EnrolmentPoller.Status.Unavailable(String reason)) {
                throw CommandFailure.because("the dashboard at %s is unavailable (%s): check the name, or try again"
                        .formatted(origin, reason));
            }
            offerLink(poller.fingerprint());
            port = awaitEnrolment(poller, timeout);
        }
        var context = new DockerContexts.Definition(
                "tcp://%s:%d".formatted(origin.getHost(), port.port()),
                description,
                false,
                Map.of("ca.pem", port.ca(), "cert.pem", Pem.text(key.chain()), "key.pem", Pem.text(key.key())));
        UserView user = verify(context);
        requireReplaceable();
        Optional<String> previousKey = findPreviousKey();
        store.store(contextName, context);
        previousKey.ifPresent(this::revoke);
        session.out().printf("Logged in as %s until %s.%n", user.name(), user.keyExpiresAt());
        session.out().flush();
        ContextCommands.select(contextName, session);
    }

    /// Fails if the context's name is invalid, or belongs to a context that no login at this dashboard has made.
    private void requireReplaceable() throws CommandFailure, IOException {
        DockerContexts.Definition existing = store.list().get(contextName);
        if (existing == null) {
            ContextCommands.requireFreeName(contextName, store);
        } else if (!existing.description().equals(description)) {
            throw CommandFailure.because(
                    "context \"%1$s\" already exists: add --name OTHER, or run `panal context rm -f %1$s`"
                            .formatted(contextName));
        }
    }

    /// Returns this computer's proxies and CAs, with the CA of `--ca`.
    private OutboundSettings readOutboundSettings() throws CommandFailure {
        Map<String, String> environment = new HashMap<>(session.environment());
        if (arguments.has("ca")) {
            Path file = ContextCommands.requireReadable(arguments.text("ca"));
            if (!Files.isRegularFile(file)) {
                throw CommandFailure.because("--ca cannot read a pipe: save the certificate in a file");
            }
            environment.put("SSL_CERT_FILE", file.toString());
        }
        return new OutboundSettings(environment, session.configuration().resolve("certs.d"));
    }

    /// Prints the link and the code, and opens the link if this computer has a desktop.
    private void offerLink(String fingerprint) {
        String link = origin + "/login?key=" + fingerprint;
        session.out()
                .printf(
                        "Open this link in a browser, on any device:%n  %s%nThere, type the code %s%n",
                        link, LoginCodes.derive(fingerprint));
        session.out().flush();
        boolean isMac = System.getProperty("os.name", "").startsWith("Mac");
        boolean hasDesktop = isMac || !(session.variable("DISPLAY") + session.variable("WAYLAND_DISPLAY")).isEmpty();
        if (!hasDesktop
                || arguments.isOn("no-browser")
                || !session.variable("SSH_CONNECTION").isEmpty()) {
            return;
        }
        try {
            new ProcessBuilder(isMac ? "open" : "xdg-open", link)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException _) {
            session.err().println("Could not start a browser: open the link yourself.");
        }
    }

    /// Polls until the key is enrolled, also through a manager's failure.
    private EnrolmentPoller.Status.Enrolled awaitEnrolment(EnrolmentPoller poller, Duration timeout)
            throws CommandFailure, InterruptedException {
        Duration end = session.monotonicTime().plus(timeout);
        while (true) {
            session.pause(POLL_INTERVAL);
            EnrolmentPoller.Status status = poller.poll();
            if (status instanceof EnrolmentPoller.Status.Enrolled enrolled) {
                return enrolled;
            }
            if (session.monotonicTime().compareTo(end) >= 0) {
                String cause = status instanceof EnrolmentPoller.Status.Unavailable(String reason)
                        ? "the dashboard is unavailable (%s)".formatted(reason)
                        : "nobody has approved the key in time";
                throw CommandFailure.because(cause + ": run `panal login` again");
            }
        }
    }

    /// Returns the user as whom the swarm knows the key of a context that is not stored yet.
    private UserView verify(DockerContexts.Definition context)
            throws CommandFailure, IOException, InterruptedException {
        var temporary = new DockerContexts(Files.createTempDirectory("panal-key-"));
        try (Closeable _ = ExitAction.register(temporary::deleteConfiguration)) {
            temporary.store(contextName, context);
            Duration end = session.monotonicTime().plus(PORT_TIMEOUT);
            while (true) {
                try (EngineClient engine = connect(temporary)) {
                    return new UserView(engine.get(Operation.SYSTEM_WHOAMI));
                } catch (IOException failure) {
                    if (session.monotonicTime().compareTo(end) >= 0) {
                        throw CommandFailure.because(
                                "the key was approved, but does not work at %s (%s): check that firewalls let that port through to the managers, and run `panal login` again"
                                        .formatted(context.host(), failure.getMessage()));
                    }
                }
                session.pause(POLL_INTERVAL);
            }
        }
    }

    private EngineClient connect(DockerContexts contexts) throws IOException {
        DaemonAddress daemon = contexts.address(contextName);
        return new EngineClient(() -> new HttpConnection(daemon), "");
    }

    /// Returns the fingerprint of the key in the context that this login replaces; empty if none is readable.
    private Optional<String> findPreviousKey() {
        try {
            return Pem.certificates(store.certificateFile(contextName)).stream()
                    .findFirst()
                    .map(Certificates::fingerprint);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Removes a replaced key from the swarm, so that a copy in a backup is worthless.
    private void revoke(String fingerprint) {
        try (EngineClient engine = connect(store)) {
            engine.delete(Operation.KEY_REMOVE, fingerprint);
        } catch (IOException failure) {
            // An expired key, or another user's, is not found.
            if (!(failure instanceof RefusedException refused && refused.isNotFound())) {
                session.err()
                        .printf(
                                "Warning: could not revoke the previous key (%s): remove it on your account's page%n",
                                failure.getMessage());
            }
        }
    }
}
