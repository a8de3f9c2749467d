package io.panal.consensus.link;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.panal.consensus.identity.Identity;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Maintains a node's session with the leader: connects to a manager, follows the redirect to the leader, and
/// reconnects when the session ends.
public final class NodeLink implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NodeLink.class.getName());
    /// The time for which a manager is the last choice after a failed connection attempt.
    private static final Duration AVOIDANCE_PERIOD = Duration.ofSeconds(5);
    /// The wait before checking again while no manager's address is known.
    private static final Duration NO_MANAGER_PAUSE = Duration.ofMillis(500);
    /// Limits the managers tried in a row through redirects, before the link backs off.
    private static final int REDIRECTIONS_MAX = 3;

    /// The delay before a cancelled stream is aborted. The delay lets the last messages be read, because the
    /// cancellation can overtake these messages.
    private static final Duration CANCEL_GRACE = Duration.ofSeconds(2);

    /// This node's credentials for mutual TLS.
    private final Identity identity;
    /// Supplies the `host:port` of each known manager.
    private final Supplier<List<String>> managers;
    /// Maps a manager's advertised address to the address that this node connects to.
    private final UnaryOperator<String> dialAddress;
    /// Receives the session's events, and the leader's messages and streams.
    private final NodeServices services;
    /// The callback that reconnects when this node's certificate changes.
    private final Runnable onCredentialsReplaced = this::onIdentityChanged;
    /// Runs each stream that the manager requests on a new virtual thread.
    private final Executor threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("node-link-", 0).factory());
    /// Connects to the managers, and reads the session's frames.
    private final Thread thread;

    private final Backoff backoff = new Backoff();
    /// The addresses of managers whose last connection attempt failed, most recent last, each with the end of the
    /// avoidance period.
    private final Map<String, Deadline> unresponsive = new LinkedHashMap<>();
    /// The address of the manager that accepted the last connection attempt; empty if that attempt failed.
    private String lastSessionManager = "";

    /// The open streams that the manager has requested, by stream ID.
    private final Map<String, ClientStream> streams = new ConcurrentHashMap<>();
    /// The reason for the last failed connection attempt, kept so that a repeated reason is logged only once.
    private volatile String lastFailure = "";
    private volatile boolean closed;
    /// The open session with the leader; null while disconnected.
    private volatile @Nullable ClientStream session;

    /// Creates a link that begins to connect on [#start].
    ///
    /// @param managers the supplier of the managers' `host:port`; call [#skipBackoff] when the list changes
    /// @param dialAddress the mapping from a manager's address to the address that this node dials
    public NodeLink(
            Identity identity,
            Supplier<List<String>> managers,
            UnaryOperator<String> dialAddress,
            NodeServices services) {
        this.identity = identity;
        this.managers = managers;
        this.dialAddress = dialAddress;
        this.services = services;
        // Lease renewals pass through this thread. A virtual thread could wait for a carrier thread behind the
        // work for tasks.
        thread = LastingThreads.platform("node-link").unstarted(this::run);
    }

    /// Starts the thread that connects to the managers.
    public void start() {
        identity.watch(onCredentialsReplaced);
        thread.start();
    }

    /// Sends a message to the manager, and blocks while the manager does not read. Returns false if no session is
    /// open.
    ///
    /// Do not call this on the thread that delivers the link's events: that thread may have to read before the
    /// send can complete.
    public boolean send(byte[] message) throws InterruptedException {
        ClientStream current = session;
        if (current == null) {
            return false;
        }
        try {
            current.send(message);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the reason for the last failed attempt to open a session; an empty string if no attempt has failed.
    public String lastFailure() {
        return lastFailure;
    }

    /// Ends the current reconnect delay, because another manager may be available now.
    public void skipBackoff() {
        LockSupport.unpark(thread);
    }

    /// Sets the delay to which the backoff grows while managers open no session; empty for the default.
    public void setBackoffMax(Optional<Duration> max) {
        backoff.setMax(max);
    }

    /// Aborts the current session, if any, so that the link connects again.
    public void reconnect(String reason) {
        ClientStream current = session;
        if (current != null) {
            current.abort(reason);
        }
    }

    /// Reconnects, so that the session uses this node's new certificate.
    private void onIdentityChanged() {
        reconnect("this node has a new certificate");
    }

    @Override
    public void close() {
        closed = true;
        identity.unwatch(onCredentialsReplaced);
        reconnect("this node closes its link");
        thread.interrupt();
    }

    /// Opens one session after another until closed, following redirects to the leader, with a jittered backoff
    /// between attempts.
    private void run() {
        while (!closed) {
            Duration lasted = Duration.ZERO;
            boolean hasReachedManager = false;
            Optional<String> next = chooseManager();
            if (next.isEmpty()) {
                LockSupport.parkNanos(NO_MANAGER_PAUSE.toNanos());
                continue;
            }
            for (int redirects = 0; redirects < REDIRECTIONS_MAX && next.isPresent() && !closed; redirects++) {
                AttemptResult outcome = attemptSession(next.get());
                lasted = lasted.plus(outcome.sessionDuration());
                hasReachedManager |= outcome.hasReachedManager();
                next = outcome.redirect();
            }
            LockSupport.parkNanos(
                    (long) (backoff.nextDelay(lasted, hasReachedManager).toNanos()
                            * (0.5 + ThreadLocalRandom.current().nextDouble())));
        }
    }

    // Chooses a manager. Those that failed take turns, so that dead ones cannot keep a node from the one that lives.
    /// Returns the address to dial next: the last session's manager if still responsive, otherwise the manager
    /// that failed least recently.
    private Optional<String> chooseManager() {
        var known = new ArrayList<>(managers.get());
        unresponsive.keySet().retainAll(known);
        Collections.shuffle(known);
        if (known.contains(lastSessionManager) && !unresponsive.containsKey(lastSessionManager)) {
            return Optional.of(lastSessionManager);
        }
        List<String> failed = List.copyOf(unresponsive.keySet());
        return known.stream()
                .min(Comparator.comparingInt(
                        address -> isUnresponsive(address) ? failed.size() : failed.indexOf(address)));
    }

    /// Returns whether a connection to this manager has failed within the last five seconds.
    private boolean isUnresponsive(String address) {
        Deadline avoidUntil = unresponsive.get(address);
        return avoidUntil != null && !avoidUntil.isOver();
    }

    /// The result of one attempt to open a session with a manager.
    ///
    /// @param sessionDuration the time for which the session was open; zero if the session was refused
    /// @param redirect the address of the manager to try next, if the node was redirected
    /// @param hasReachedManager whether a TCP connection came about
    private record AttemptResult(Duration sessionDuration, Optional<String> redirect, boolean hasReachedManager) {}

    /// Connects to one manager, and blocks until the session ends or is refused.
    private AttemptResult attemptSession(String address) {
        ManagedChannel channel = LinkClient.channel(dialAddress.apply(address), identity);
        ClientStream stream = LinkClient.openStream(channel, LinkProtocol.SESSION);
        try (stream) {
            return runSession(channel, stream, address);
        } finally {
            channel.shutdownNow();
        }
    }

    /// Dispatches the manager's frames until the session ends, and records whether the manager was reachable.
    private AttemptResult runSession(ManagedChannel channel, ClientStream stream, String address) {
        boolean connected = false;
        boolean isLost = false;
        boolean isUnreachable = false;
        Stopwatch since = Stopwatch.start();
        String reason = "the manager ended the session";
        Optional<String> elsewhere = Optional.empty();
        try {
            Optional<byte[]> received = stream.receive();
            while (received.isPresent() && !closed) {
                switch (Frame.decode(received.get())) {
                    case Frame.Welcome _ -> {
                        connected = true;
                        since = Stopwatch.start();
                        session = stream;
                        services.onConnected(address);
                    }
                    case Frame.Message message -> services.onMessage(message.content());
                    case Frame.Open open -> threads.execute(() -> openRequestedStream(channel, open));
                    case Frame.Cancel(String number) -> threads.execute(() -> cancelStreamAfterGrace(number));
                    case Frame.GoTo goTo -> {
                        reason = goTo.reason();
                        elsewhere = goTo.address().isEmpty() ? Optional.empty() : Optional.of(goTo.address());
                    }
                }
                received = stream.receive();
            }
        } catch (IOException e) {
            reason = String.valueOf(e.getMessage());
            isLost = Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE;
            isUnreachable = LinkClient.isUnreachable(e);
            if (Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED) {
                services.onRemoved();
            }
        } catch (InterruptedException _) {
            reason = "this node closes its link";
        } catch (RuntimeException notUnderstood) {
            reason = "cannot read a message of the manager: " + notUnderstood;
        }
        session = null;
        unresponsive.remove(address);
        if (isLost || !(connected || elsewhere.isPresent())) {
            unresponsive.put(address, Deadline.after(AVOIDANCE_PERIOD));
        }
        lastSessionManager = connected ? address : "";
        if (connected) {
            services.onDisconnected(reason);
        } else if (elsewhere.isEmpty() && !reason.equals(lastFailure)) {
            LOG.log(System.Logger.Level.INFO, "could not open a session manager=" + address + " reason=" + reason);
            lastFailure = reason;
        }
        return new AttemptResult(connected ? since.elapsed() : Duration.ZERO, elsewhere, !isUnreachable);
    }

    /// Opens the gRPC stream that the manager has asked for, and serves the request that arrives on the stream.
    private void openRequestedStream(ManagedChannel channel, Frame.Open open) {
        try (ClientStream stream = LinkClient.openStream(channel, LinkProtocol.STREAM)) {
            streams.put(open.stream(), stream);
            stream.send(LinkProtocol.serialize(out -> LinkProtocol.writeText(out, open.stream())));
            Optional<byte[]> request = stream.receive();
            if (request.isPresent()) {
                serveStream(open.kind(), request.get(), stream);
                awaitPeer(stream);
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    () -> "could not open a stream kind=%s why=%s".formatted(open.kind(), e.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            streams.remove(open.stream());
        }
    }

    /// Passes a manager's stream request to the node's handler, and aborts the stream if the handler throws.
    private void serveStream(String kind, byte[] request, ClientStream stream) {
        try {
            services.onStreamOpened(kind, request, stream);
        } catch (RuntimeException | Error fault) {
            stream.abort("the node failed: " + fault);
            throw fault;
        }
    }

    /// Aborts the stream with the ID `number` after two seconds, so that messages in transit can still be read.
    private void cancelStreamAfterGrace(String number) {
        Interrupts.runOrReturn(() -> Thread.sleep(CANCEL_GRACE));
        Optional.ofNullable(streams.get(number)).ifPresent(stream -> stream.abort("the manager has given it up"));
    }

    // Closing a stream before its other side has ended cancels the call and loses data in transit.
    /// Half-closes the stream, and discards messages until the manager has finished sending too.
    private static void awaitPeer(ClientStream stream) throws IOException, InterruptedException {
        stream.end();
        Optional<byte[]> unread = stream.receive();
        while (unread.isPresent()) {
            unread = stream.receive();
        }
    }
}
