package io.panal.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeChecksTest {
    private static JsonObject tree(String json) throws IOException {
        return JsonObject.of(Json.read(json.replace('`', '"').getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest(name = "{0} on {1}{2}: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            ready        | active  | ''                                        | ''
            no node      | active  | ''                                        | ''
            down         | active  | ''                                        | volume db is on w1, which is down
            node removed | active  | ''                                        | volume db is on w1, which was removed from the swarm
            missing      | active  | ''                                        | volume db is missing on w1
            ready        | drain   | ''                                        | volume db is on w1, which is drained
            ready        | drain   | ,`Transfer`:{`Kind`:`move`}               | ''
            ready        | active  | ,`LastTransfer`:{`Error`:`full`,`At`:`2026-01-01T00:00:00Z`} | the last move or restore of volume db failed: full
            ready        | active  | ,`LastTransfer`:{`Error`:`full`,`At`:`2025-12-30T00:00:00Z`} | ''
            ready        | active  | ,`LastBackup`:{`Error`:`wrong password`}  | the last backup of volume db failed, and there is no good one: wrong password
            ready        | active  | ,`BackupDueAt`:`2026-01-01T11:30:00Z`     | ''
            ready        | active  | ,`BackupDueAt`:`2026-01-01T10:30:00Z`     | the backup of volume db is overdue: there is no good one
            """)
    void whatEndangersAVolumeIsFound(String state, String availability, String more, String told) throws IOException {
        JsonObject volume = tree("{`Name`:`db`,`NodeID`:`n1`,`Hostname`:`w1`,`State`:`%s`%s}".formatted(state, more));
        JsonObject node = tree("{`ID`:`n1`,`Spec`:{`Availability`:`%s`}}".formatted(availability));

        List<Finding> findings = VolumeChecks.of(List.of(volume), List.of(node), Instant.parse("2026-01-01T12:00:00Z"));

        assertThat(findings.stream().map(Finding::what).collect(Collectors.joining("; ")))
                .isEqualTo(told);
    }
}
