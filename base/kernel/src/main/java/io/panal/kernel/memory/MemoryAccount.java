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
/// and administrators may use the whole reserve. See `design/daemon.md#the-memory-account`.
///
/// Never use the account inside a `PrivateRoot`, because releasing memory wakes other threads.
public final class MemoryAccount {
    /// The process-wide account, with half of the maximum heap. The other half is for the cluster state and the
    /// daemon itself.
    public static final MemoryAccount OF_DAEMON =
            new MemoryAccount(Runtime.getRuntime().maxMemory() / 2);

    /// The number of equal parts into which the emergency memory reserve is divided. When the common pool is full,
    /// a consumer such as a user or a volume can still use one part.
    private static final int RESERVE_SHARES = 12;

    /// The total heap that can be claimed: the common pool plus the reserve.
    private final long capacityBytes;
    /// The size of the heap pool that all consumers share, without the reserve.
    private final long commonCapacityBytes;
    /// The heap that each consumer, such as a user or a volume, can still get when the common pool is full.
    private final long reserveShareBytes;
    /// The heap currently reserved by all consumers together.
    private final Usage total = new Usage();
    /// The heap currently reserved by each consumer, such as a user or a volume.
    private final Map<MemoryOwner, Usage> byOwner = new HashMap<>();
    /// The long operations that wait for free memory in [Claim#awaitAdmission].
    private final List<Claim> queued = new ArrayList<>();
    /// The large memory reservations in progress: granted by [Claim#awaitAdmission], and not yet released.
    private final List<Claim> admitted = new ArrayList<>();
    /// The last sequence number issued for ordering the operations that queue for memory.
    private long lastTicket;
    /// The number of operations that have failed for lack of memory.
    private long refusals;
    /// The cause and age of the latest denied request for memory, if any.
    private Optional<Refusal> lastRefusal = Optional.empty();

    /// The cause and the age of a denied request for memory.
    private record Refusal(String cause, Stopwatch age) {}

    /// Counts the heap bytes held by one reservation, by one owner, or in total. Bytes from the common pool and
    /// from the reserve pool are counted separately.
    private static final class Usage {
        /// The heap held from the pool that all consumers share.
        private long commonBytes;
        /// The part of this usage that comes from the memory reserve, the fallback for when the shared pool is
        /// full.
        private long reserveBytes;

        /// Returns the total heap held, from the shared pool and the reserve.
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

    /// Opens an empty heap reservation within the daemon's memory limit, charged to the current thread's
    /// [MemoryOwner#current].
    ///
    /// @param purpose the use of the memory for error messages, such as "the list of files"
    public static Claim claim(String purpose) {
        return OF_DAEMON.open(MemoryOwner.current(), purpose);
    }

    /// Opens an empty heap reservation, whose growth counts against the quota of `owner`.
    ///
    /// @param purpose the use of the memory for error messages, such as "the list of files"
    public Claim open(MemoryOwner owner, String purpose) {
        return new Claim(owner, purpose);
    }

    /// Returns the total heap that this memory budget covers, including the part held in reserve.
    public long capacityBytes() {
        return capacityBytes;
    }

    /// Returns the bytes that all claims together currently hold.
    public synchronized long usedBytes() {
        return total.bytes();
    }

    /// Returns how many operations wait for free memory in [Claim#awaitAdmission].
    public synchronized int queueLength() {
        return queued.size();
    }

    /// Returns how many operations have failed because this heap budget was exhausted.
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
        /// The consumer, such as a user or a volume, whose memory quota this reservation counts against.
        private final MemoryOwner owner;
        /// The use of the memory for error messages, such as "the list of files".
        private final String purpose;
        /// The heap that this claim has currently reserved.
        private final Usage held = new Usage();
        /// The bytes of this memory reservation that callers have used up through [#take].
        private long takenBytes;

        /// The largest total size that this memory reservation has requested, including denied requests.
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

        /// Tries to reserve `bytes` more heap, and returns whether there was room. Meant for memory that the
        /// caller can do without.
        public boolean tryTake(long bytes) {
            synchronized (MemoryAccount.this) {
                peakBytes = Math.max(peakBytes, takenBytes + bytes);
                boolean isGranted = tryReserve(takenBytes + bytes);
                takenBytes += isGranted ? bytes : 0;
                return isGranted;
            }
        }

        /// Frees `bytes` within this memory reservation, for reuse by the next [#take]. The reservation does
        /// not shrink.
        public void recycle(long bytes) {
            synchronized (MemoryAccount.this) {
                takenBytes -= bytes;
            }
        }

        /// Returns the peak memory demand of this reservation, including requests that were denied.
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

        /// Sets the size of this memory reservation, even beyond the heap budget. Meant for allocations that
        /// cannot be refused.
        public void resize(long bytes) {
            synchronized (MemoryAccount.this) {
                long change = bytes - held.bytes();
                long ofReserve = Math.clamp(change, -held.reserveBytes, 0);
                addUsage(change - ofReserve, ofReserve);
                takenBytes = bytes;
            }
        }

        /// Grows this memory reservation to at least `bytes`. If memory is short, an empty reservation waits,
        /// but a reservation that already holds memory fails at once.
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

        /// Rejects a request for more memory than could ever be granted, even with no other memory in use.
        ///
        /// @throws MemoryExhaustedException if `bytes` exceeds the capacity of the shared pool
        public void requirePossible(long bytes) throws MemoryExhaustedException {
            synchronized (MemoryAccount.this) {
                if (bytes > commonCapacityBytes) {
                    throw recordRefusal(bytes);
                }
            }
        }

        /// Blocks a long operation until enough memory is free, and reserves that memory for later calls of
        /// [#take]. This claim must not hold any memory yet.
        ///
        /// The call waits only for operations that this method has admitted earlier; those operations never
        /// wait for memory again. Without such operations, or after the timeout, the call reserves as much as
        /// is free.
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

        /// Tries to grant this waiting request for heap memory, and returns whether the operation may proceed.
        /// Reserves the memory if there is room.
        private boolean tryAdmit(long bytes) {
            Claim first = Collections.min(queued, Comparator.comparingLong(claim -> claim.ticket));
            boolean isFirst = first.equals(this);
            // Overtaking is allowed only while operations run that were admitted before the first claim was
            // queued, so the first claim cannot starve.
            boolean mayPass = admitted.stream().anyMatch(running -> running.ticket < first.ticket);
            boolean isSmall = bytes <= reserveShareBytes;
            return ((isFirst || mayPass || isSmall) && tryReserve(bytes)) || (isFirst && admitted.isEmpty());
        }

        /// Keeps the queue for memory fair between consumers, by moving the other waiting requests of this
        /// claim's consumer to the end.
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

        /// Returns the maximum heap, in bytes, that the owner of this memory reservation may hold across all
        /// reservations.
        private long ownerBytesMax() {
            return capacityBytes * owner.percentMax() / 100;
        }

        /// Returns how much of the memory reserve this claim's owner may still use: all free bytes for
        /// administrators, and otherwise the rest of a fixed share.
        private long freeReserveBytes(Usage ofOwner) {
            return owner.equals(MemoryOwner.ADMINISTRATOR)
                    ? capacityBytes - commonCapacityBytes - total.reserveBytes
                    : Math.min(
                            reserveShareBytes - ofOwner.reserveBytes,
                            RESERVE_SHARES * reserveShareBytes - total.reserveBytes);
        }

        /// Updates the memory counters of this reservation, of the reservation's owner and of the whole
        /// account. Negative amounts release memory, and wake the waiting threads.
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
        /// The node's problem report names the largest consumer. The exception does not, because another
        /// tenant may see the message.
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
