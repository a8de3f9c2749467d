package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that every stream of the stock Docker client either transfers 50 MB intact, or makes the client exit with
/// a non-zero status.
class StreamsIT extends StreamRoutes {
    private final Map<String, String> idleResources = new HashMap<>();

    @BeforeAll
    void countIdleResources() {
        List.of("manager-1", "manager-2", "worker-1")
                .forEach(machine -> idleResources.put(machine, openResources(machine)));
    }

    static Stream<Arguments> table() {
        return Stream.of(Route.values()).flatMap(route -> route.rows().map(row -> Arguments.of(row, route)));
    }

    @ParameterizedTest(name = "{0} by {1}")
    @MethodSource("table")
    void quickAndSlowClientsGetEveryByteWhileAnotherLeaves(Row row, Route route) {
        List<Transfer> staying = List.of(startTransfer(route, "quick", row), startTransfer(route, "slow", row));
        Transfer leaving = startTransfer(route, "gone", row);

        for (Transfer transfer : staying) {
            ProcessResult ran = transfer.ran().join();
            assertThat(transfer.status() + " " + ran.out().strip())
                    .as("%s: %s", transfer.name(), ran.err())
                    .isEqualTo("0 " + checksum);
        }
        assertThat(leaving.status()).as(leaving.name()).isNotEqualTo("0");
        assertNothingIsLeft();
    }

    @Test
    void clientsThatDisconnectFromIdleStreamsLeakNoResources() {
        for (Route route : List.of(Route.UNIX, Route.LEADER, Route.FOLLOWER)) {
            shell(route, "leave_silent_streams");
        }

        assertNothingIsLeft();
    }

    private void assertNothingIsLeft() {
        idleResources.forEach((machine, before) ->
                Eventually.awaitEqual("what " + machine + " holds", before, () -> openResources(machine)));
    }

    /// Summarizes a machine's stream resources, to detect leaks: the daemon's open pipes and logs, the connected
    /// clients, and the processes that still write output.
    private String openResources(String machine) {
        return place.runInside(machine, """
                        ls -l /proc/[0-9]*/fd 2>/dev/null | grep -oE 'std(in|out|err)|json.log' | sort | uniq -c
                        find /run/panal/containers -type p | wc -l
                        grep -cE '/run/panal/[a-z]+.sock' /proc/net/unix
                        grep -lx cat /proc/[0-9]*/comm | wc -l
                        """).out();
    }

    @ParameterizedTest(name = "{0} by {1}")
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            cp           ! UNIX     ! spare; tested cp $TASK:/a-spare - | pace        ! docker exec $TASK sh -c ': >/a-spare'
            cp           ! FOLLOWER ! spare; tested cp $TASK:/a-spare - | pace        ! docker exec $TASK sh -c ': >/a-spare'
            export       ! TLS      ! spare; tested export $TASK | pace             ! docker exec $TASK sh -c ': >/a-spare'
            save         ! TCP      ! doomed_image; tested save doomed | pace       ! truncate_newest_blob
            logs         ! UNIX     ! rotating; tested logs -f rotating | pace      ! rotate_and_end
            logs of tty  ! TLS      ! rotating -t; tested logs -f rotating | pace   ! rotate_and_end
            """)
    void aSourceThatFailsHalfwayFailsItsClient(String name, Route route, String script, String damage)
            throws IOException {
        Transfer transfer = startTransfer(route, "stalled", new Row(name, script + " >/dev/null"));
        transfer.awaitStall();

        shell(route, damage);
        transfer.proceed();

        assertThat(transfer.status()).isNotEqualTo("0");
        shell(route, "docker rm -f rotating");
    }
}
