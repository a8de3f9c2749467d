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

/// Limits the sum of all lists and buffers whose size a container, a user or a client controls. Thread-safe.
///
/// Anybody may use the common part. When that is full, each owner still gets a small share of the reserve, and
/// administrators get all of it. See `docs/decisions/memory-account.md`.
///
/// Never use it in a `PrivateRoot`: a release wakes threads.
public final class MemoryAccount {
    /// The account of this process. The other half of the heap is for the cluster's state and the daemon itself.
    public static final MemoryAccount OF_DAEMON =
            new MemoryAccount(Runtime.getRuntime().maxMemory() / 2);

    /// So many owners can use their whole share of the reserve at once.
    private static final int RESERVE_SHARES = 12;

    private final long capacityBytes;
    private final long commonCapacityBytes;
    private final long reserveShareBytes;
    private final Usage total = new Usage();
    private final Map<MemoryOwner, Usage> byOwner = new HashMap<>();
    private final List<Claim> queued = new ArrayList<>();
    private final List<Claim> admitted = new ArrayList<>();
    private long lastTicket;
    private long refusals;
    private Optional<Refusal> lastRefusal = Optional.empty();

    private record Refusal(String cause, Stopwatch age) {}

    private static final class Usage {
        private long commonBytes;
        private long reserveBytes;

        long bytes() {
            return commonBytes + reserveBytes;
        }
    }

    public MemoryAccount(long capacityBytes) {
        this.capacityBytes = capacityBytes;
        this.commonCapacityBytes = capacityBytes / 16 * 13;
        this.reserveShareBytes = capacityBytes / 8 / RESERVE_SHARES;
    }

    /// Opens an empty claim on the daemon's account for the [MemoryOwner#current] owner.
    public static Claim claim(String purpose) {
        return OF_DAEMON.open(MemoryOwner.current(), purpose);
    }

    /// Opens an empty claim.
    ///
    /// @param purpose what the memory is for, as in "the list of files"
    public Claim open(MemoryOwner owner, String purpose) {
        return new Claim(owner, purpose);
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public synchronized long usedBytes() {
        return total.bytes();
    }

    /// Returns how many claims wait in [Claim#awaitAdmission].
    public synchronized int queueLength() {
        return queued.size();
    }

    /// Returns how often work has failed for lack of memory.
    public synchronized long refusals() {
        return refusals;
    }

    /// Returns the cause of the last such failure, unless it is older than `ageMax`.
    public synchronized Optional<String> findRecentRefusal(Duration ageMax) {
        return lastRefusal.filter(refusal -> !refusal.age().hasReached(ageMax)).map(Refusal::cause);
    }

    /// The memory of one piece of work. Closing returns all of it, after which the claim can be used again.
    public final class Claim implements AutoCloseable {
        private final MemoryOwner owner;
        private final String purpose;
        private final Usage held = new Usage();
        /// The part of the held bytes that [#take] has handed out.
        private long takenBytes;

        private long peakBytes;
        /// Orders the claims by the time at which they were queued or admitted.
        private long ticket;

        private Claim(MemoryOwner owner, String purpose) {
            this.owner = owner;
            this.purpose = purpose;
        }

        /// Takes more memory, without waiting.
        public void take(long bytes) throws MemoryExhaustedException {
            synchronized (MemoryAccount.this) {
                if (!tryTake(bytes)) {
                    throw recordRefusal(takenBytes + bytes);
                }
            }
        }

        /// Takes more memory if there is room, for work that can do without it.
        public boolean tryTake(long bytes) {
            synchronized (MemoryAccount.this) {
                peakBytes = Math.max(peakBytes, takenBytes + bytes);
                boolean isGranted = tryReserve(takenBytes + bytes);
                takenBytes += isGranted ? bytes : 0;
                return isGranted;
            }
        }

        /// Makes taken memory available to the next [#take] of this claim.
        public void recycle(long bytes) {
            synchronized (MemoryAccount.this) {
                takenBytes -= bytes;
            }
        }

        /// Returns the most that this claim has tried to take in all.
        public long peakBytes() {
            synchronized (MemoryAccount.this) {
                return peakBytes;
            }
        }

        /// Sets the size of this claim, and returns false if there is no room for that.
        ///
        /// @param guaranteedBytes a size up to this is granted even by a full account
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

        /// Grows to at least this size. Only an empty claim waits for room; another one fails at once.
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

        /// Fails if even an empty account could not give this claim so much.
        public void requirePossible(long bytes) throws MemoryExhaustedException {
            synchronized (MemoryAccount.this) {
                if (bytes > commonCapacityBytes) {
                    throw recordRefusal(bytes);
                }
            }
        }

        /// Queues long work until the memory that it expects is free, and sets that aside for [#take].
        ///
        /// It waits only for work that was admitted here, which never waits for memory again. Without such
        /// work, or after the timeout, it sets aside what is free. The claim must be empty.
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

        private boolean tryAdmit(long bytes) {
            Claim first = Collections.min(queued, Comparator.comparingLong(claim -> claim.ticket));
            boolean isFirst = first.equals(this);
            // Passing ends with the work that the first claim has found running, so that one cannot starve.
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

        /// Only the node's problem names the largest owner, because the exception may reach another tenant.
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
