package io.panal.core.manager.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.core.ClockJumps;
import io.panal.core.agent.VolumeReports;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/// Verifies which of the nodes' reports about a pinned volume the leader applies, and which reports are ignored as
/// stale or unauthorized.
class VolumeReportHandlerTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Volume MOVING = Volume.create(new Id<>("volume"), "rows", Map.of())
            .pinnedTo(Node.create(new Id<>("owner"), Node.Role.WORKER, "10.0.0.1"))
            .withTransfer(Volume.Transfer.start("move", new Id<>("target"), Optional.empty())
                    .withPhase(Volume.Phase.FINISHING));

    private static boolean isReportApplied(String node, long epoch, VolumeReports.OrderStatus report) {
        View view = View.EMPTY.after(new Batch(NOW, List.of(new Change.Put(MOVING))));
        var turn = new Turn(view, new Moment(NOW, ClockJumps.NONE), new IdGenerator(1), Limits.DEFAULT);
        VolumeReportHandler.apply(new Id<>(node), List.of(new VolumeReports.Report(MOVING.id(), epoch, report)), turn);
        return !turn.draft().isEmpty();
    }

    private static VolumeReports.OrderStatus completedPhaseReport(String transfer, Volume.Phase phase) {
        return new VolumeReports.Copied(transfer, phase, new Volume.Progress(0, 0, true));
    }

    @Test
    void onlyTheOwnersDataReportsOfTheCurrentEpochAreApplied() {
        for (VolumeReports.OrderStatus news :
                List.of(new VolumeReports.Gone(), new VolumeReports.Missing(), new VolumeReports.Kept(1, 5, ""))) {
            assertThat(isReportApplied("owner", 1, news)).isTrue();
            assertThat(isReportApplied("owner", 0, news)).isFalse();
            assertThat(isReportApplied("target", 1, news)).isFalse();
        }
    }

    @Test
    void onlyTheTargetCanCompleteATransferPhaseAndOnlyTheCurrentOne() {
        assertThat(isReportApplied("target", 1, completedPhaseReport("move", Volume.Phase.FINISHING)))
                .isTrue();
        assertThat(isReportApplied("target", 1, completedPhaseReport("move", Volume.Phase.COPYING)))
                .isFalse();
        assertThat(isReportApplied("target", 1, completedPhaseReport("earlier", Volume.Phase.FINISHING)))
                .isFalse();
        assertThat(isReportApplied("stranger", 1, completedPhaseReport("move", Volume.Phase.FINISHING)))
                .isFalse();
        assertThat(isReportApplied("stranger", 1, new VolumeReports.Failed("move", "no")))
                .isFalse();
    }

    @Test
    void aCopyWithAHigherEpochBecomesTheOwnerOnlyAfterASwarmRestore() {
        Node other = Node.create(new Id<>("other"), Node.Role.WORKER, "10.0.0.2");
        BiFunction<Volume, Long, Volume> applyReport = (volume, epoch) -> {
            View view = View.EMPTY.after(new Batch(NOW, List.of(new Change.Put(other), new Change.Put(volume))));
            var turn = new Turn(view, new Moment(NOW, ClockJumps.NONE), new IdGenerator(1), Limits.DEFAULT);
            VolumeReportHandler.apply(
                    other.id(),
                    List.of(new VolumeReports.Report(volume.id(), epoch, new VolumeReports.Unordered())),
                    turn);
            return turn.view().volumes().require(volume.id());
        };

        assertThat(applyReport.apply(MOVING, 3L).owner()).isEqualTo(MOVING.owner());
        assertThat(applyReport.apply(MOVING.markStateRestored(), 1L).owner()).isEqualTo(MOVING.owner());
        Volume found = applyReport.apply(MOVING.markStateRestored(), 3L);
        assertThat(found.owner()).contains(other.id());
        assertThat(found.home().epoch()).isEqualTo(3);
        assertThat(found.home().former()).containsExactly(new Volume.PreviousOwner(new Id<>("owner"), false));
        assertThat(found.transfer()).isEmpty();
    }
}
