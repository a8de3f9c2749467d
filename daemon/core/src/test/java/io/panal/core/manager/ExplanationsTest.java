package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Finding;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.User;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ServiceText;
import io.panal.api.request.Operation;
import io.panal.core.access.Visibility;
import io.panal.core.health.Problems;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Verifies that the values of a problem's explanation reveal no more than its sentences.
class ExplanationsTest {
    private final FakeCluster cluster = FakeCluster.of(1);

    @ParameterizedTest(name = "stack {0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            deployed | exec: "secret" | true  | true
            viewed   | exec: "secret" | false | false
            viewed   | no command     | false | true
            other    | secret         | false | false
            """)
    void aUserGetsTheValuesOnlyWithTheWholeSentence(
            String stack, String error, boolean seesSecret, boolean isExplained) {
        String labels = ", \"Labels\": {\"com.docker.stack.namespace\": \"%s\"}".formatted(stack);
        Service service = cluster.service(cluster.create(FakeCluster.replicatedSpec(stack + "_web", 0, "web", labels)));

        String response = respondToUser(problemOf(Problem.Subject.of(service), error));

        assertThat(response.contains("secret")).isEqualTo(seesSecret);
        assertThat(response.contains("A_TASK_FAILED")).isEqualTo(isExplained);
    }

    @Test
    void aUserGetsNoValuesOfANodeOrTheSwarm() {
        for (var object : List.of(Problem.Subject.SWARM, new Problem.Subject("node", "node1", "node1"))) {
            assertThat(respondToUser(problemOf(object, "secret")))
                    .contains("has a problem")
                    .doesNotContain("secret", "Explanation");
        }
    }

    @Test
    void aLongCauseIsCutInItsValuesToo() {
        Problem problem = problemOf(Problem.Subject.SWARM, "line\n".repeat(300) + "secret");

        assertThat(problem.cause()).endsWith("...");
        assertThat(problem.explain().reason().sentence()).isEqualTo(problem.cause());
        assertThat(problem.explain().reason().isQuotation()).isFalse();
    }

    private static Problem problemOf(Problem.Subject object, String error) {
        Reason cause = ServiceText.A_TASK_FAILED.with().because(error);
        return Problem.of(object, Finding.warning(Kind.SERVICES, cause, Reason.NONE));
    }

    private String respondToUser(Problem problem) {
        var rights = new User.Rights(false, List.of("viewed"), List.of("deployed"), null, 10);
        var user = new User(new Id<>("ana"), Meta.UNSTAMPED, "ana", rights, new User.Key("", cluster.now), false);
        var visibility = new Visibility(user, rights, cluster.view);
        JsonNode response =
                Codec.JSON.tree(Map.of("Problems", List.of(Problems.restrictExplanation(problem, visibility))));
        assertThat(visibility.filterResponse(Operation.SYSTEM_PROBLEMS, response))
                .isTrue();
        return response.toString();
    }
}
