package io.panal.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.address.Subnet;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Verifies the index of allocated IP addresses that a [View] maintains for each network.
class AddressLeasesTest {
    private static final Id<Network> NETWORK = new Id<>("network");
    private static final long FIRST_ADDRESS = Subnet.parseOrInvalid("10.0.0.0");
    private static final int ADDRESS_COUNT = 300;

    private static Change.Put putGuestWithAddress(int holder, long address) {
        String text = "10.0.%d.%d/16".formatted(address - FIRST_ADDRESS >> 8, address - FIRST_ADDRESS & 255);
        return new Change.Put(Guest.create(
                new Id<>("guest" + holder),
                new Id<Node>("node"),
                "container",
                new Task.Attachment(NETWORK, List.of(text, "fd00::1/64"), List.of())));
    }

    /// Verifies that the index of allocated addresses equals a scan of all owners, after each random addition or
    /// removal of an owner.
    @Test
    void theIndexMatchesAFullScanAfterRandomChanges() {
        Random random = new Random(7);
        TreeMap<Integer, Long> owners = new TreeMap<>();
        View view = View.EMPTY;
        for (int step = 0; step < 3_000; step++) {
            int owner = random.nextInt(ADDRESS_COUNT);
            long address = FIRST_ADDRESS + random.nextInt(ADDRESS_COUNT);
            boolean comes = random.nextInt(3) > 0 && !owners.containsValue(address);
            Change change = comes ? putGuestWithAddress(owner, address) : new Change.Delete("guest", "guest" + owner);
            if (comes) {
                owners.put(owner, address);
            } else {
                owners.remove(owner);
            }
            view = view.after(new Batch(Instant.EPOCH, List.of(change)));

            assertIndexMatches(
                    view.leases(),
                    new TreeSet<>(owners.values()),
                    FIRST_ADDRESS + random.nextInt(ADDRESS_COUNT),
                    FIRST_ADDRESS + ADDRESS_COUNT);
        }
        assertIndexMatches(
                Snapshot.read(Snapshot.write(view)).leases(),
                new TreeSet<>(owners.values()),
                FIRST_ADDRESS,
                FIRST_ADDRESS + ADDRESS_COUNT);
    }

    /// Verifies that an address stays allocated when a batch adds the new owner before deleting the previous
    /// owner. The changes of a batch are ordered by kind and ID.
    @Test
    void anAddressReassignedWithinABatchStaysAllocated() {
        View before = View.EMPTY.after(new Batch(Instant.EPOCH, List.of(putGuestWithAddress(2, FIRST_ADDRESS))));

        View after = before.after(new Batch(
                Instant.EPOCH, List.of(putGuestWithAddress(1, FIRST_ADDRESS), new Change.Delete("guest", "guest2"))));
        View free = after.after(new Batch(Instant.EPOCH, List.of(new Change.Delete("guest", "guest1"))));

        assertThat(after.leases().isTaken(NETWORK, FIRST_ADDRESS)).isTrue();
        assertThat(free.leases().isTaken(NETWORK, FIRST_ADDRESS)).isFalse();
    }

    @Test
    void theLastAllocatedAddressIsRememberedAfterItsRelease() {
        View allocated = View.EMPTY.after(new Batch(
                Instant.EPOCH,
                List.of(putGuestWithAddress(1, FIRST_ADDRESS + 4), putGuestWithAddress(2, FIRST_ADDRESS + 2))));
        View free = allocated.after(new Batch(Instant.EPOCH, List.of(new Change.Delete("guest", "guest2"))));

        assertThat(free.leases().lastAllocated(NETWORK, FIRST_ADDRESS, FIRST_ADDRESS + ADDRESS_COUNT))
                .hasValue(FIRST_ADDRESS + 2);
        assertThat(Snapshot.read(Snapshot.write(free))
                        .leases()
                        .lastAllocated(NETWORK, FIRST_ADDRESS, FIRST_ADDRESS + ADDRESS_COUNT))
                .hasValue(FIRST_ADDRESS + 2);
        assertThat(free.leases().lastAllocated(NETWORK, FIRST_ADDRESS + 3, FIRST_ADDRESS + ADDRESS_COUNT))
                .hasValue(FIRST_ADDRESS + 4);
        assertThat(free.leases().lastAllocated(NETWORK, FIRST_ADDRESS + 5, FIRST_ADDRESS + ADDRESS_COUNT))
                .isEmpty();
    }

    private static void assertIndexMatches(AddressLeases leases, TreeSet<Long> taken, long from, long to) {
        var within = taken.subSet(from, true, to, true);
        assertThat(leases.count(NETWORK, from, to)).isEqualTo(within.size());
        assertThat(leases.isTaken(NETWORK, from)).isEqualTo(taken.contains(from));
        long free = from;
        while (taken.contains(free)) {
            free++;
        }
        assertThat(leases.firstFree(NETWORK, from, to).orElse(to + 1)).isEqualTo(free);
    }
}
