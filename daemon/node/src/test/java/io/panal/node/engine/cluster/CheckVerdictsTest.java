package io.panal.node.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Volume;
import io.panal.volumes.backup.Backup;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests the verdicts of three snapshots whose checks only the swarm has recorded, as release 0.4.0 does.
class CheckVerdictsTest {
    private static final List<Backup> SNAPSHOTS = IntStream.of(10, 20, 30)
            .mapToObj(second -> new Backup("snapshot" + second, Instant.ofEpochSecond(second), "one", List.of()))
            .toList();
    private static final Volume.Outcome PROOF = outcome(15, "", "snapshot10");

    private static Volume.Outcome outcome(int second, String error, String snapshot) {
        return new Volume.Outcome("run", Instant.ofEpochSecond(second), error, snapshot);
    }

    private static Volume.Backups recorded(Volume.Outcome lastCheck) {
        Optional<Volume.Outcome> backup = Optional.of(outcome(30, "", "snapshot30"));
        var checks = new Volume.Checks(Optional.of(lastCheck), Optional.of(PROOF), Optional.empty());
        return new Volume.Backups(Optional.empty(), backup, backup, Optional.empty(), Optional.of(checks));
    }

    private static String verdicts(Volume.Backups recorded) {
        return CheckVerdicts.addRecorded(SNAPSHOTS, recorded).stream()
                .map(Backup::verdict)
                .toList()
                .toString();
    }

    @Test
    void aFailureWithoutAnIdIsThatOfTheLastBackupBeforeIt() {
        assertThat(verdicts(recorded(outcome(35, "broken", "")))).isEqualTo("[PROVEN, UNCHECKED, FAILED]");
        assertThat(verdicts(recorded(outcome(25, "broken", "")))).isEqualTo("[PROVEN, SUSPECT, SUSPECT]");
    }

    @Test
    void aCheckThatDidNotEndNeitherCondemnsNorClearsASnapshot() {
        Volume.Outcome lost = outcome(40, "the node is down", "");

        assertThat(verdicts(recorded(PROOF).withCheckEnded(lost))).isEqualTo("[PROVEN, UNCHECKED, UNCHECKED]");
        assertThat(verdicts(recorded(outcome(25, "broken", "snapshot20")).withCheckEnded(lost)))
                .isEqualTo("[PROVEN, FAILED, SUSPECT]");
    }
}
