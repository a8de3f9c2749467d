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

/// The encryption session with another node of an encrypted overlay. Holds the keys for both directions, and the
/// random ID of the current run of that node's daemon.
///
/// The state is kept as long as the network is on this node, so that sequence numbers never restart.
final class Peer {
    /// Limits the outgoing frames that wait for the encryption handshake with a node.
    private static final int QUEUED_FRAMES_MAX = 32;
    /// The shortest time between starting two encryption handshakes with the same node.
    private static final long HANDSHAKE_INTERVAL_MIN_NANOS = 200_000_000;
    /// The age at which the handshake with an IPsec peer is repeated, to detect the peer's restart.
    private static final long HANDSHAKE_REFRESH_NANOS = 10_000_000_000L;

    /// The four bytes of the other node's IPv4 address.
    private final byte[] address;
    /// The overlay's network ID and VXLAN ID, and this node's random session ID.
    private final Context context;
    /// The outgoing plaintext frames that wait for the handshake with this peer.
    private final Deque<byte[]> queuedFrames = new ArrayDeque<>();
    /// The ciphers for this peer's frames, by version of the network key.
    private final Map<Integer, Frames.Decryptor> decryptors = new HashMap<>();
    /// The random session ID that the peer chose at startup, an input of the frame keys; empty before a handshake.
    private OptionalLong runId = OptionalLong.empty();
    /// The cached cipher for frames to this peer; empty until first used.
    private Optional<CachedEncryptor> encryption = Optional.empty();
    /// The random number that the peer must echo in a handshake; 0 if no handshake is pending.
    private long challenge;
    /// The number of the last frame sent to this peer, which also served as the nonce.
    private long lastSequenceNumber;
    /// The value of `System.nanoTime()` when the last handshake with this peer was started.
    private long lastHandshakeNanos;

    /// Identifies this node's side of an encrypted overlay, in the sessions with all other nodes.
    ///
    /// @param runId the 64 random bits that distinguish the daemon's current run in this network from earlier runs
    record Context(String network, int vni, long runId) {}

    /// Caches the encryptor for frames sent to this node. The generation identifies the version of the overlay's
    /// key that the encryptor uses.
    private record CachedEncryptor(int generation, Frames.Encryptor encryptor) {}

    /// Creates the state for a peer with which no handshake has taken place yet.
    ///
    /// @param now the current [System#nanoTime]
    Peer(byte[] address, Context context, long now) {
        this.address = address.clone();
        this.context = context;
        lastHandshakeNanos = now - HANDSHAKE_INTERVAL_MIN_NANOS;
    }

    /// Returns the other node's IP address.
    InetAddress host() {
        try {
            return InetAddress.getByAddress(address);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalStateException("an address has four bytes", wrongLength);
        }
    }

    /// Returns the four bytes of the other node's IPv4 address.
    byte[] address() {
        return address;
    }

    /// Returns whether a handshake has provided the peer's session ID, so that frames can be encrypted.
    boolean hasRunId() {
        return runId.isPresent();
    }

    /// Returns whether the session ID in a packet equals the ID that the peer confirmed in the last handshake.
    boolean isCurrentRun(long claimed) {
        return runId.isPresent() && runId.getAsLong() == claimed;
    }

    /// Applies the handshake rate limit: returns true at most once per 200 ms.
    boolean tryAcquireHandshake(long now) {
        boolean mayContact = now - lastHandshakeNanos >= HANDSHAKE_INTERVAL_MIN_NANOS;
        lastHandshakeNanos = mayContact ? now : lastHandshakeNanos;
        return mayContact;
    }

    /// Returns whether the handshake with this node of the encrypted overlay should be repeated, because the last
    /// handshake began at least ten seconds ago.
    ///
    /// @param now the current `System.nanoTime()`
    boolean isHandshakeRefreshDue(long now) {
        return now - lastHandshakeNanos >= HANDSHAKE_REFRESH_NANOS;
    }

    /// Returns the random challenge for the next handshake. The value stays the same until the peer has responded.
    long challenge(RandomNumbers random) {
        challenge = challenge == 0 ? random.next() : challenge;
        return challenge;
    }

    /// Completes an encryption handshake if the peer's message responds to the pending challenge. Stores the
    /// peer's run ID, a random session ID chosen at startup. If the run ID has changed, the previous encryption
    /// keys are discarded.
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

    /// Queues an outgoing frame that cannot be encrypted until the handshake has provided the peer's random
    /// session ID (run ID). If the queue is full, drops the oldest frame.
    void queueFrame(byte[] frame) {
        if (queuedFrames.size() == QUEUED_FRAMES_MAX) {
            queuedFrames.removeFirst();
        }
        queuedFrames.add(frame);
    }

    /// Removes and returns the outgoing frames that waited for the handshake.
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

    /// Returns the cipher for frames to this peer, derived again after a key rotation.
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

    /// Discards the decryptors whose network key has been rotated out.
    void forgetOldKeys(OverlayKeys keys) {
        decryptors.keySet().removeIf(generation -> keys.secret(generation).isEmpty());
    }

    /// A source of nonzero random numbers for the challenges and session IDs (run IDs) of overlay encryption.
    interface RandomNumbers {
        /// Returns a random 64-bit number other than 0.
        long next();
    }
}
