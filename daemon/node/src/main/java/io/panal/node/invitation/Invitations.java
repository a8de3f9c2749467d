package io.panal.node.invitation;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.NodeRole;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.LastingThreads;
import io.panal.network.dataplane.NodeListeners;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/// Serves invitations that let new hosts install Panal and join this manager's swarm. Several invitations may be
/// open at once.
///
/// An invitation ends on expiry or revocation, when the join token is rotated, when this node stops being a
/// manager of that swarm, and when the daemon exits.
public final class Invitations implements Closeable {
    /// The default TCP port that invited hosts connect to.
    public static final int DEFAULT_PORT = 2378;

    private static final System.Logger LOG = System.getLogger(Invitations.class.getName());
    /// The URL path of the script that installs Panal and joins the swarm.
    private static final String SCRIPT_PATH = "/join";
    /// The URL path from which an invited host downloads the Debian package.
    private static final String PACKAGE_PATH = "/panal.deb";
    private static final String EXPIRED_MESSAGE =
            "this invitation has expired, or the command is incomplete: run panal swarm invite on a manager for a new one";
    /// The time for which the port stays open after an invitation expires. A host that began in time can still
    /// download the package, and a late host gets an explanation.
    private static final Duration GRACE = Duration.ofMinutes(10);

    /// The time between checks for expired invitations.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// Rebuilds this host's Panal package for invited hosts to download.
    private final InstalledPackage ownPackage;
    /// Supplies this manager's address and the current join tokens.
    private final JoinTicket.Issuer issuer;
    /// Opens the invitation port in the host firewall.
    private final NodeListeners firewall;
    /// The tokens of the open invitations to join the swarm.
    private final List<InvitationSecret> secrets = new CopyOnWriteArrayList<>();
    /// Guards the opening and closing of the HTTPS listener.
    private final ReentrantLock lock = new ReentrantLock();
    /// The HTTPS server for invited hosts; empty without an open invitation.
    private Optional<PinnedListener> listener = Optional.empty();

    /// Creates the service, without opening a port yet.
    ///
    /// @param packer the program that builds the package from the installed files, `setup/package/pack`
    /// @param packages the directory for built packages
    public Invitations(Path packer, Path packages, JoinTicket.Issuer issuer, NodeListeners firewall) {
        ownPackage = new InstalledPackage(packer, packages);
        this.issuer = issuer;
        this.firewall = firewall;
    }

    /// The options of `panal swarm invite`.
    ///
    /// @param port the TCP port; 0 means the port that is already open, or else [#DEFAULT_PORT]
    public record Request(NodeRole role, Duration validity, int port) {}

    /// The data that an invited host needs to download the join script securely.
    ///
    /// @param url the URL of the script; the part after `?` is the secret
    /// @param pin the hash of the server's key, for the option `--pinnedpubkey` of curl and wget
    public record Invitation(String url, String pin) {}

    /// Creates an invitation, and opens the HTTPS port if necessary.
    ///
    /// @throws HttpRefusal with the remedy, if no invitation is possible
    public Invitation open(Request request) throws IOException {
        JoinTicket ticket = issuer.ticket(request.role());
        InstalledPackage.Metadata _ = ownPackage.readMetadata();
        String host = ticket.manager().substring(0, ticket.manager().lastIndexOf(':'));
        try (var _ = HeldLock.lock(lock)) {
            PinnedListener open =
                    ensureListener(InetAddress.ofLiteral(host.replaceAll("[\\[\\]]", "")), request.port());
            InvitationSecret secret = new InvitationSecret(request.role(), ticket, request.validity());
            secrets.add(secret);
            ownPackage.prepare();
            LOG.log(
                    INFO,
                    () -> "hosts invited role=%s port=%d for=%s"
                            .formatted(request.role(), open.port(), request.validity()));
            return new Invitation(
                    "https://%s:%d%s?%s".formatted(host, open.port(), SCRIPT_PATH, secret.text()), open.pin());
        }
    }

    /// Returns the HTTPS server for invited hosts, and starts the server if necessary.
    ///
    /// @param port the TCP port; 0 for the current or default port
    private PinnedListener ensureListener(InetAddress advertised, int port) throws IOException {
        if (listener.isPresent()) {
            int openPort = listener.get().port();
            if (port != 0 && port != openPort) {
                throw new HttpRefusal(
                        409,
                        "port %d is open for invitations already: leave out --port, or end them first with panal swarm invite --revoke"
                                .formatted(openPort));
            }
            return listener.get();
        }
        PinnedListener opened = PinnedListener.open(advertised, port == 0 ? DEFAULT_PORT : port, this::handle);
        listener = Optional.of(opened);
        firewall.setPort(NodeListeners.Purpose.INVITATION, Optional.of(opened.port()));
        Thread _ = LastingThreads.virtual("invitations-end").start(() -> expireInvitations(opened));
        return opened;
    }

