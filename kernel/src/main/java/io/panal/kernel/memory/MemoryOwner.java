package io.panal.kernel.memory;

import java.io.IOException;

/// Names who is charged for memory, so that the [MemoryAccount] can be fair.
///
/// @param name the owner as a message names it
/// @param percentMax limits all claims of this owner together, in percent of the account
/// @param isUser whether it stands for the requests of a user who is no administrator
public record MemoryOwner(String name, int percentMax, boolean isUser) {
    /// Owns the work of administrators, and that of the daemon itself.
    public static final MemoryOwner ADMINISTRATOR = new MemoryOwner("an administrator", 100);
    /// Owns all that only makes work faster.
    public static final MemoryOwner CACHES = new MemoryOwner("caches", 25);

    private static final ScopedValue<MemoryOwner> CURRENT = ScopedValue.newInstance();

    public MemoryOwner(String name, int percentMax) {
        this(name, percentMax, false);
    }

    /// Work whose claims are charged to one owner.
    public interface ChargedOperation<T> {
        T run() throws IOException, InterruptedException;
    }

    /// Returns the owner of a user's requests. Its limit is low, because a slow client holds memory at will.
    public static MemoryOwner ofUser(String user) {
        return new MemoryOwner("user " + user, 25, true);
    }

    /// Returns the owner of the work on a volume. The name's prefix decides, which a deployer cannot choose.
    public static MemoryOwner ofVolume(String volume) {
        int end = volume.indexOf('_');
        return new MemoryOwner(end < 0 ? "volume " + volume : "volumes " + volume.substring(0, end) + "_*", 100);
    }

    /// Returns the owner for which this thread works. A new thread does not inherit it.
    public static MemoryOwner current() {
        return CURRENT.orElse(ADMINISTRATOR);
    }

    /// Runs work with this owner as the [#current] one.
    public <T> T call(ChargedOperation<T> work) throws IOException, InterruptedException {
        try {
            return bind().call(work::run);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            throw failed;
        } catch (Exception undeclared) {
            throw new IllegalStateException(undeclared);
        }
    }

    /// Returns the binding that makes this owner the [#current] one.
    public ScopedValue.Carrier bind() {
        return ScopedValue.where(CURRENT, this);
    }
}
