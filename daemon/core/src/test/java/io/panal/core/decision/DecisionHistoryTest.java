package io.panal.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Volume;
import io.panal.core.decision.DecisionSummary.Category;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the bounded history of the leader's decisions: eviction, snapshots, compatibility with older managers,
/// and log lines.
class DecisionHistoryTest {
    private static final int CAPACITY = DecisionHistory.CATEGORY_ENTRIES_MAX;

    private static List<DecisionEntry> entries(int count, Category category, IntFunction<String> stack) {
        return IntStream.range(0, count)
                .mapToObj(number -> {
                    var subject = new DecisionSummary.Subject("volume", "v" + number, stack.apply(number));
                    Instant at = Instant.ofEpochSecond(number);
                    return new DecisionEntry(
                            new DecisionSummary(category, subject, "did", Map.of(), "why", true), at, at, 1, "");
                })
                .toList();
    }

    private static Batch batch(List<DecisionEntry> entries) {
        return new Batch(Instant.EPOCH, List.of()).withDecisions(entries);
    }

    @ParameterizedTest
    @CsvSource({"ROUTINE, shop, 1001", "CHANGE, shop, 1001", "POSTPONEMENT, shop, 1001", "FAILOVER, bank, 1000"})
    void manyOtherDecisionsDoNotEvictAFailover(Category category, String stack, int size) {
        List<DecisionEntry> failover = entries(1, Category.FAILOVER, _ -> "shop");
        List<DecisionEntry> flood = entries(2 * CAPACITY, category, _ -> stack);

        assertThat(DecisionHistory.EMPTY
                        .withEntries(failover)
                        .withEntries(flood)
                        .entries())
                .hasSize(size)
                .startsWith(failover.getFirst())
                .endsWith(flood.getLast());
    }

    @Test
    void manyOldStacksLeaveRoomForANewOne() {
        List<DecisionEntry> recent = entries(100, Category.ROUTINE, _ -> "shop");
        DecisionHistory full =
                DecisionHistory.EMPTY.withEntries(entries(CAPACITY, Category.ROUTINE, number -> "test" + number));

        assertThat(full.withEntries(recent).entries()).hasSize(CAPACITY).containsAll(recent);
    }

    @Test
    void aManagerThatLoadedASnapshotContinuesLikeTheOthers() {
        View view = View.EMPTY.after(batch(entries(CAPACITY + 50, Category.ROUTINE, number -> "stack" + number % 30)));
        Batch next = batch(entries(150, Category.ROUTINE, _ -> "shop"));

        assertThat(Snapshot.read(Snapshot.write(view)).after(next).decisions().entries())
                .hasSize(CAPACITY)
                .isEqualTo(view.after(next).decisions().entries());
    }

    record BatchOfPreviousRelease(Instant at, List<Change> changes, String needs) {}

    @Test
    void anOlderManagerSkipsDecisionsAndKeepsTheSameVersion() {
        Batch batch = batch(entries(1, Category.FAILOVER, _ -> "shop"));
        var older = Codec.BINARY.read(Codec.BINARY.write(batch), BatchOfPreviousRelease.class);

        assertThat(older.needs()).isEqualTo("0.4.0");
        assertThat(Codec.BINARY.read(Codec.BINARY.write(older), Batch.class).decisions())
                .isEmpty();
        assertThat(View.EMPTY.after(batch).version()).isEqualTo(View.EMPTY.version());
        assertThat(Codec.BINARY
                        .parse(Snapshot.write(View.EMPTY.after(batch)))
                        .get("Needs")
                        .asString())
                .isEqualTo("0.4.0");
    }

    @ParameterizedTest
    @CsvSource({"0, none", "1, 1s", "48000, 48s"})
    void aFailoversLogLineStatesThePossibleDataLoss(long millis, String loss) {
        Volume volume = Volume.create(new Id<>("id"), "shop_db", Map.of());
        var failover = new Decision.Failover(
                volume, "a", "b", VolumeReason.NODE_DOWN, Duration.ofMillis(millis), Decision.Initiator.LEADER);

        assertThat(DecisionTexts.formatLogLine(failover))
                .isEqualTo(
                        "volume failed over volume=shop_db from=a to=b by=leader loss=%s reason=its node is down",
                        loss);
    }

    @Test
    void untrustedTextStaysOneShortLine() {
        String text = "\n\u001b[2J".repeat(1000);

        assertThat(DecisionTexts.formatLogLine(new Decision.NodeDown(text, text)))
                .doesNotContain("\n", "\u001b")
                .hasSizeLessThan(700);
    }
}
