package io.panal.node.sharing;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.reason.PullText;
import io.panal.core.sharing.LeaderImageMessage;
import io.panal.core.sharing.NodeImageMessage;
import io.panal.images.client.RegistryException;
import io.panal.images.client.RetryDelays;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.transfer.Origin;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// Fetches one image for a task. Each piece (blob) comes from the node that the leader selects, or from the
/// registry.
///
/// A node that fails or delivers wrong data is excluded as a source of that piece.
public final class SharedOrigin implements Origin, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SharedOrigin.class.getName());
    /// The maximum number of download attempts per image blob.
    private static final int ATTEMPTS = 10;
    /// The time between notices to the leader that a blob download is still running.
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(5);

    /// Locates and downloads image blobs on other nodes.
    private final SharedImages sharing;
    /// The image as the leader knows it: a digest, or a tag to which [#resolve] appends the registry's digest.
    private volatile String image;
    /// The fallback source for blobs that no other node can supply.
    private final Origin registry;
    /// The leader's choice of source for each running blob download, by digest.
    private final Map<String, LeaderImageMessage.Source> sources = new ConcurrentHashMap<>();

    /// The nodes from which a download has failed, by blob digest.
    private final Map<String, Set<Id<Node>>> failedNodes = new ConcurrentHashMap<>();

    SharedOrigin(SharedImages sharing, String image, Origin registry) {
        this.sharing = sharing;
        this.image = image;
        this.registry = registry;
    }

    /// Asks the registry for a tag's digest, because nodes never resolve tags. Returns empty for a digest.
    @Override
    public Optional<Descriptor> resolve(String selector) throws IOException {
        if (Digest.isDigest(selector)) {
            return Optional.empty();
        }
        Optional<Descriptor> resolved = registry.resolve(selector);
        resolved.ifPresent(manifest -> image = image.split("@", 2)[0] + "@" + manifest.digest());
        return resolved;
    }

    @Override
    public Manifest manifest(String selector) throws IOException {
        if (!Digest.isDigest(selector)) {
            return registry.manifest(selector);
        }
        Descriptor unsized = new Descriptor("", digest(selector), 0);
        for (int failures = 1; ; failures++) {
            try {
                Optional<LeaderImageMessage.Lender> lender = findPeer(selector);
                return lender.isPresent() ? fetchManifestFromPeer(lender.get(), selector) : registry.manifest(selector);
            } catch (InterruptedIOException stopped) {
                throw stopped;
            } catch (IOException failure) {
                Duration pause = retryDelay(unsized, failures, failure).orElseThrow(() -> failure);
                RetryDelays.sleep(pause);
            }
        }
    }

    private static Digest digest(String selector) {
        try {
            return Digest.parse(selector);
        } catch (InvalidReferenceException impossible) {
            throw new IllegalStateException("a valid digest cannot be parsed: " + selector, impossible);
        }
    }

    /// Downloads an image manifest from another node, and verifies the digest.
    private Manifest fetchManifestFromPeer(LeaderImageMessage.Lender lender, String selector) throws IOException {
        try (InputStream in = sharing.openPiece(lender, new SharingProtocol.Request(selector, 0))) {
            byte[] bytes = in.readNBytes(Manifest.LARGEST_BYTES + 1);
            Digest requested = digest(selector);
            if (!requested.matches(requested.hasher().digest(bytes))) {
                throw RegistryException.invalid(PullText.MANIFEST_DIGEST_DIFFERS.format(selector));
            }
            return Manifest.parse(bytes, "");
        }
    }

    @Override
    public InputStream blob(Descriptor blob, long offset) throws IOException {
        String piece = blob.digest().toString();
        Optional<LeaderImageMessage.Lender> lender = findPeer(piece);
        InputStream content = lender.isPresent()
                ? sharing.openPiece(lender.get(), new SharingProtocol.Request(piece, offset))
                : registry.blob(blob, offset);
        return new ProgressReportingStream(content, piece);
    }

    /// Queries the leader for a node that serves the blob with this digest; empty if the registry must be used.
    private Optional<LeaderImageMessage.Lender> findPeer(String piece) throws InterruptedIOException {
        try {
            List<Id<Node>> without = List.copyOf(failedNodes.getOrDefault(piece, Set.of()));
            Optional<LeaderImageMessage.Source> source = sharing.findSource(image, piece, without);
            source.ifPresent(assigned -> sources.put(piece, assigned));
            return source.flatMap(LeaderImageMessage.Source::lender);
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        }
    }

    /// Wraps a download, and periodically reports to the leader that the transfer is still running.
    private final class ProgressReportingStream extends FilterInputStream {
        /// The digest of the image blob being downloaded.
        private final String piece;
        /// The time at which the download's progress is next reported to the leader.
        private Deadline next = Deadline.after(REPORT_PERIOD);

        ProgressReportingStream(InputStream content, String piece) {
            super(content);
            this.piece = piece;
        }

        @Override
        public int read(byte[] into, int start, int length) throws IOException {
            int count = in.read(into, start, length);
            LeaderImageMessage.Source source = sources.get(piece);
            if (next.isOver() && source != null) {
                next = Deadline.after(REPORT_PERIOD);
                sharing.send(new NodeImageMessage.Goes(source.request()));
            }
            return count;
        }
    }

    @Override
    public void onStored(Descriptor part) {
        String piece = part.digest().toString();
        sharing.send(new NodeImageMessage.Has(image, List.of(piece)));
        boolean _ = endTransfer(piece).isPresent();
    }

    /// Notifies the leader that a blob download has ended, and returns the download's source, if any.
    private Optional<LeaderImageMessage.Source> endTransfer(String piece) {
        Optional<LeaderImageMessage.Source> source = Optional.ofNullable(sources.remove(piece));
        source.ifPresent(assigned -> sharing.send(new NodeImageMessage.Ends(assigned.request())));
        return source;
    }

    /// Returns the backoff before retrying a failed blob download; empty to give up.
    ///
    /// After a node fails, another node is tried immediately. If the registry fails too, the failed nodes are
    /// retried.
    @Override
    public Optional<Duration> retryDelay(Descriptor blob, int failures, IOException reason) {
        String piece = blob.digest().toString();
        Optional<Id<Node>> lender =
                endTransfer(piece).flatMap(LeaderImageMessage.Source::lender).map(LeaderImageMessage.Lender::node);
        if (failures >= ATTEMPTS) {
            return Optional.empty();
        }
        if (lender.isPresent()) {
            LOG.log(
                    INFO,
                    () -> "could not fetch part of an image node=%s piece=%s reason=%s"
                            .formatted(lender.get(), piece, reason.getMessage()));
            boolean _ = failedNodes.computeIfAbsent(piece, _ -> new TreeSet<>()).add(lender.get());
            return Optional.of(Duration.ZERO);
        }
        Optional<Duration> pause = registry.retryDelay(blob, failures, reason);
        return pause.isEmpty() && failedNodes.remove(piece) != null ? Optional.of(Duration.ofSeconds(1)) : pause;
    }

    /// Tells the leader that all unfinished blob downloads for this image have ended.
    @Override
    public void close() {
        for (String piece : List.copyOf(sources.keySet())) {
            boolean _ = endTransfer(piece).isPresent();
        }
    }
}
