package io.panal.consensus.link;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.JoiningInformation;
import io.panal.consensus.log.Member;
import io.panal.consensus.log.MemberSet;
import io.panal.kernel.time.Deadline;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// Makes a manager's gRPC calls to other managers. Caches one channel for each address, and reconnects when this
/// node's certificate changes.
public final class ManagerLinks implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ManagerLinks.class.getName());
    /// The deadline of each gRPC call for joining the Raft log or announcing an address.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    /// The timeout for relaying a join request to the leader. Shorter than the joining node's timeout, so that the
    /// node still receives the leader's address.
    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(7);

    /// The longest wait for a connection to the leader, before the caller checks whether the leader has changed.
    private static final Duration CONNECT_POLL_INTERVAL = Duration.ofMillis(300);
    /// The pause after a failed connection to the leader.
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /// The delay at which the backoff for sending this manager's address to other managers stops doubling.
    private static final Duration ANNOUNCE_RETRY_MAX = Duration.ofSeconds(30);

    /// This node's credentials for mutual TLS.
    private final Identity identity;
    /// The cached gRPC channels to other managers, by `host:port`.
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    /// The in-flight requests to the leader, which a leader change cancels.
    private final Set<PendingForward> forwards = ConcurrentHashMap.newKeySet();
    /// The callback that drops all channels when this node's certificate changes.
    private final Runnable onCredentialsReplaced = this::dropChannels;
    private volatile boolean closed;

    /// Creates a client without open channels, and subscribes to changes of the node's credentials.
    public ManagerLinks(Identity identity) {
        this.identity = identity;
        identity.watch(onCredentialsReplaced);
    }

    /// Forwards a request to the leader, and returns the response.
    ///
    /// @param leader the leader's `host:port`
    /// @param timeout the time to wait for the response, which the leader receives too
    /// @return empty if the request was not processed, because the target is not the leader, is unreachable or
    ///     does not recognize this manager yet; find the leader again and retry
    /// @throws IOException if no response arrived; the request may have been executed
    public Optional<byte[]> forward(String leader, byte[] request, Duration timeout)
            throws IOException, InterruptedException {
        ManagedChannel channel = channel(leader);
        switch (LinkClient.awaitConnection(
                channel, timeout.compareTo(CONNECT_POLL_INTERVAL) < 0 ? timeout : CONNECT_POLL_INTERVAL)) {
            case YES -> {}
            // The leader may have changed.
            case NOT_YET -> {
                return Optional.empty();
            }
            case NO -> {
                dropChannel(leader, channel);
                Thread.sleep(RECONNECT_DELAY);
                return Optional.empty();
            }
        }
        var forward = new PendingForward(leader, Context.ROOT.withCancellation());
        forwards.add(forward);
        Context previous = forward.context().attach();
        try {
            return LinkClient.decodeForwardResponse(call(leader, LinkProtocol.FORWARD, request, timeout));
        } catch (IOException e) {
            Status status = Status.fromThrowable(e);
            // The connection can end after the check above. If the next one is refused, nothing was sent.
            if (status.getCode() == Status.Code.FAILED_PRECONDITION || status.getCause() instanceof ConnectException) {
                return Optional.empty();
            }
            throw e;
        } finally {
            forward.context().detach(previous);
            forwards.remove(forward);
            forward.context().close();
        }
    }

    /// Relays a node's join request to the leader, and returns the leader's response.
    ///
    /// @param applicant the IP address from which the request came
    AdmissionResponse relay(String leader, String applicant, byte[] request) throws IOException {
        byte[] relayed = LinkProtocol.serialize(out -> {
            LinkProtocol.writeText(out, applicant);
            LinkProtocol.writeBytes(out, request);
        });
        return AdmissionResponse.decode(call(leader, LinkProtocol.RELAY, relayed, RELAY_TIMEOUT));
    }

    /// Cancels the in-flight requests that were forwarded to any manager other than the new leader.
    public void onLeaderChanged(String leader) {
        for (PendingForward forward : forwards) {
            if (!forward.leader().equals(leader)) {
                boolean _ = forward.context().cancel(new IOException("the leader is now " + leader));
            }
        }
    }

    /// An in-flight request to the leader, with the gRPC context that can cancel the request.
    private record PendingForward(String leader, Context.CancellableContext context) {}

    /// Requests from the leader the information that [Consensus#join] needs to join the Raft log.
    ///
    /// @throws IOException if the manager refuses or cannot be reached in time, with a message for the user
    public JoiningInformation fetchJoiningInformation(String manager, Duration limit)
            throws IOException, InterruptedException {
        String granted = requestWithRetries(manager, LinkProtocol.INTRODUCE, () -> new byte[0], Deadline.after(limit))
                .chain();
        return JoiningInformation.decode(Base64.getDecoder().decode(granted));
    }

    /// Requests to become a voting Raft member, and retries until the leader agrees. Finds the leader through the
    /// given manager.
    ///
    /// @param timeout the time to keep retrying; zero for a single attempt
    /// @throws IOException if the leader refuses or has not added the node yet, with a message for the user
    public void join(String manager, Consensus joiner, Duration timeout) throws IOException, InterruptedException {
        Member self = joiner.self();
        RequestFactory request = () -> {
            joiner.refreshJoiningInformation(fetchJoiningInformation(manager, timeout));
            return LinkProtocol.serialize(out -> {
                LinkProtocol.writeText(out, self.id());
                LinkProtocol.writeText(out, self.address());
                out.writeInt(joiner.newestKey());
            });
        };
        requestWithRetries(manager, LinkProtocol.JOIN, request, Deadline.after(timeout));
    }

    /// Builds a fresh request body for each attempt of a retried call.
    private interface RequestFactory {
        /// Returns the serialized request for the next attempt.
        byte[] create() throws IOException, InterruptedException;
    }

    /// Retries a call until the leader grants or rejects the request or the deadline passes, following redirects.
    private AdmissionResponse.Granted requestWithRetries(
            String manager, String name, RequestFactory request, Deadline end)
            throws IOException, InterruptedException {
        String address = manager;
        String description;
        do {
            try {
                switch (AdmissionResponse.decode(call(address, name, request.create(), CALL_TIMEOUT))) {
                    case AdmissionResponse.Granted granted -> {
                        return granted;
                    }
                    case AdmissionResponse.Refused(String reason) -> throw new Refusal(reason);
                    case AdmissionResponse.Elsewhere(String leader) -> {
                        description = "the leader is " + leader;
                        address = leader;
                    }
                    case AdmissionResponse.Later(String reason) -> {
                        description = reason;
                        address = manager;
                    }
                }
            } catch (Refusal e) {
                throw e;
            } catch (IOException e) {
                if (Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED) {
                    throw e;
                }
                description = String.valueOf(e.getMessage());
                address = manager;
            }
            Thread.sleep(RETRY_DELAY);
        } while (!end.isOver());
        throw new IOException(description);
    }

    /// Signals a manager's final rejection of a request, which is useless to retry.
    private static final class Refusal extends IOException {
        private static final long serialVersionUID = 1L;

        Refusal(String reason) {
            super(reason);
        }
    }

    /// Sends this manager's address to every Raft member, retrying with backoff, and records the addresses in the
    /// responses.
    ///
    /// Runs on a virtual thread until all members are notified or these links are closed.
    ///
    /// @param generations the check of whether the swarm was recreated without this manager
    public void announce(Consensus consensus, Generations generations) {
        Thread.ofVirtual().name("announce").start(() -> {
            Set<String> notifiedNodeIds = new TreeSet<>();
            Duration pause = RETRY_DELAY;
            while (!closed && !consensus.isClosed() && !announceToRemaining(consensus, notifiedNodeIds, generations)) {
                try {
                    Thread.sleep(pause);
                } catch (InterruptedException _) {
                    return;
                }
                pause = pause.compareTo(ANNOUNCE_RETRY_MAX) < 0 ? pause.multipliedBy(2) : pause;
            }
        });
    }

    /// Queries each known Raft member once for the current member list, on a virtual thread.
    ///
    /// @param generations the check of whether the swarm was recreated without this manager, as for [#announce]
    public void refreshMembership(Consensus consensus, Generations generations) {
        Thread.ofVirtual().name("inquire").start(() -> {
            for (Member other : consensus.members()) {
                if (closed || other.nodeId().equals(consensus.self().nodeId())) {
                    continue;
                }
                try {
                    if (announceTo(consensus, other.nodeId(), other.address(), generations)) {
                        return;
                    }
                } catch (IOException e) {
                    LOG.log(
                            System.Logger.Level.DEBUG,
                            () -> "could not ask the member node=%s why=%s".formatted(other.nodeId(), e.getMessage()));
                }
            }
        });
    }

    /// Sends this manager's address to the members not yet notified. Returns true if no retry is needed.
    private boolean announceToRemaining(Consensus consensus, Set<String> notifiedNodeIds, Generations generations) {
        Member self = consensus.self();
        notifiedNodeIds.add(self.nodeId());
        // Includes previous members, which may be unaware that the swarm was recreated.
        var others = consensus.addresses();
        for (var other : others.entrySet()) {
            if (!notifiedNodeIds.contains(other.getKey())) {
                try {
                    if (announceTo(consensus, other.getKey(), other.getValue(), generations)) {
                        return true;
                    }
                    notifiedNodeIds.add(other.getKey());
                } catch (IOException e) {
                    LOG.log(
                            System.Logger.Level.DEBUG,
                            () -> "could not announce this node's address to=%s why=%s"
                                    .formatted(other.getKey(), e.getMessage()));
                }
            }
        }
        return notifiedNodeIds.containsAll(others.keySet());
    }

    /// Exchanges manager addresses with another Raft member, and detects whether the swarm was recreated without
    /// this manager. Sends this manager's address and generation number, which counts the swarm's recreations.
    /// Records the addresses and members from the response.
    ///
    /// @return whether the peer proved that the swarm was recreated without this manager
    /// @throws IOException if the call must be retried: the peer was unreachable, or the newer generation cannot
    ///     be proven yet
    private boolean announceTo(Consensus consensus, String nodeId, String address, Generations generations)
            throws IOException {
        Member self = consensus.self();
        long localGeneration = consensus.generation();
        byte[] proof = generations.proof(localGeneration);
        byte[] announcement = LinkProtocol.serialize(out -> {
            LinkProtocol.writeText(out, self.address());
            out.writeLong(localGeneration);
            LinkProtocol.writeBytes(out, proof);
        });
        LinkClient.Response response = callOrDropChannel(address, LinkProtocol.ANNOUNCE, announcement, CALL_TIMEOUT);
        if (consensus.isClosed()) {
            // The node may have another Raft log by now, to which the response does not apply.
            throw new IOException("the log is closed");
        }
        DataInputStream in = LinkProtocol.reader(response.content());
        long peerGeneration = in.readLong();
        Map<String, String> addresses = addresses(in);
        Optional<MemberSet> membership = LinkProtocol.readMembership(in);
        if (generations.detectNewerGeneration(localGeneration, peerGeneration, LinkProtocol.readBytes(in))) {
            return true;
        }
        if (peerGeneration > localGeneration || (peerGeneration < localGeneration && proof.length == 0)) {
            throw new IOException("cannot prove generation %d to a manager of generation %d"
                    .formatted(Math.max(localGeneration, peerGeneration), Math.min(localGeneration, peerGeneration)));
        }
        // Another node may respond at a member's address.
        boolean isMember = response.serverName()
                        .map(NodeName::nodeId)
                        .filter(nodeId::equals)
                        .isPresent()
                && consensus.isMember(nodeId);
        if (peerGeneration == localGeneration && isMember) {
            addresses.forEach(consensus::updateAddressFromPeer);
            membership.ifPresent(peerMembers -> consensus.onPeerMembership(nodeId, peerMembers));
        }
        return false;
    }

    /// Parses the managers' `host:port` addresses from a response, by node ID.
    private static Map<String, String> addresses(DataInputStream in) throws IOException {
        int count = in.readInt();
        var addresses = new HashMap<String, String>();
        for (int i = 0; i < count; i++) {
            addresses.put(LinkProtocol.readText(in), LinkProtocol.readText(in));
        }
        return addresses;
    }

    /// Calls the unary gRPC method `name` on another manager, with `limit` as the timeout, and returns the
    /// response.
    private byte[] call(String address, String name, byte[] request, Duration limit) throws IOException {
        return callOrDropChannel(address, name, request, limit).content();
    }

    // After a failure the channel is dropped, because it would wait longer and longer before it reconnects; the next
    // call opens a new one.
    /// Makes a unary gRPC call to a manager, and discards the cached channel if the manager is unreachable.
    private LinkClient.Response callOrDropChannel(String address, String name, byte[] request, Duration limit)
            throws IOException {
        ManagedChannel channel = channel(address);
        try {
            return LinkClient.callWithServerName(channel, name, request, limit);
        } catch (IOException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE) {
                dropChannel(address, channel);
            }
            throw e;
        }
    }

    /// Removes a gRPC channel from the cache and shuts the channel down, unless already replaced.
    private void dropChannel(String address, ManagedChannel channel) {
        if (channels.remove(address, channel)) {
            channel.shutdown();
        }
    }

    /// Returns the cached gRPC channel to a manager, and opens the channel on first use.
    private ManagedChannel channel(String address) throws IOException {
        if (closed) {
            throw new IOException("the node stops");
        }
        return channels.computeIfAbsent(address, where -> LinkClient.channel(where, identity));
    }

    /// Shuts down all cached channels, so that the next calls open new connections.
    public void dropChannels() {
        for (String address : List.copyOf(channels.keySet())) {
            ManagedChannel channel = channels.remove(address);
            if (channel != null) {
                channel.shutdown();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        identity.unwatch(onCredentialsReplaced);
        dropChannels();
    }
}
