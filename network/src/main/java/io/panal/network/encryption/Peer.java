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

/// Another node of an encrypted network: its current run id, and the keys for frames to and from it. It is kept as
/// long as the network is on this node, so that frame numbers never start again.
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

    /// What all peers in one network share.
    ///
    /// @param runId the run id of this node's daemon in this network: 64 random bits
    record Context(String network, int vni, long runId) {}

    private record CachedEncryptor(int generation, Frames.Encryptor encryptor) {}

    /// @param now a reading of [System#nanoTime]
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

    /// Whether to send a handshake now. After true it returns false for a while.
    boolean tryAcquireHandshake(long now) {
        boolean mayContact = now - lastHandshakeNanos >= HANDSHAKE_INTERVAL_MIN_NANOS;
        lastHandshakeNanos = mayContact ? now : lastHandshakeNanos;
        return mayContact;
    }

    boolean isHandshakeRefreshDue(long now) {
        return now - lastHandshakeNanos >= HANDSHAKE_REFRESH_NANOS;
    }

    /// The challenge for the peer; it stays the same until the peer has responded.
    long challenge(RandomNumbers random) {
        challenge = challenge == 0 ? random.next() : challenge;
        return challenge;
    }

    /// @return whether the message answers the last challenge, so that its run id is the peer's current one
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

    /// Keeps a frame until the peer's run id is known. If the queue is full, the oldest frame is dropped.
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

    /// The header of the next frame. Numbers are never used again, not even with another key.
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

    /// The decryptor for a key's generation; empty if the key was removed, or has not arrived yet.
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

    /// Random numbers, never 0.
    interface RandomNumbers {
        long next();
    }
}
