package io.panal.kernel.memory;

import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Limits the total heap of all lists and buffers whose size a container, a user or a client controls.
/// Thread-safe.
///
/// Any owner may use the common pool. When the pool is full, each owner still gets a small share of the reserve,
/// and administrators may use the whole reserve. See `docs/decisions/memory-account.md`.
///
/// Never use the account inside a `PrivateRoot`, because releasing memory wakes other threads.
public final class MemoryAccount {
    /// The process-wide account, with half of the maximum heap. The other half is for the cluster state and the
    /// daemon itself.
    public static final MemoryAccount OF_DAEMON =
            new MemoryAccount(Runtime.getRuntime().maxMemory() / 2);

    /// The number of owners that can use a full share of the reserve at the same time.
    private static final int RESERVE_SHARES = 12;

    private final long capacityBytes;
    private final long commonCapacityBytes;
    private final long reserveShareBytes;
    private final Usage total = new Usage();
    private final Map<MemoryOwner, Usage> byOwner = new HashMap<>();
    /// The claims that wait in [Claim#awaitAdmission].
    private final List<Claim> queued = new ArrayList<>();
    /// The large claims that have passed [Claim#awaitAdmission] and are not closed yet.
    private final List<Claim> admitted = new ArrayList<>();
    private long lastTicket;
    private long refusals;
    private Optional<Refusal> lastRefusal = Optional.empty();

    /// The cause and the age of a denied request for memory.
    private record Refusal(String cause, Stopwatch age) {}

    /// Counts the bytes that a claim, an owner or the whole account holds in the common pool and in the reserve.
    private static final class Usage {
        private long commonBytes;
        private long reserveBytes;

        long bytes() {
            return commonBytes + reserveBytes;
        }
    }

    /// Creates an account in which 13/16 of the capacity form the common pool, and the rest forms the reserve.
    public MemoryAccount(long capacityBytes) {
        this.capacityBytes = capacityBytes;
        this.commonCapacityBytes = capacityBytes / 16 * 13;
        this.reserveShareBytes = capacityBytes / 8 / RESERVE_SHARES;
    }

    /// Opens an empty claim on the daemon's account, charged to the current thread's owner
    /// ([MemoryOwner#current]).
    ///
    /// @param purpose the use of the memory for error messages, such as "the list of files"
    public static Claim claim(String purpose) {
        return OF_DAEMON.open(MemoryOwner.current(), purpose);
    }

    /// Opens an empty claim that is charged to `owner`.
    ///
    /// @param purpose the use of the memory for error messages, such as "the list of files"
    public Claim open(MemoryOwner owner, String purpose) {
        return new Claim(owner, purpose);
    }

    /// Returns the account's total size, including the reserve.
    public long capacityBytes() {
        return capacityBytes;
    }

    /// Returns the bytes that all claims together currently hold.
    public synchronized long usedBytes() {
        return total.bytes();
    }

    /// Returns how many claims wait in [Claim#awaitAdmission].
    public synchronized int queueLength() {
        return queued.size();
    }

    /// Returns how many operations have failed because the account had no room.
    public synchronized long refusals() {
        return refusals;
    }

    /// Returns the cause of the latest failure for lack of memory; empty if no such failure occurred within
    /// `ageMax`.
    public synchronized Optional<String> findRecentRefusal(Duration ageMax) {
        return lastRefusal.filter(refusal -> !refusal.age().hasReached(ageMax)).map(Refusal::cause);
    }

    /// Holds the memory that one operation has reserved in the account. Closing releases all the memory, after
    /// which the claim can be reused.
    public final class Claim implements AutoCloseable {
        private final MemoryOwner owner;
        private final String purpose;
        private final Usage held = new Usage();
        /// The part of the reserved bytes that [#take] has handed out.
        private long takenBytes;

        private long peakBytes;
        /// The sequence number that orders claims by the time of queueing or admission.
        private long ticket;

        private Claim(MemoryOwner owner, String purpose) {
            this.owner = owner;
            this.purpose = purpose;
        }

