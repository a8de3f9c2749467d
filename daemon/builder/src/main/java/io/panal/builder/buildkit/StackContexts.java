package io.panal.builder.buildkit;

import io.panal.api.text.Sizes;
import io.panal.builder.dockerfile.ContextFile;
import io.panal.http.HttpRefusal;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.ListBudget;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Stores the build contexts of stacks, so that a deployment uploads only what has changed. Thread-safe.
///
/// Each upload creates a new, immutable version of a context. A failed or concurrent upload therefore changes
/// nothing that a build reads.
public final class StackContexts {
    private final ContextStore store;

    StackContexts(ContextStore store) {
        this.store = store;
    }

    /// A build's context, whose files stay on the disk until it is closed.
    ///
    /// @param path the directory of [ContextFile]s, or a tar archive
    /// @param reference the reference that keeps the files
    public record OpenContext(Path path, Closeable reference) implements Closeable {
        @Override
        public void close() throws IOException {
            reference.close();
        }
    }

    /// Uses a listing while its memory is reserved.
    @FunctionalInterface
    public interface ListingConsumer {
        /// Handles the listing, without retaining it.
        void accept(ContextListing listing) throws IOException;
    }

    /// Lists the latest version of a context. The listing is empty if there is none.
    public void list(ContextKey key, ListingConsumer consumer) throws IOException {
        try (var budget = new ListBudget()) {
            ContextListing listing;
            // A client that reads slowly must not keep a replaced version on the disk.
            try (ContextStore.Context latest = acquireLatest(key)) {
                listing = Files.exists(latest.segments()) ? readListing(latest, budget) : ContextListing.EMPTY;
            }
            consumer.accept(listing);
        }
    }

    private static ContextListing readListing(ContextStore.Context context, ListBudget budget) throws IOException {
        return new ContextListing(
                context.id(),
                ContextFile.readIndex(context.segments(), budget).stream()
                        .map(file -> new ContextListing.ListedFile(
                                file.stamp(),
                                file.entry().sizeBytes(),
                                file.content().checksum(),
                                file.content().crc()))
                        .toList());
    }

    /// Returns the latest version of a context, or else a version without files whose ID no client knows.
    private ContextStore.Context acquireLatest(ContextKey key) throws IOException {
        Optional<ContextStore.Context> latest = store.acquirePrevious(key);
        return latest.isPresent() ? latest.get() : store.begin();
    }

    /// Receives a [ContextDelta] with its contents, and makes the result the latest version of the context.
    ///
    /// @param bytesMax the largest size of the whole context; `Long.MAX_VALUE` for no limit. With a limit, the
    ///     user's cached contexts take at most twice that, and at most a tenth of the disk
    /// @throws HttpRefusal 400 for a malformed delta, 412 if its base is gone, 413 if the context is too large,
    ///     507 if the disk is too full
    public OpenContext receive(ContextKey key, InputStream body, long bytesMax) throws IOException {
        ContextStore.Context next = store.begin();
        try {
            assemble(key, new DataInputStream(new BufferedInputStream(body)), next, bytesMax);
            long diskBytes = Files.getFileStore(next.segments()).getTotalSpace();
            store.cache(key, next, bytesMax == Long.MAX_VALUE ? bytesMax : Math.min(2 * bytesMax, diskBytes / 10));
            return new OpenContext(next.segments(), next);
        } catch (IOException | RuntimeException failed) {
            next.close();
            throw failed;
        }
    }

    /// Writes the next version of a context from the latest version and a request's body.
    private void assemble(ContextKey key, DataInputStream in, ContextStore.Context next, long bytesMax)
            throws IOException {
        try (var budget = new ListBudget();
                ContextStore.Context base = acquireLatest(key)) {
            ContextDelta delta = ContextDelta.read(in, budget);
            if (!delta.base().isEmpty() && !delta.base().equals(base.id())) {
                throw new HttpRefusal(
                        ContextDelta.STALE_STATUS,
                        "the stored build context has been replaced or pruned: list it again");
            }
            var receiver = new DeltaReceiver(next.segments(), budget);
            long bytes = receiver.plan(
                    delta, delta.base().isEmpty() ? List.of() : ContextFile.readIndex(base.segments(), budget));
            if (bytes > bytesMax) {
                throw new HttpRefusal(
                        413,
                        "the build context has %s, and the limit is %s: add files to .dockerignore"
                                .formatted(Sizes.binary(bytes), Sizes.binary(bytesMax)));
            }
            receiver.inherit(base.segments());
            receiver.receive(in);
        } catch (EOFException _) {
            throw new HttpRefusal(400, "the build context is incomplete");
        } catch (ProtocolException | UTFDataFormatException malformed) {
            throw new HttpRefusal(400, "the build context is malformed: " + malformed.getMessage());
        }
    }

    /// Returns the names of the stacks that have stored contexts.
    public Set<String> listStacks() {
        return store.keys().stream()
                .map(ContextKey::stack)
                .filter(stack -> !stack.isEmpty())
                .collect(Collectors.toSet());
    }

    /// Deletes a stack's contexts. A running build keeps its files until it ends.
    public void removeStack(String stack) throws IOException {
        store.evictIf(key -> key.stack().equals(stack));
    }
}
