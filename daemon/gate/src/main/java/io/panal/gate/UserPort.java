package io.panal.gate;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Meta;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.reason.RuntimeText;
import io.panal.core.store.View;
import io.panal.http.HttpServer;
import io.panal.kernel.crypto.Certificates;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.system.LastingThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps the TLS port for users open while this node is a manager of a swarm that has ever had a user.
/// Thread-safe.
public final class UserPort implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(UserPort.class.getName());

    /// The lifetime of the port's server certificate, which is reissued each day.
    private static final Duration CERTIFICATE_VALIDITY = Duration.ofDays(90);

    /// The facilities of the daemon that the port for users depends on.
    ///
    /// @param servers a factory for the HTTP server
    /// @param addresses this manager's own host names and IP addresses, for the certificate
    /// @param firewall a callback that receives the port number when the port opens, and empty when the port
    ///     closes
    public record Host(
            Supplier<HttpServer> servers, Supplier<List<String>> addresses, Consumer<Optional<Integer>> firewall) {}

    /// The inputs of the port's server certificate, which is reissued when any input changes.
    private record CertificateInputs(UserAuthority ca, List<String> addresses, Instant day) {}

    /// The API's authorizer, which rechecks users' open requests after each state change.
    private final Gate gate;
    /// Supplies the cluster state that decides whether the users' TLS port is open.
    private final Gate.State state;
    /// The daemon's HTTP server factory, addresses and firewall callback.
    private final Host host;
    /// Wakes the background thread when the cluster state has changed.
    private final Semaphore stateChangeSignal = new Semaphore(0);
    /// The background thread that opens and closes the users' TLS port, and rechecks open requests.
    private final Thread thread;
    /// The HTTP server on the users' TLS port; empty while the port is closed.
    private Optional<HttpServer> server = Optional.empty();
    /// The CA, addresses and day for which the server certificate was issued; empty while the port is closed.
    private Optional<CertificateInputs> currentCertificateInputs = Optional.empty();
    /// Indicates a final shutdown, after which the port never opens again.
    private boolean isClosed;
    /// The reason why the users' TLS port could not be opened; empty if there is no failure.
    private volatile Optional<String> problem = Optional.empty();

    /// Starts the background thread that opens and closes the port for users according to the cluster state.
    public UserPort(Gate gate, Gate.State state, Host host) {
        this.gate = gate;
        this.state = state;
        this.host = host;
        thread = LastingThreads.virtual("users").start(this::run);
    }

    /// Generates a CA for the port, whose certificates also cover these hosts.
    public static UserAuthority createCa(List<String> hosts) throws IOException {
        var ca = Certificates.createCa("Panal managers");
        return new UserAuthority(UserAuthority.ID, Meta.UNSTAMPED, Pem.text(ca.chain()), Pem.text(ca.key()), hosts);
    }

    /// Wakes the background thread after a change of the cluster state, to reconcile the port and revalidate open
    /// requests. Does not block.
    public void onStateChanged() {
        stateChangeSignal.release();
    }

    /// Opens or closes the users' TLS port as the cluster state requires, and rechecks the authorization of
    /// running requests. Repeats after each state change, and every second while the swarm has users.
    private void run() {
        boolean isHinted = false;
        try {
            while (true) {
                // Check again a second after a signal: a starting manager loads the state before this node counts
                // as a manager.
                boolean hasUsers =
                        reconcile() || state.localView().filter(View::hasUsers).isPresent();
                isHinted = stateChangeSignal.tryAcquire((hasUsers || isHinted) ? 1 : Long.MAX_VALUE, TimeUnit.SECONDS);
                stateChangeSignal.drainPermits();
                gate.revalidateOpenRequests();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Opens or closes the port to match the cluster state, and renews the server certificate.
    ///
    /// @return whether the port should be open
    public synchronized boolean reconcile() {
        Optional<View> view = isClosed ? Optional.empty() : state.localView();
        Optional<CertificateInputs> desired = view.flatMap(View::userCa)
                .map(ca -> new CertificateInputs(
                        ca, host.addresses().get(), Instant.now().truncatedTo(ChronoUnit.DAYS)));
        try {
            if (desired.isEmpty()) {
                stop();
            } else if (!desired.equals(currentCertificateInputs)) {
                serve(desired.get());
            }
            problem = Optional.empty();
        } catch (IOException failed) {
            problem = Optional.of(RuntimeText.USERS_PORT_FAILS.format(failed.getMessage()));
            stop();
        }
        return desired.isPresent();
    }

    /// Issues a server certificate, and opens the port or replaces the certificate of the open port.
    private void serve(CertificateInputs desired) throws IOException {
        var ca = new TlsContexts.CertifiedKey(
                Pem.certificates(desired.ca().certificate()),
                Pem.key(desired.ca().key()));
        var hosts = Stream.of(desired.addresses(), desired.ca().hosts(), List.of("localhost", "127.0.0.1"))
                .flatMap(List::stream)
                .filter(name -> name.matches("[\\w.:-]+"))
                .distinct()
                .toList();
        server = server.or(() -> Optional.of(host.servers().get()));
        server.orElseThrow()
                .listenForAnyKey(
                        new InetSocketAddress(User.PORT),
                        Certificates.server(hosts, ca, desired.day().plus(CERTIFICATE_VALIDITY)),
                        client -> state.localView()
                                .filter(view -> AllowedClients.mayConnect(client, view))
                                .isPresent());
        currentCertificateInputs = Optional.of(desired);
        stateChangeSignal.release();
        host.firewall().accept(Optional.of(User.PORT));
    }

    /// Closes the users' TLS port and, except at shutdown, removes the firewall opening.
    private void stop() {
        if (currentCertificateInputs.isPresent() && !isClosed) {
            host.firewall().accept(Optional.empty());
        }
        currentCertificateInputs = Optional.empty();
        try {
            if (server.isPresent()) {
                server.get().close();
            }
        } catch (IOException failed) {
            LOG.log(WARNING, "could not close the port for users", failed);
        }
        server = Optional.empty();
    }

    /// Returns the reason why the port for users could not be opened; empty if the port is open or not needed.
    public Optional<String> problem() {
        return problem;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        thread.interrupt();
        stop();
    }
}