        /// Claims `bytes` more memory, without waiting.
        ///
        /// @throws MemoryExhaustedException if the account or the owner's limit has no room
        public void take(long bytes) throws MemoryExhaustedException {
            synchronized (MemoryAccount.this) {
                if (!tryTake(bytes)) {
                    throw recordRefusal(takenBytes + bytes);
                }
            }
        }

        /// Claims `bytes` more memory if there is room, and returns whether the memory was granted. Meant for
        /// optional memory.
        public boolean tryTake(long bytes) {
            synchronized (MemoryAccount.this) {
                peakBytes = Math.max(peakBytes, takenBytes + bytes);
                boolean isGranted = tryReserve(takenBytes + bytes);
                takenBytes += isGranted ? bytes : 0;
                return isGranted;
            }
        }

        /// Marks taken bytes as unused, so that the next [#take] of this claim can reuse the bytes. The claim
        /// does not shrink.
        public void recycle(long bytes) {
            synchronized (MemoryAccount.this) {
                takenBytes -= bytes;
            }
        }

        /// Returns the highest total that this claim has tried to take, including denied attempts.
        public long peakBytes() {
            synchronized (MemoryAccount.this) {
                return peakBytes;
            }
        }

        /// Sets the size of this claim, and returns false if the account has no room for the new size.
        ///
        /// @param guaranteedBytes the size up to which even a full account grants the request
        public boolean tryResize(long bytes, long guaranteedBytes) {
            synchronized (MemoryAccount.this) {
                if (bytes > guaranteedBytes && !tryReserve(bytes)) {
                    return false;
                }
                resize(bytes);
                return true;
            }
        }

        /// Sets the size of this claim even if the account is full, for memory that cannot be refused.
        public void resize(long bytes) {
            synchronized (MemoryAccount.this) {
                long change = bytes - held.bytes();
                long ofReserve = Math.clamp(change, -held.reserveBytes, 0);
                addUsage(change - ofReserve, ofReserve);
                takenBytes = bytes;
            }
        }

        /// Grows the claim to at least `bytes`. Only an empty claim waits for room; a claim that already holds
        /// memory fails at once.
        ///
        /// @throws MemoryExhaustedException if there is no room in time, or the size exceeds the owner's limit
        public void awaitSize(long bytes, Duration timeout) throws MemoryExhaustedException, InterruptedException {
            Deadline end = Deadline.after(timeout);
            synchronized (MemoryAccount.this) {
                while (!tryReserve(bytes)) {
                    if (held.bytes() > 0 || bytes > ownerBytesMax() || end.isOver()) {
                        throw recordRefusal(bytes);
                    }
                    MemoryAccount.this.wait(Math.max(1, end.remaining().toMillis()));
                }
            }
        }

        /// Verifies that an otherwise empty account could grant `bytes`.
        ///
        /// @throws MemoryExhaustedException if the size exceeds the common pool
        public void requirePossible(long bytes) throws MemoryExhaustedException {
            synchronized (MemoryAccount.this) {
                if (bytes > commonCapacityBytes) {
                    throw recordRefusal(bytes);
                }
            }
        }

        /// Queues a long operation until the expected memory is free, and reserves that memory for [#take].
        /// The claim must be empty.
        ///
        /// The call waits only for operations that were admitted by this method, which never wait for memory
        /// again. Without such operations, or after the timeout, the call reserves as much as is free.
        public void awaitAdmission(long expectedBytes, Duration timeout) throws InterruptedException {
            Deadline end = Deadline.after(timeout);
            synchronized (MemoryAccount.this) {
                if (held.bytes() > 0) {
                    throw new IllegalStateException("%s holds %d bytes and waits".formatted(purpose, held.bytes()));
                }
                ticket = ++lastTicket;
                queued.add(this);
                try {
                    while (!tryAdmit(expectedBytes) && !end.isOver()) {
                        MemoryAccount.this.wait(Math.max(1, end.remaining().toMillis()));
                    }
                } finally {
                    queued.remove(this);
                    MemoryAccount.this.notifyAll();
                }
                boolean _ = tryReserve(Math.min(expectedBytes, commonCapacityBytes - total.commonBytes));
                if (expectedBytes > reserveShareBytes) {
                    ticket = ++lastTicket;
                    admitted.add(this);
                    requeueOwner();
                }
            }
        }

