package io.panal.cli.command;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.DockerContexts;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.HttpConnection;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.UnreachableException;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.Redaction;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The context of one CLI invocation: environment variables, standard streams, and the lazily opened connection to
/// the daemon.
public final class Session implements ClientSession, AutoCloseable {
    private static final String PANAL_SOCKET = "/run/panal/docker.sock";
    private static final String DOCKER_SOCKET = "/var/run/docker.sock";
    /// The paths that indicate an installed Panal daemon, even if the daemon is stopped and has no socket.
    private static final List<String> DAEMON_PATHS = List.of(
            PANAL_SOCKET,
            "/usr/lib/systemd/system/panal.service",
            "/etc/systemd/system/panal.service",
            "/etc/panal/daemon.json",
            "/var/lib/panal");

    /// The environment variables of this CLI invocation, by name.
    private final Map<String, String> environment;
    /// The command's stdin, stdout and stderr.
    private final Streams streams;
    /// The secret values to redact from the command's output.
    private final HiddenValues hidden = new HiddenValues();
    /// The global command line options, such as `--host` and `--context`.
    private final Arguments options;
    /// The CLI's access to the network and to time, which the simulator replaces.
    private final Dependencies dependencies;
    /// The client for the daemon's Engine API; null until first used.
    private @Nullable EngineClient engine;
    /// Sends Engine API requests over several connections at once; null until first used.
    private @Nullable ParallelRequests requests;
    /// The unpacked key of `PANAL_KEY`; null until first used.
    private @Nullable EnvironmentKey key;
    /// Controls whether secrets are redacted from stdout and stderr.
    private boolean isHidingValues;
    /// Is true if the user has asked for the values in diffs.
    private boolean isShowingValues;

    /// The CLI's access to the network and to time, which the simulator replaces.
    ///
    /// @param dial the factory for a transport to a daemon, which sends nothing yet
    /// @param elapsed the monotonic clock
    /// @param connections the maximum number of connections for a command's parallel requests
    public record Dependencies(
            Function<DaemonAddress, EngineTransport> dial,
            InstantSource clock,
            Supplier<Duration> elapsed,
            Sleeper pause,
            int connections) {
        /// The production dependencies: HTTP connections, the system clock and `Thread.sleep`.
        public static final Dependencies REAL = new Dependencies(
                HttpConnection::new,
                InstantSource.system(),
                () -> Duration.ofNanos(System.nanoTime()),
                Thread::sleep,
                ParallelRequests.CONNECTIONS);

        /// Creates dependencies that allow a single connection, and so no parallel requests.
        public Dependencies(
                Function<DaemonAddress, EngineTransport> dial,
                InstantSource clock,
                Supplier<Duration> elapsed,
                Sleeper pause) {
            this(dial, clock, elapsed, pause, 1);
        }
    }

    /// Sleeps in real or simulated time.
    @FunctionalInterface
    public interface Sleeper {
        /// Blocks the calling thread for the duration.
        void sleep(Duration duration) throws InterruptedException;
    }

    /// Creates the context for one invocation, without connecting to the daemon.
    ///
    /// @param options the global options (`-H`, `--tlsverify`, ...)
    public Session(Map<String, String> environment, Streams streams, Arguments options, Dependencies dependencies) {
        this.environment = environment;
        this.streams = streams;
        this.options = options;
        this.dependencies = dependencies;
    }

    /// Returns a session with the same streams and options, but without this session's connection and redaction.
    public Session copy() {
        return new Session(environment, streams, options, dependencies);
    }

    /// The stdin, stdout and stderr of a command.
    ///
    /// @param isTerminal whether stdout is a terminal
    public record Streams(InputStream in, PrintStream out, PrintStream err, boolean isTerminal) {}

    @Override
    public PrintStream out() {
        return isHidingValues ? hidden.wrap(streams.out()) : streams.out();
    }

    @Override
    public PrintStream err() {
        return isHidingValues ? hidden.wrap(streams.err()) : streams.err();
    }

