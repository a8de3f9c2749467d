package io.panal.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.codec.Codec;
import io.panal.core.health.Problems;
import io.panal.core.model.Condition;
import io.panal.core.model.Id;
import io.panal.core.model.Problem;
import io.panal.node.health.HealthRequest.ListProblems;
import io.panal.node.health.HealthRequest.Reply;
import io.panal.node.health.HealthRequest.ShowScaling;
import io.panal.node.health.HealthRequest.TestReceiver;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the wire format of health queries to the leader, including compatibility with release 0.2.0.
class HealthRequestTest {
    private static final List<Problem> PROBLEMS =
            Problems.ofNode(Problem.Subject.SWARM, List.of(Condition.warning(Condition.Kind.DISK, "full", "free it")));

    /// The reply to a health query in the wire format of release 0.2.0.
    record PreviousReply(boolean isUnderstood, List<Problem> problems, String error) {}

    private static byte[] respondAsPreviousRelease(byte[] request) {
        String text = new String(request, UTF_8);
        if (text.startsWith("/")) {
            return ("scaling of " + text.substring(1)).getBytes(UTF_8);
        }
        return Codec.BINARY.write(
                text.isEmpty()
                        ? new PreviousReply(true, PROBLEMS, "")
                        : new PreviousReply(true, List.of(), "no " + text));
    }

    private static byte[] respondAsCurrentRelease(byte[] request) {
        return HealthRequest.respond(request, question -> switch (question) {
            case HealthRequest.ShowTraffic _ -> new HealthRequest.Reply(List.of(), "", "");
            case ListProblems _ -> new Reply(PROBLEMS, "", "");
            case ShowScaling show -> new Reply(List.of(), "scaling of " + show.service(), "");
            case TestReceiver test -> new Reply(List.of(), "", "no " + test.name());
        });
    }

    @ParameterizedTest(name = "of 0.2.0: {0}")
    @ValueSource(booleans = {false, true})
    void aLeaderOfEitherReleaseRespondsToEachQuery(boolean isPrevious) throws Exception {
        HealthRequest.LeaderTransport leader = request ->
                Optional.of(isPrevious ? respondAsPreviousRelease(request) : respondAsCurrentRelease(request));
        assertThat(new ListProblems().sendTo(leader).map(Reply::problems)).contains(PROBLEMS);
        assertThat(new ShowScaling(new Id<>("web")).sendTo(leader).map(Reply::scaling))
                .contains("scaling of web");
        assertThat(new HealthRequest.ShowTraffic("").sendTo(leader).map(Reply::traffic))
                .contains(List.of());
        assertThat(new TestReceiver("ops").sendTo(leader).map(Reply::error)).contains("no ops");
    }

    @Test
    void aManagerOfThePreviousReleaseGetsThePreviousReplyFormat() {
        for (String text : List.of("", "o", "ops")) {
            assertThat(Codec.BINARY.read(respondAsCurrentRelease(text.getBytes(UTF_8)), PreviousReply.class))
                    .isEqualTo(Codec.BINARY.read(respondAsPreviousRelease(text.getBytes(UTF_8)), PreviousReply.class));
        }
        assertThat(respondAsCurrentRelease("/web".getBytes(UTF_8)))
                .asString(UTF_8)
                .isEqualTo("scaling of web");
    }

    @Test
    void aReceiverNameIsNotMistakenForAnotherQuery() throws Exception {
        assertThat(new TestReceiver("/web")
                        .sendTo(request -> Optional.of(respondAsCurrentRelease(request)))
                        .map(Reply::error))
                .contains("no /web");
    }
}
