package io.panal.network.encryption;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// The session state for another node of an encrypted overlay: the node's current run ID, and the frame keys for
/// both directions.
///
/// The state is kept as long as the network is on this node, so that sequence numbers never restart.
final class Peer {
    private static final int QUEUED_FRAMES_MAX = 32;
    private static final long HANDSHAKE_INTERVAL_MIN_NANOS = 200_000_000;
    private static final long HANDSHAKE_REFRESH_NANOS = 10_000_000_000L;

    private final byte[] address;
    private final Context context;
    private final Deque<byte[]> queuedFrames = new ArrayDeque<>();
    private final Map<Integer, Frames.Decryptor> decryptors = new HashMap<>();
    private OptionalLong runId = OptionalLong.empty();
    private Optional<CachedEncryptor> encryption = Optional.empty();
    private long challenge;
    private long lastSequenceNumber;
    private long lastHandshakeNanos;

    /// The identifiers that all peers of an encrypted overlay share on this node.
    ///
    /// @param runId the 64 random bits that identify the current run of this daemon in this network
    record Context(String network, int vni, long runId) {}

    /// The encryptor for outgoing frames, with the generation of the underlying key.
    private record CachedEncryptor(int generation, Frames.Encryptor encryptor) {}

    /// Creates the state for a peer with which no handshake has taken place yet.
    ///
    /// @param now the current [System#nanoTime]
    Peer(byte[] address, Context context, long now) {
        this.address = address.clone();
        this.context = context;
        lastHandshakeNanos = now - HANDSHAKE_INTERVAL_MIN_NANOS;
    }

    InetAddress host() {
        try {
            return InetAddress.getByAddress(address);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalStateException("an address has four bytes", wrongLength);
        }
    }

    byte[] address() {
        return address;
    }

    boolean hasRunId() {
        return runId.isPresent();
    }

    boolean isCurrentRun(long claimed) {
        return runId.isPresent() && runId.getAsLong() == claimed;
    }

    /// Applies the handshake rate limit: returns true at most once per 200 ms.
    boolean tryAcquireHandshake(long now) {
        boolean mayContact = now - lastHandshakeNanos >= HANDSHAKE_INTERVAL_MIN_NANOS;
        lastHandshakeNanos = mayContact ? now : lastHandshakeNanos;
        return mayContact;
    }

    boolean isHandshakeRefreshDue(long now) {
        return now - lastHandshakeNanos >= HANDSHAKE_REFRESH_NANOS;
    }

    /// Returns the random challenge for the next handshake. The value stays the same until the peer has responded.
    long challenge(RandomNumbers random) {
        challenge = challenge == 0 ? random.next() : challenge;
        return challenge;
    }

    /// Adopts the run ID in a handshake message if the message responds to the pending challenge. A new run ID
    /// discards the frame keys.
    ///
    /// @return whether the response was valid, which proves that the run ID is current
    boolean acceptResponse(PeerHandshake handshake) {
        if (handshake.response() == 0 || handshake.response() != challenge) {
            return false;
        }
        challenge = 0;
        if (!isCurrentRun(handshake.runId())) {
            runId = OptionalLong.of(handshake.runId());
            decryptors.clear();
            encryption = Optional.empty();
        }
        return true;
    }

    /// Queues an outgoing frame until the handshake has provided the peer's run ID. If the queue is full, drops
    /// the oldest frame.
    void queueFrame(byte[] frame) {
        if (queuedFrames.size() == QUEUED_FRAMES_MAX) {
            queuedFrames.removeFirst();
        }
        queuedFrames.add(frame);
    }

    List<byte[]> drainQueuedFrames() {
        List<byte[]> kept = new ArrayList<>(queuedFrames);
        queuedFrames.clear();
        return kept;
    }

    /// Returns the header for the next outgoing frame. Sequence numbers are never reused, not even with another
    /// key.
    Frames.Header nextHeader(OverlayKeys keys) {
        lastSequenceNumber++;
        return new Frames.Header(context.vni(), keys.present(), context.runId(), lastSequenceNumber);
    }

    Frames.Encryptor encryptor(OverlayKeys keys) {
        Optional<CachedEncryptor> right = encryption.filter(known -> known.generation() == keys.present());
        CachedEncryptor current = right.orElseGet(() -> new CachedEncryptor(
                keys.present(),
                new Frames.Encryptor(KeyDerivation.frameKey(
                        keys.secret(keys.present()).orElseThrow(),
                        context.network(),
                        context.runId(),
                        runId.orElseThrow()))));
        encryption = Optional.of(current);
        return current.encryptor();
    }

    /// Returns the decryptor for this peer's frames under a key generation, or empty if the key has been retired
    /// or has not arrived yet.
    Optional<Frames.Decryptor> decryptor(int generation, OverlayKeys keys) {
        return keys.secret(generation)
                .map(secret -> decryptors.computeIfAbsent(
                        generation,
                        _ -> new Frames.Decryptor(KeyDerivation.frameKey(
                                secret, context.network(), runId.orElseThrow(), context.runId()))));
    }

    void forgetOldKeys(OverlayKeys keys) {
        decryptors.keySet().removeIf(generation -> keys.secret(generation).isEmpty());
    }

    /// A source of nonzero random numbers for challenges and run IDs.
    interface RandomNumbers {
        /// Returns a random 64-bit number other than 0.
        long next();
    }
}
