package io.panal.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.core.health.Problems;
import io.panal.node.health.HealthRequest.ListProblems;
import io.panal.node.health.HealthRequest.Reply;
import io.panal.node.health.HealthRequest.ShowScaling;
import io.panal.node.health.HealthRequest.TestReceiver;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the wire format of health queries to the leader.
class HealthRequestTest {
    private static final List<Problem> PROBLEMS =
            Problems.ofNode(Problem.Subject.SWARM, List.of(Condition.warning(Condition.Kind.DISK, "full", "free it")));

    private static byte[] respond(byte[] request) {
        return HealthRequest.respond(request, question -> switch (question) {
            case HealthRequest.ShowTraffic _ -> new HealthRequest.Reply(List.of(), "", "");
            case ListProblems _ -> new Reply(PROBLEMS, "", "");
            case ShowScaling show -> new Reply(List.of(), "scaling of " + show.service(), "");
            case TestReceiver test -> new Reply(List.of(), "", "no " + test.name());
        });
    }

    @Test
    void theLeaderRespondsToEachQuery() throws Exception {
        HealthRequest.LeaderTransport leader = request -> Optional.of(respond(request));
        assertThat(new ListProblems(false).sendTo(leader).map(Reply::problems)).contains(PROBLEMS);
        assertThat(new ShowScaling(new Id<>("web")).sendTo(leader).map(Reply::scaling))
                .contains("scaling of web");
        assertThat(new HealthRequest.ShowTraffic("").sendTo(leader).map(Reply::traffic))
                .contains(List.of());
        assertThat(new TestReceiver("ops").sendTo(leader).map(Reply::error)).contains("no ops");
    }

    @Test
    void anUnreadableQueryGetsAnError() {
        assertThat(Codec.BINARY
                        .read(respond("ops".getBytes(UTF_8)), Reply.class)
                        .error())
                .contains("same release");
    }
}
