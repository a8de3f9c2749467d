package io.panal.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.testing.RequiresPrograms;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests with real restic which snapshots of a volume stay, and what a listing says about their checks.
@RequiresRoot
@RequiresPrograms("restic")
class VolumeRetentionTest {
    private static final String TAG = VolumeBackups.tag("db");

    private RepositorySeries series;
    private Restic restic;

    @BeforeEach
    void createRepository(@TempDir Path directory) throws Exception {
        series = new RepositorySeries(
                Repository.of("the file", "RESTIC_REPOSITORY=%s/db\nRESTIC_PASSWORD=p\n".formatted(directory)),
                Restic.Setup.standard(directory, directory));
        restic = new Restic(series.first(), series.setup());
        restic.create();
    }

    @AfterEach
    void close() throws IOException {
        restic.close();
    }

    /// Saves a snapshot as release 0.4.0 does, with further tags, and returns its short ID.
    private String backUp(String... more) throws Exception {
        List<String> tags = new ArrayList<>(List.of(TAG, "swarm=ours"));
        tags.addAll(List.of(more));
        return restic.save("dump", to -> to.write(1), tags).substring(0, 8);
    }

    private void check(String snapshot, boolean hasPassed) throws Exception {
        Backup checked =
                Backup.findByIdPrefix(restic.list(TAG).backups(), snapshot).orElseThrow();
        restic.saveRecord(CheckRecord.of(checked, Instant.now(), hasPassed).toTags("db", "ours"));
    }

    /// Applies `last=1` with what the leader knows, and returns the remaining snapshots with their verdicts.
    private List<String> retain(String proven, String failed, boolean isVerified) throws Exception {
        var order = new VolumeOrder.Backup("run", "", "ours", Map.of("last", 1), 0, List.of(), false, proven, failed);
        new VolumeRetention(restic, "db", order, isVerified).apply();
        return series.list(TAG).backups().stream()
                .map(backup -> backup.shortId() + " " + backup.verdict())
                .toList();
    }

    @Test
    void theLastProvenSnapshotStaysUntilAnotherIsProvenThoughTheLeaderKnowsNothing() throws Exception {
        String proven = backUp();
        check(proven, true);
        check(backUp(), false);
        String newest = backUp();

        assertThat(retain("", "", false)).containsExactly(proven + " PROVEN", newest + " SUSPECT");

        check(newest, true);
        assertThat(retain("", "", false)).containsExactly(newest + " PROVEN");
        assertThat(restic.list(TAG).checks()).hasSize(1);
    }

    @Test
    void theResultsOfThePreviousReleaseOutlastTheLeadersRecord() throws Exception {
        String proven = backUp();
        String failed = backUp();
        String newest = backUp(VolumeRetention.RECORDS_CHECKS_TAG);

        assertThat(retain(proven, failed, true)).containsExactly(proven + " PROVEN", newest + " SUSPECT");
        assertThat(retain("", "", true)).containsExactly(proven + " PROVEN", newest + " SUSPECT");
    }

    @Test
    void aVerifiedVolumeKeepsThePreviousReleasesSnapshotsWhileNoneIsKnownToBeProven() throws Exception {
        String old = backUp();
        backUp(VolumeRetention.RECORDS_CHECKS_TAG);
        String newest = backUp(VolumeRetention.RECORDS_CHECKS_TAG);

        assertThat(retain("", "", true)).containsExactly(old + " UNCHECKED", newest + " UNCHECKED");
        assertThat(retain("", "", false)).containsExactly(newest + " UNCHECKED");
    }

    @Test
    void aProvenSnapshotStaysAlsoIfItFailsALaterCheck() throws Exception {
        String proven = backUp();
        check(proven, true);
        check(proven, false);
        String newest = backUp();

        assertThat(retain("", "", false)).containsExactly(proven + " FAILED", newest + " SUSPECT");
    }
}
