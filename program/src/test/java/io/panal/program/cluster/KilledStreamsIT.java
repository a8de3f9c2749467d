package io.panal.program.cluster;

import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the stock Docker client exits with a non-zero status if a daemon dies in the middle of its stream.
class KilledStreamsIT extends StreamRoutes {
    @ParameterizedTest(name = "{0} is killed under {1}")
    @CsvSource({"alone, TCP", "worker-1, LEADER FOLLOWER", "manager-1, UNIX TLS FOLLOWER"})
    void aKilledDaemonFailsEveryClient(String victim, String routes) throws Exception {
        if (!victim.equals("alone")) {
            // The swarm may have stopped the worker's task while a daemon was away.
            shell(Route.LEADER, "printing_service");
        }
        List<Transfer> transfers = new ArrayList<>();
        for (String name : routes.split(" ")) {
            Route route = Route.valueOf(name);
            route.rows().forEach(row -> transfers.add(startTransfer(route, "stalled", row)));
            transfers.forEach(Transfer::awaitStall);
        }

        if (victim.equals("alone")) {
            standaloneDaemon.signal("KILL");
        } else {
            place.runInside(victim, FaultIT.signalDaemonScript("KILL")).requireSuccess();
            // The clients query the exit status only after all daemons respond again.
            Eventually.untilAsserted(() -> shell(Route.FOLLOWER, "docker logs --tail 1 $TASK"));
        }
        for (Transfer transfer : transfers) {
            transfer.proceed();
        }

        SoftAssertions.assertSoftly(softly -> transfers.forEach(transfer ->
                softly.assertThat(transfer.status()).as(transfer.name()).isNotEqualTo("0")));
    }
}
