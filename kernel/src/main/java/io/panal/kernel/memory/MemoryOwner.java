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
    /// The owner of caches and other memory that only speeds up work, limited to a quarter of the account.
    public static final MemoryOwner CACHES = new MemoryOwner("caches", 25);

    private static final ScopedValue<MemoryOwner> CURRENT = ScopedValue.newInstance();

    /// Creates an owner that is not a non-admin user, limited to `percentMax` percent of the account.
    public MemoryOwner(String name, int percentMax) {
        this(name, percentMax, false);
    }

    /// An operation whose memory claims are charged to one owner.
    public interface ChargedOperation<T> {
        /// Performs the operation while the owner is bound to the current thread, and returns the result.
        T run() throws IOException, InterruptedException;
    }

    /// Returns the owner for a non-admin user's requests. The limit is only a quarter of the account, because a
    /// slow client can hold memory indefinitely.
    public static MemoryOwner ofUser(String user) {
        return new MemoryOwner("user " + user, 25, true);
    }

    /// Returns the owner for operations on a volume. All volumes with the same prefix before the first `_` share
    /// an owner, because a deployer (a non-admin user) cannot choose that prefix.
    public static MemoryOwner ofVolume(String volume) {
        int end = volume.indexOf('_');
        return new MemoryOwner(end < 0 ? "volume " + volume : "volumes " + volume.substring(0, end) + "_*", 100);
    }

    /// Returns the owner that is charged for the current thread's claims, by default [#ADMINISTRATOR]. A new
    /// thread does not inherit the owner.
    public static MemoryOwner current() {
        return CURRENT.orElse(ADMINISTRATOR);
    }

    /// Runs an operation, and charges the memory claims that the calling thread opens meanwhile to this owner.
    public <T> T call(ChargedOperation<T> work) throws IOException, InterruptedException {
        try {
            return bind().call(work::run);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            throw failed;
        } catch (Exception undeclared) {
            throw new IllegalStateException(undeclared);
        }
    }

    /// Returns a scoped value binding under which [#current] returns this owner.
    public ScopedValue.Carrier bind() {
        return ScopedValue.where(CURRENT, this);
    }
}
