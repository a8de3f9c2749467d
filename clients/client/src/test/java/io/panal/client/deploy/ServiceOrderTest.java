package io.panal.client.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Label;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the order in which a deployment sends its services.
class ServiceOrderTest {
    /// Each service is written as `NAME` or `NAME>DEPENDENCY`.
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            web>migrate migrate>db db cache | db cache, migrate, web
            web>unchanged                   | web
            a>b b>a                         | a b
            """)
    void aServiceFollowsItsDependencies(String services, String expected) {
        var order = new ServiceOrder(
                Stream.of(services.split(" ")).map(ServiceOrderTest::toStep).toList());
        List<String> rounds = new ArrayList<>();

        while (!order.isEmpty()) {
            List<DeploymentStep> steps = order.next();
            rounds.add(steps.stream().map(step -> step.spec().text("Name")).collect(Collectors.joining(" ")));
            order.advance(steps.stream()
                    .map(step -> new StepOutcome(step, JsonObject.empty(), Optional.empty()))
                    .toList());
        }

        assertThat(String.join(", ", rounds)).isEqualTo(expected);
    }

    @Test
    void aRefusedServiceHoldsItsDependentsBack() {
        DeploymentStep migrate = toStep("migrate");
        var order = new ServiceOrder(List.of(toStep("web>migrate"), migrate));

        var refusal = new StepOutcome(migrate, JsonObject.empty(), Optional.of(new IOException("refused")));

        assertThat(order.advance(List.of(refusal))).isFalse();
        assertThat(order.next()).containsExactly(migrate);
    }

    private static DeploymentStep toStep(String text) {
        String[] names = text.split(">");
        JsonObject spec = JsonObject.empty().put("Name", names[0]);
        if (names.length > 1) {
            spec.make("Labels")
                    .put(Label.DEPENDS_ON.key(), "{\"%s\": {\"condition\": \"service_started\"}}".formatted(names[1]));
        }
        return new DeploymentStep.Create(new ServiceSpecView(spec));
    }
}
