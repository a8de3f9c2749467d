package io.panal.kernel.memory;

import java.io.IOException;

/// Identifies the party that is charged for memory, so that the [MemoryAccount] can share memory fairly.
///
/// @param name the owner's name in messages
/// @param percentMax the limit for all claims of this owner together, in percent of the account
/// @param isUser whether the owner stands for the requests of a non-admin user
public record MemoryOwner(String name, int percentMax, boolean isUser) {
    /// The default owner, which is charged for administrators' requests and for the daemon's own work.
    public static final MemoryOwner ADMINISTRATOR = new MemoryOwner("an administrator", 100);
    /// The owner that is charged for caches and other memory that only speeds up work. May use at most a quarter
    /// of the memory budget.
    public static final MemoryOwner CACHES = new MemoryOwner("caches", 25);

    /// The consumer whose quota is charged for the memory that the current thread reserves.
    private static final ScopedValue<MemoryOwner> CURRENT = ScopedValue.newInstance();

    /// Creates a memory consumer, such as a cache or a volume, limited to `percentMax` percent of the account. For
    /// a non-admin user, see [#ofUser].
    public MemoryOwner(String name, int percentMax) {
        this(name, percentMax, false);
    }

    /// An operation whose memory claims are charged to one owner.
    public interface ChargedOperation<T> {
        /// Performs the operation whose memory is charged to the owner, and returns the result. The owner is
        /// bound to the current thread meanwhile.
        T run() throws IOException, InterruptedException;
    }

    /// Returns the party that is charged for the memory of a non-admin user's requests. A user may take only a
    /// quarter of the daemon's memory budget, because a slow client can hold memory indefinitely.
    public static MemoryOwner ofUser(String user) {
        return new MemoryOwner("user " + user, 25, true);
    }

    /// Returns the party that is charged for the memory of operations on a volume.
    ///
    /// Volumes with the same name prefix before the first `_` are charged together. A non-admin user cannot choose
    /// that prefix, and so gains no memory by creating more volumes.
    public static MemoryOwner ofVolume(String volume) {
        int end = volume.indexOf('_');
        return new MemoryOwner(end < 0 ? "volume " + volume : "volumes " + volume.substring(0, end) + "_*", 100);
    }

    /// Returns the owner that is charged for the current thread's claims, by default [#ADMINISTRATOR]. A new
    /// thread does not inherit the owner.
    public static MemoryOwner current() {
        return CURRENT.orElse(ADMINISTRATOR);
    }

    /// Runs an operation, and charges this owner for the memory that the calling thread reserves meanwhile.
    public <T> T call(ChargedOperation<T> work) throws IOException, InterruptedException {
        try {
            return bind().call(work::run);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            throw failed;
        } catch (Exception undeclared) {
            throw new IllegalStateException(undeclared);
        }
    }

    /// Prepares charging an operation's memory to this owner. Within the returned scoped value binding, [#current]
    /// returns this owner.
    public ScopedValue.Carrier bind() {
        return ScopedValue.where(CURRENT, this);
    }
}