    /// Periodically removes the invitations to join the swarm that are no longer valid, and closes the listening
    /// port once none remain.
    ///
    /// The check must run even while no host connects. Otherwise a later promotion of this node could make an
    /// ended invitation valid again.
    private void expireInvitations(PinnedListener port) {
        while (listener().equals(Optional.of(port))) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            try (var _ = HeldLock.lock(lock)) {
                secrets.removeIf(this::hasEnded);
                if (secrets.isEmpty()) {
                    revoke();
                }
            }
        }
    }

    /// Returns whether an invitation to join the swarm is no longer usable. That is the case after expiry plus a
    /// grace period, or if the join token or manager address has changed.
    private boolean hasEnded(InvitationSecret secret) {
        try {
            return !secret.expiry().remaining().plus(GRACE).isPositive()
                    || !issuer.ticket(secret.role()).equals(secret.ticket());
        } catch (HttpRefusal _) {
            return true;
        }
    }

    /// Ends all invitations, closes the port and aborts running downloads.
    public void revoke() {
        lock.lock();
        try {
            secrets.clear();
            if (listener.isPresent()) {
                firewall.setPort(NodeListeners.Purpose.INVITATION, Optional.empty());
                listener.get().close();
                LOG.log(INFO, "invitations ended");
            }
        } catch (IOException failed) {
            LOG.log(WARNING, "could not close the invitation port", failed);
        } finally {
            listener = Optional.empty();
            lock.unlock();
        }
    }

    /// Serves the join script or the Debian package to a host that presents a valid invitation token.
    private void handle(Exchange exchange) throws IOException {
        String presentedSecret =
                exchange.target().substring(exchange.path().length()).replaceFirst("^\\?", "");
        secrets.removeIf(this::hasEnded);
        Optional<InvitationSecret> secret = secrets.stream()
                .filter(candidate -> candidate.matches(presentedSecret))
                .findFirst();
        boolean isPackage = exchange.path().equals(PACKAGE_PATH);
        boolean isOpen = secret.filter(
                        candidate -> isPackage || !candidate.expiry().isOver())
                .isPresent();
        try {
            boolean isKnownPath = isPackage || exchange.path().equals(SCRIPT_PATH);
            if (!isOpen || !isKnownPath || !exchange.method().equals("GET")) {
                throw new HttpRefusal(404, EXPIRED_MESSAGE);
            }
            if (isPackage) {
                sendPackage(exchange, ownPackage.file());
            } else {
                respond(exchange, 200, script(exchange, secret.orElseThrow()));
            }
        } catch (HttpRefusal refused) {
            // The host executes whatever it gets in place of the script, so an error must be a script too.
            respond(
                    exchange,
                    refused.status(),
                    isPackage ? refused.message() : JoinScript.errorScript(refused.message()));
        }
    }

    /// Generates the shell script with which an invited host installs Panal and joins the swarm.
    private String script(Exchange exchange, InvitationSecret secret) throws IOException {
        JoinTicket ticket = secret.ticket();
        InstalledPackage.Metadata build = ownPackage.readMetadata();
        String host = exchange.header("Host").orElse("");
        LOG.log(
                INFO,
                () -> "host used an invitation address=%s role=%s"
                        .formatted(
                                exchange.peer()
                                        .map(peer -> peer.getAddress().getHostAddress())
                                        .orElse(""),
                                secret.role()));
        return JoinScript.of(Map.of(
                "ROLE", secret.role().toString().toLowerCase(Locale.ROOT),
                "MANAGER", ticket.manager(),
                "TOKEN", ticket.token(),
                "PACKAGE", "https://%s%s?%s".formatted(host, PACKAGE_PATH, secret.text()),
                "KEY", listener().map(PinnedListener::pin).orElse(""),
                "VERSION", build.version(),
                "ARCHITECTURE", build.architecture()));
    }

    /// Returns the running HTTPS server for invited hosts, if any.
    private Optional<PinnedListener> listener() {
        try (var _ = HeldLock.lock(lock)) {
            return listener;
        }
    }

    /// Sends a plain text HTTP response.
    private static void respond(Exchange exchange, int status, String text) throws IOException {
        exchange.respond(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    private static void sendPackage(Exchange exchange, Path file) throws IOException {
        try (OutputStream out = exchange.stream(200, "application/vnd.debian.binary-package")) {
            Files.copy(file, out);
        }
    }

    @Override
    public void close() {
        revoke();
    }
}
