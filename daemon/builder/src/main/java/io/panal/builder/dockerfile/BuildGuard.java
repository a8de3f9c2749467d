package io.panal.builder.dockerfile;

import io.panal.kernel.system.BlockInput;
import io.panal.kernel.system.BlockOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Counts what a deployer's build uses, and stops the build on request. Thread-safe.
///
/// Work under an image's root directory does not react to interrupts, so that work uses this guard's streams.
public final class BuildGuard {
    /// The reason why the build was stopped; empty while the build may continue.
    private volatile Optional<BuildException> failure = Optional.empty();
    /// The heap size of each image that the build has created or reused, by digest.
    private final Map<String, Long> metadataBytes = new ConcurrentHashMap<>();
    /// The number of instructions that have started.
    private final AtomicInteger steps = new AtomicInteger();

    /// Makes the build fail at its next step, read or write.
    public void stop(BuildException reason) {
        failure = Optional.of(reason);
    }

    /// Throws the reason if the build has been stopped.
    public void requireRunning() throws BuildException {
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /// Ends a long computation of any cancelled build, which would otherwise notice no interrupt.
    ///
    /// @throws CancellationException if the current thread is interrupted
    static void requireNotInterrupted() {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException();
        }
    }

    /// Returns the digests of the images that the build has created or reused.
    public Set<String> usedImages() {
        return Set.copyOf(metadataBytes.keySet());
    }

    /// Counts an instruction, and fails if the build may not continue.
    void countStep() throws BuildException {
        requireRunning();
        BuildLimit.STEPS.require(steps.incrementAndGet());
    }

    /// Counts the heap that a step's image takes, and fails above the limit.
    void countImage(String digest, long memoryBytes) throws BuildException {
        metadataBytes.put(digest, memoryBytes);
        BuildLimit.METADATA_BYTES.require(
                metadataBytes.values().stream().mapToLong(Long::longValue).sum());
    }

    /// Returns a stream that fails once the build has been stopped. Closing the result does not close `out`.
    OutputStream watch(OutputStream out) {
        return new BlockOutput() {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                requireRunning();
                out.write(bytes, offset, length);
            }

            @Override
            public void flush() throws IOException {
                out.flush();
            }
        };
    }

    /// Returns a stream that fails once the build has been stopped.
    InputStream watch(InputStream in) {
        return new BlockInput() {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                requireRunning();
                return in.read(bytes, offset, length);
            }

            @Override
            public void close() throws IOException {
                in.close();
            }
        };
    }
}