    /// Enables redaction for the rest of the command: diffs omit values, and stdout and stderr mask the secrets in
    /// [#hidden].
    public void hideValues() {
        isHidingValues = true;
    }

    /// Lets diffs show values for the rest of the command, unless [#hideValues] is called.
    public void showValues() {
        isShowingValues = true;
    }

    @Override
    public Redaction redaction() {
        if (isHidingValues) {
            return Redaction.TEXTS;
        }
        return isShowingValues ? Redaction.NONE : Redaction.VARIABLES;
    }

    /// Returns the secret values that must not appear in this command's output.
    public HiddenValues hidden() {
        return hidden;
    }

    /// Returns the command's stdin.
    public InputStream in() {
        return streams.in();
    }

    /// Returns the value of an environment variable, or an empty string if unset.
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /// Returns all environment variables.
    public Map<String, String> environment() {
        return environment;
    }

    @Override
    public boolean isTerminal() {
        return streams.isTerminal();
    }

    @Override
    public EngineClient engine() throws CommandFailure {
        EngineClient current = engine;
        if (current == null) {
            DaemonAddress endpoint = endpoint();
            current = new EngineClient(() -> dependencies.dial().apply(endpoint), variable("DOCKER_API_VERSION"));
            engine = current;
        }
        return current;
    }

    @Override
    public ParallelRequests requests() throws CommandFailure {
        ParallelRequests current = requests;
        if (current == null) {
            // Each connection through ssh is a login of its own.
            current = new ParallelRequests(
                    engine(),
                    endpoint().place() instanceof DaemonAddress.Transport.Program ? 1 : dependencies.connections());
            requests = current;
        }
        return current;
    }

    @Override
    public Instant now() {
        return dependencies.clock().instant();
    }

    @Override
    public Duration monotonicTime() {
        return dependencies.elapsed().get();
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        dependencies.pause().sleep(duration);
    }

    /// Returns the name of the Docker context that the docker client would use.
    ///
    /// The precedence is: `--context`; the default context if `-H` or `DOCKER_HOST` is set; `DOCKER_CONTEXT`; the
    /// choice of `docker context use`.
    ///
    /// @throws CommandFailure if both `--host` and `--context` are set, or the configuration is unreadable
    public String context() throws CommandFailure {
        if (options.has("context") && !options.text("context").isEmpty()) {
            if (options.has("host")) {
                throw CommandFailure.because("conflicting options: cannot specify both --host and --context");
            }
            return options.text("context");
        }
        if (options.has("host") || !variable("DOCKER_HOST").isEmpty()) {
            return DockerContexts.DEFAULT;
        }
        try {
            return variable("DOCKER_CONTEXT").isEmpty()
                    ? new DockerContexts(configuration()).current()
                    : variable("DOCKER_CONTEXT");
        } catch (IOException unread) {
            throw CommandFailure.because(String.valueOf(unread.getMessage()));
        }
    }

    /// Resolves the daemon's address from the options, or else from `PANAL_KEY`, `DOCKER_HOST`, the current
    /// context or the default socket.
    public DaemonAddress endpoint() throws CommandFailure {
        List<String> hosts = options.all("host");
        if (hosts.size() > 1) {
            throw CommandFailure.because(
                    "Failed to initialize: unable to resolve docker endpoint: specify only one -H");
        }
        if (environment.containsKey(EnvironmentKey.VARIABLE) && hosts.isEmpty() && !options.has("context")) {
            if (key == null) {
                key = EnvironmentKey.unpack(variable(EnvironmentKey.VARIABLE));
            }
            return key.daemon();
        }
        String context = context();
        if (!context.equals(DockerContexts.DEFAULT)) {
            try {
                return new DockerContexts(configuration()).address(context);
            } catch (IOException unusable) {
                throw CommandFailure.because(String.valueOf(unusable.getMessage()));
            }
        }
        String host = hosts.isEmpty() ? variable("DOCKER_HOST") : hosts.getFirst();
        return endpoint(host.isEmpty() ? defaultHost() : host, options);
    }

