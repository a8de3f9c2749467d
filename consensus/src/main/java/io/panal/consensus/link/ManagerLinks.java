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
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// A manager's calls to other managers. Keeps one channel for each address, and opens new ones when this node's
/// certificate changes.
public final class ManagerLinks implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ManagerLinks.class.getName());
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    /// Less than the joining node waits, so that it still learns who leads.
    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(7);

    private static final Duration CONNECT_POLL_INTERVAL = Duration.ofMillis(300);
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration ANNOUNCE_RETRY_MAX = Duration.ofSeconds(30);

    private final Identity identity;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Set<PendingForward> forwards = ConcurrentHashMap.newKeySet();
    private final Runnable onCredentialsReplaced = this::dropChannels;
    private volatile boolean closed;

    public ManagerLinks(Identity identity) {
        this.identity = identity;
        identity.watch(onCredentialsReplaced);
    }

    /// Forwards a request to the leader.
    ///
    /// @param leader its `host:port`
    /// @param timeout how long to wait for the answer; the leader receives the limit too
    /// @return empty if the request was not processed, because that manager does not lead, is unreachable or
    ///   does not know this one yet: find the leader again and repeat
    /// @throws IOException if there was no answer: the request may have been carried out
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
            if (Status.fromThrowable(e).getCode() == Status.Code.FAILED_PRECONDITION) {
                return Optional.empty();
            }
            throw e;
        } finally {
            forward.context().detach(previous);
            forwards.remove(forward);
            forward.context().close();
        }
    }

    /// Passes a request to join on to the leader.
    ///
    /// @param applicant the IP address from which the request came
    AdmissionResponse relay(String leader, String applicant, byte[] request) throws IOException {
        byte[] relayed = LinkProtocol.serialize(out -> {
            LinkProtocol.writeText(out, applicant);
            LinkProtocol.writeBytes(out, request);
        });
        return AdmissionResponse.decode(call(leader, LinkProtocol.RELAY, relayed, RELAY_TIMEOUT));
    }

    /// Cancels requests to a former leader, because another manager leads now.
    public void onLeaderChanged(String leader) {
        for (PendingForward forward : forwards) {
            if (!forward.leader().equals(leader)) {
                boolean _ = forward.context().cancel(new IOException("the leader is now " + leader));
            }
        }
    }

    private record PendingForward(String leader, Context.CancellableContext context) {}

    /// Requests the information that [Consensus#join] needs.
    ///
    /// @throws IOException if the manager refuses or cannot be reached in time, with a message for the user
    public JoiningInformation fetchJoiningInformation(String manager, Duration limit) throws IOException, InterruptedException {
        String granted = requestWithRetries(manager, LinkProtocol.INTRODUCE, () -> new byte[0], Deadline.after(limit))
                .chain();
        return JoiningInformation.decode(Base64.getDecoder().decode(granted));
    }

    /// Asks the leader for a vote until it has given one; finds the leader through the given manager.
    ///
    /// @param timeout zero asks once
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

    /// Creates the request for each attempt.
    private interface RequestFactory {
        byte[] create() throws IOException, InterruptedException;
    }

    private AdmissionResponse.Granted requestWithRetries(String manager, String name, RequestFactory request, Deadline end)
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

    /// A manager's final refusal; repeating the request is useless.
    private static final class Refusal extends IOException {
        private static final long serialVersionUID = 1L;

        Refusal(String reason) {
            super(reason);
        }
    }

    /// Sends this manager's address to every member until each has received it; learns their addresses in return.
    ///
    /// Runs on its own virtual thread until it is done or these links are closed.
    ///
    /// @param generations learns of a newer generation without this manager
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

    /// Asks the known members once for the present list of members, on a virtual thread.
    ///
    /// @param generations as for [#announce]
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

    private boolean announceToRemaining(Consensus consensus, Set<String> notifiedNodeIds, Generations generations) {
        Member self = consensus.self();
        notifiedNodeIds.add(self.nodeId());
        // Includes former members, which may not know yet that the swarm was recreated without them.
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

    /// @return whether the other manager said that this one is no longer a member
    /// @throws IOException if the call must be repeated: the other manager was not reached, or proves nothing
    ///   yet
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
            // The node may have another log by now, of which the answer says nothing.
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
        // Another node may answer at a member's address.
        boolean isMember =
                response.serverName().map(NodeName::nodeId).filter(nodeId::equals).isPresent() && consensus.isMember(nodeId);
        if (peerGeneration == localGeneration && isMember) {
            addresses.forEach(consensus::updateAddressFromPeer);
            membership.ifPresent(peerMembers -> consensus.onPeerMembership(nodeId, peerMembers));
        }
        return false;
    }

    private static Map<String, String> addresses(DataInputStream in) throws IOException {
        int count = in.readInt();
        var addresses = new HashMap<String, String>();
        for (int i = 0; i < count; i++) {
            addresses.put(LinkProtocol.readText(in), LinkProtocol.readText(in));
        }
        return addresses;
    }

    private byte[] call(String address, String name, byte[] request, Duration limit) throws IOException {
        return callOrDropChannel(address, name, request, limit).content();
    }

    // After a failure the channel is dropped, because it would wait longer and longer before it reconnects; the next
    // call opens a new one.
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

    private void dropChannel(String address, ManagedChannel channel) {
        if (channels.remove(address, channel)) {
            channel.shutdown();
        }
    }

    private ManagedChannel channel(String address) throws IOException {
        if (closed) {
            throw new IOException("the node stops");
        }
        return channels.computeIfAbsent(address, where -> LinkClient.channel(where, identity));
    }

    /// Makes the next calls open new connections.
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