        /// Returns whether this queued claim may proceed now, and reserves the memory if there is room.
        private boolean tryAdmit(long bytes) {
            Claim first = Collections.min(queued, Comparator.comparingLong(claim -> claim.ticket));
            boolean isFirst = first.equals(this);
            // Overtaking is allowed only while operations run that were admitted before the first claim was
            // queued, so the first claim cannot starve.
            boolean mayPass = admitted.stream().anyMatch(running -> running.ticket < first.ticket);
            boolean isSmall = bytes <= reserveShareBytes;
            return ((isFirst || mayPass || isSmall) && tryReserve(bytes)) || (isFirst && admitted.isEmpty());
        }

        /// Moves the owner's other claims to the end of the queue, so that owners take turns.
        private void requeueOwner() {
            for (Claim claim : queued) {
                if (claim.owner.equals(owner)) {
                    claim.ticket = ++lastTicket;
                }
            }
        }

        /// Grows the reserved memory to `bytes` in total, first from the common pool and then from the
        /// reserve. Returns false if a limit would be exceeded.
        private boolean tryReserve(long bytes) {
            long more = bytes - held.bytes();
            if (more <= 0) {
                return true;
            }
            Usage ofOwner = byOwner.getOrDefault(owner, new Usage());
            long ofCommon = Math.clamp(commonCapacityBytes - total.commonBytes, 0, more);
            long ofReserve = more - ofCommon;
            if (ofOwner.bytes() + more > ownerBytesMax() || ofReserve > Math.max(0, freeReserveBytes(ofOwner))) {
                return false;
            }
            addUsage(ofCommon, ofReserve);
            return true;
        }

        private long ownerBytesMax() {
            return capacityBytes * owner.percentMax() / 100;
        }

        private long freeReserveBytes(Usage ofOwner) {
            return owner.equals(MemoryOwner.ADMINISTRATOR)
                    ? capacityBytes - commonCapacityBytes - total.reserveBytes
                    : Math.min(
                            reserveShareBytes - ofOwner.reserveBytes,
                            RESERVE_SHARES * reserveShareBytes - total.reserveBytes);
        }

        /// Adds byte counts, which may be negative, to the usage of this claim, the owner and the account. A
        /// release wakes waiting threads.
        private void addUsage(long commonBytes, long reserveBytes) {
            Usage ofOwner = byOwner.computeIfAbsent(owner, _ -> new Usage());
            for (Usage usage : List.of(held, ofOwner, total)) {
                usage.commonBytes += commonBytes;
                usage.reserveBytes += reserveBytes;
            }
            if (ofOwner.bytes() == 0) {
                byOwner.remove(owner);
            }
            if (commonBytes + reserveBytes < 0) {
                MemoryAccount.this.notifyAll();
            }
        }

        /// Records a denied request for memory, and returns the exception to throw.
        ///
        /// Only the recorded cause, which becomes a problem of the node, names the largest owner, because the
        /// exception may reach another tenant.
        private MemoryExhaustedException recordRefusal(long bytes) {
            String cause = "too much for the daemon's memory: no room for %s of %s (at least %d MiB)"
                    .formatted(purpose, owner.name(), Math.ceilDiv(bytes, 1 << 20));
            String largest = byOwner.entrySet().stream()
                    .filter(entry -> entry.getValue().bytes() > capacityBytes / 8)
                    .max(Comparator.comparingLong(entry -> entry.getValue().bytes()))
                    .map(entry -> "; most is held for " + entry.getKey().name())
                    .orElse("");
            refusals++;
            lastRefusal = Optional.of(new Refusal(cause + largest, Stopwatch.start()));
            return new MemoryExhaustedException(cause);
        }

        @Override
        public void close() {
            synchronized (MemoryAccount.this) {
                resize(0);
                if (admitted.remove(this)) {
                    MemoryAccount.this.notifyAll();
                }
            }
        }
    }
}
