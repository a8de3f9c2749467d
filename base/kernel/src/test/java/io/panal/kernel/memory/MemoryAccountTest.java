package io.panal.kernel.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.kernel.listener.Budget;
import io.panal.kernel.memory.MemoryAccount.Claim;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies the per-owner limits and the fair admission queue of [MemoryAccount], the daemon's shared memory
/// budget.
@Timeout(60)
class MemoryAccountTest {
    private static final long MIB = 1 << 20;
    private static final Duration FOREVER = Duration.ofDays(1);

    private final MemoryAccount account = new MemoryAccount(128 * MIB);

    private Claim openClaim(String volume) {
        return account.open(MemoryOwner.ofVolume(volume), "a round");
    }

    /// Requests `bytes` of memory for a volume on a new thread, and returns as soon as the claim is admitted or
    /// queued.
    private Future<Claim> enqueue(String volume, long bytes) {
        int before = account.queueLength();
        var admission = new FutureTask<>(() -> {
            Claim claim = openClaim(volume);
            claim.awaitAdmission(bytes, FOREVER);
            return claim;
        });
        Thread.ofPlatform().daemon().start(admission);
        while (!admission.isDone() && account.queueLength() == before) {
            Thread.onSpinWait();
        }
        return admission;
    }

    @Test
    void tenTenantsLeaveRoomForAnotherAndForAnAdministrator() throws Exception {
        for (int volume = 0; volume < 10_000; volume++) {
            boolean _ =
                    openClaim("stack%d_data%d".formatted(volume % 10, volume)).tryTake(64 << 10);
        }

        assertThatThrownBy(() -> openClaim("stack1_more").take(MIB)).hasMessageContaining("PANAL_DAEMON_HEAP");
        assertThat(account.findRecentRefusal(FOREVER).orElseThrow()).contains("volumes stack1_*");
        enqueue("shop_db", MIB).get().take(MIB);
        account.open(MemoryOwner.ADMINISTRATOR, "a build").take(8 * MIB);
        assertThat(account.usedBytes()).isBetween(120 * MIB, 128 * MIB);
    }

    @Test
    void ownersAreAdmittedRoundRobinAndSmallClaimsSkipTheQueue() throws Exception {
        Claim running = enqueue("big_1", 60 * MIB).get();
        Future<Claim> second = enqueue("big_2", 60 * MIB);
        Future<Claim> third = enqueue("big_3", 60 * MIB);
        Future<Claim> other = enqueue("shop_db", 60 * MIB);
        enqueue("blog_db", 10 * MIB).get().close();
        assertThat(second).isNotDone();

        running.close();
        second.get().close();
        try (Claim _ = other.get()) {
            assertThat(third).isNotDone();
        }
        third.get().close();
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void aReplicationRoundFailsInsteadOfDeadlockingOnMemory() throws Exception {
        openClaim("receiver_db").take(60 * MIB);

        Claim round = enqueue("shop_db", 60 * MIB).get();

        round.take(40 * MIB);
        assertThatThrownBy(() -> round.take(20 * MIB)).isInstanceOf(MemoryExhaustedException.class);
    }

    @Test
    void aUserHasAQuarterAndNeverWaitsWhileItHoldsMemory() throws Exception {
        account.open(MemoryOwner.ofUser("ann"), "a request").take(30 * MIB);
        Claim second = account.open(MemoryOwner.ofUser("ann"), "a request");
        second.awaitSize(MIB, FOREVER);

        assertThatThrownBy(() -> second.awaitSize(3 * MIB, FOREVER)).hasMessageContaining("user ann");
    }

    @Test
    void aFullAccountShrinksAListenerToAQuarter() {
        long capacity = MemoryAccount.OF_DAEMON.capacityBytes();
        long before = MemoryAccount.OF_DAEMON.usedBytes();
        Budget budget = Budget.ofMemory("clients", 4, capacity / 200);
        var displaced = new AtomicInteger();
        try (Claim all = MemoryAccount.claim("a list")) {
            all.resize(capacity);

            Stream.generate(() -> budget.take("client", 1, displaced::incrementAndGet))
                    .limit(100)
                    .toList()
                    .forEach(Budget.Share::close);
        }

        // The listener's share of the reserve has room for two more clients.
        assertThat(displaced).hasValue(100 - 25 - 2);
        assertThat(MemoryAccount.OF_DAEMON.usedBytes()).isEqualTo(before);
    }
}
