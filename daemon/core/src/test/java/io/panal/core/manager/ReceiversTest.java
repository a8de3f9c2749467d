package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.core.health.Receiver;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which problems a receiver of alerts gets. Nothing is sent.
class ReceiversTest {
    private static final Node LOST = Node.create(new Id<>("lost"), Node.Role.WORKER, "192.0.2.1");
    private static final Node FULL = Node.create(new Id<>("full"), Node.Role.WORKER, "192.0.2.2");

    private final TenantCluster tenants = new TenantCluster();

    @BeforeEach
    void createStacks() {
        for (String name : List.of("shop/shop_web", "shop-pr-1/shop-pr-1_web", "bank/bank_web")) {
            tenants.assertAccepted(ADMIN, tenants.createCommand(TenantCluster.spec(name, "", "")));
        }
    }

    private Problem.Subject service(String name) {
        return Problem.Subject.of(tenants.cluster.view.serviceNamed(name).orElseThrow());
    }

    /// Returns the causes of the problems that the receiver with this name gets.
    private String selectFor(String name) {
        View view = tenants.cluster.view;
        List<Problem> problems = List.of(
                Problem.of(Problem.Subject.SWARM, Condition.warning(Kind.QUORUM, "swarm", "")),
                Problem.of(Problem.Subject.of(LOST), Condition.critical(Kind.NODES, "lost", "")),
                Problem.of(Problem.Subject.of(FULL), Condition.critical(Kind.DISK, "full", "")),
                Problem.of(service("shop_web"), Condition.critical(Kind.SERVICES, "shop", ""))
                        .withRootCause(Optional.of(LOST)),
                Problem.of(service("shop-pr-1_web"), Condition.warning(Kind.SERVICES, "preview", "")),
                Problem.of(service("bank_web"), Condition.critical(Kind.SERVICES, "bank", "")));
        return new Receiver(view.secretNamed(name).orElseThrow())
                .select(problems, view).stream().map(Problem::cause).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop,shop-pr-*,bank | warning  | swarm lost shop preview bank
            shop                | warning  | swarm lost shop
            shop-*              | warning  | swarm preview
            bank                | warning  | swarm bank
            shop*               | critical | lost shop
                                | warning  | swarm lost full shop preview bank
                                | critical | lost full shop bank
            """)
    void aReceiverGetsItsStacksFromItsSeverityOn(@Nullable String stacks, String severity, String causes) {
        String labels = "'io.panal.alert.format':'json','io.panal.alert.severity':'%s'".formatted(severity)
                + (stacks == null ? "" : ",'io.panal.alert.stacks':'%s'".formatted(stacks));
        tenants.assertAccepted(
                ADMIN,
                tenants.command(
                        "POST /secrets/create", "{'Name':'ops','Data':'eA==','Labels':{%s}}".formatted(labels)));

        assertThat(selectFor("ops")).isEqualTo(causes);
    }
}