    /// Returns the daemon addresses from a command's own `--host` and `--tls...` options. Without `--host`,
    /// returns this session's daemon.
    public List<DaemonAddress> endpoints(Arguments options) throws CommandFailure {
        if (!options.has("host")) {
            return List.of(endpoint());
        }
        List<DaemonAddress> named = new ArrayList<>();
        for (String host : options.all("host")) {
            named.add(endpoint(host, options));
        }
        return named;
    }

    /// Parses a `--host` value into a daemon address, with the TLS settings from options and environment.
    private DaemonAddress endpoint(String host, Arguments tlsOptions) throws CommandFailure {
        try {
            return DaemonAddress.parse(host, tls(tlsOptions));
        } catch (UnreachableException invalid) {
            throw CommandFailure.because(String.valueOf(invalid.getMessage()));
        }
    }

    /// Returns the default daemon address: Panal's socket, unless this host has Docker's socket and no trace of
    /// Panal's daemon.
    public String defaultHost() {
        return defaultHost(path -> Files.exists(Path.of(path)));
    }

    /// Returns the URL of Panal's socket, or of Docker's socket if only Docker is installed.
    ///
    /// @param exists the test for whether a path exists
    static String defaultHost(Predicate<String> exists) {
        boolean ours = DAEMON_PATHS.stream().anyMatch(exists) || !exists.test(DOCKER_SOCKET);
        return "unix://" + (ours ? PANAL_SOCKET : DOCKER_SOCKET);
    }

    /// Returns the client's TLS settings from the `--tls...` options and Docker's environment variables; empty if
    /// TLS is off.
    private Optional<DaemonAddress.Tls> tls(Arguments tlsOptions) {
        boolean verify = tlsOptions.has("tlsverify")
                ? tlsOptions.isOn("tlsverify")
                : !variable("DOCKER_TLS_VERIFY").isEmpty();
        boolean named = tlsOptions.has("tlscacert") || tlsOptions.has("tlscert") || tlsOptions.has("tlskey");
        if (!verify && !tlsOptions.isOn("tls") && variable("DOCKER_TLS").isEmpty() && !named) {
            return Optional.empty();
        }
        Path directory = certificateDirectory();
        return Optional.of(new DaemonAddress.Tls(
                verify,
                pathOption(tlsOptions, "tlscacert", directory.resolve("ca.pem")),
                pathOption(tlsOptions, "tlscert", directory.resolve("cert.pem")),
                pathOption(tlsOptions, "tlskey", directory.resolve("key.pem"))));
    }

    /// Returns an option's value as a path without surrounding quotes, or the default if the option is absent.
    private Path pathOption(Arguments arguments, String option, Path defaultPath) {
        // `$(panal machine config NAME)` keeps the quotes, as with docker-machine.
        return arguments.has(option)
                ? Path.of(arguments.text(option).replaceFirst("^([\"'])(.*)\\1$", "$2"))
                : defaultPath;
    }

    /// Returns the directory of the client's TLS files: `DOCKER_CERT_PATH`, or else the configuration directory.
    private Path certificateDirectory() {
        String path = variable("DOCKER_CERT_PATH");
        return path.isEmpty() ? configuration() : Path.of(path);
    }

    /// Returns the client's configuration directory: `--config`, `DOCKER_CONFIG`, or `.docker` in the home
    /// directory.
    public Path configuration() {
        if (options.has("config")) {
            return Path.of(options.text("config"));
        }
        String path = variable("DOCKER_CONFIG");
        return path.isEmpty()
                ? Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "")), ".docker")
                : Path.of(path);
    }

    @Override
    public void close() {
        streams.out().flush();
        streams.err().flush();
        try {
            if (key != null) {
                key.removal().close();
            }
            if (requests != null) {
                requests.close();
            }
            if (engine != null) {
                engine.close();
            }
        } catch (IOException unclosed) {
            streams.err().println(unclosed.getMessage());
        }
    }
}
