package io.panal.core.manager;

import static io.panal.core.manager.TenantCluster.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.core.health.Receiver;
import io.panal.core.manager.control.Command;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies which problems a receiver of alerts gets, and which receivers a deployer may add. Nothing is sent.
class ReceiversTest {
    private static final Node LOST = Node.create(new Id<>("lost"), Node.Role.WORKER, "192.0.2.1");
    private static final Node FULL = Node.create(new Id<>("full"), Node.Role.WORKER, "192.0.2.2");
    private static final String SLACK = "https://hooks.slack.com/services/a/b/c";
    private static final String FOR_SHOP = ",'io.panal.alert.format':'json','io.panal.alert.stacks':'shop'";

    private final TenantCluster tenants = new TenantCluster();

    @BeforeEach
    void createStacks() {
        tenants.putUser("ana", "shop", "");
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

    /// Returns the command that creates a secret in the stack `shop`.
    private Command createSecret(String name, String labels, String url) {
        return tenants.command(
                "POST /secrets/create",
                "{%s,'Data':'%s'}"
                        .formatted(
                                TenantCluster.nameAndLabelsJson("shop/" + name, labels),
                                Base64.getEncoder().encodeToString(url.getBytes(StandardCharsets.UTF_8))));
    }

    private Command relabel(String name, String labels) {
        long version = tenants.cluster
                .view
                .secretNamed(name)
                .orElseThrow()
                .meta()
                .version()
                .index();
        return tenants.command(
                "POST /secrets/%s/update?version=%d".formatted(name, version),
                "{%s}".formatted(TenantCluster.nameAndLabelsJson("shop/" + name, labels)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SLACK,
                "https://prod-12.westeurope.logic.azure.com:443/workflows/0a/triggers/manual/paths/invoke?sig=a",
                "https://a.73.environment.api.powerplatform.com/powerautomate/workflows/0a/triggers/manual/paths/invoke",
                "https://discord.com/api/webhooks/1/a-b_c",
                "https://chat.googleapis.com/v1/spaces/A-a/messages?key=a&token=b%3D",
                "https://api.telegram.org/bot1:a-b/sendMessage?chat_id=@news",
                "https://:tk_a@ntfy.sh/swarm"
            })
    void aDeployersReceiverInAHostedChatGetsOnlyItsStack(String url) {
        tenants.assertAccepted("ana", createSecret("shop_chat", FOR_SHOP, url));
        assertThat(selectFor("shop_chat")).isEqualTo("shop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://hooks.slack.com/services/a/b/c",
                "https://hooks.slack.com:8443/services/a/b/c",
                "https://hooks.slack.com.example.test/services/a/b/c",
                "https://hooks.slack.com@example.test/services/a/b/c",
                "https://example.test/hooks.slack.com/services/a/b/c",
                "https://example.test#:a@ntfy.sh/swarm",
                "https://localhost/services/Ta/Bb/c",
                "https://192.0.2.1/",
                "https://[::1]/"
            })
    void aDeployersReceiverHasNoOtherAddress(String url) {
        tenants.assertDenied("ana", createSecret("shop_chat", FOR_SHOP, url), "other than the HTTPS URL of Slack");
        tenants.assertAccepted("ana", createSecret("shop_chat", "", url));
        tenants.assertDenied("ana", relabel("shop_chat", FOR_SHOP), "other than the HTTPS URL of Slack");
    }

    @Test
    void aDeployersReceiverNamesNoOtherStackAndDoesNotPing() {
        tenants.assertAccepted("ana", createSecret("shop_chat", FOR_SHOP, SLACK));
        for (String labels : List.of(
                FOR_SHOP.replace("'shop'", "'shop,bank'"),
                FOR_SHOP.replace("'shop'", "'shop*'"),
                ",'io.panal.alert.format':'json'")) {
            tenants.assertDenied("ana", createSecret("shop_other", labels, SLACK), "anything but its own stack");
            tenants.assertDenied("ana", relabel("shop_chat", labels), "anything but its own stack");
        }
        tenants.assertDenied("ana", relabel("shop_chat", FOR_SHOP.replace("json", "ping")), "the format ping");
    }

    @Test
    void aDeployerHasThreeReceiversAndNoneOfAnAdministrator() {
        tenants.assertAccepted(ADMIN, createSecret("shop_plain", "", SLACK));
        tenants.assertDenied("ana", relabel("shop_plain", FOR_SHOP), "an administrator's secret");
        tenants.assertAccepted(ADMIN, createSecret("shop_ops", FOR_SHOP, SLACK));
        tenants.assertDenied("ana", relabel("shop_ops", ""), "an administrator's receiver");
        tenants.assertDenied("ana", tenants.removeCommand("/secrets/shop_ops"), "an administrator's receiver");

        tenants.assertAccepted("ana", createSecret("shop_a", FOR_SHOP, SLACK));
        tenants.assertAccepted("ana", createSecret("shop_b", FOR_SHOP, SLACK));
        tenants.assertDenied("ana", createSecret("shop_c", FOR_SHOP, SLACK), "more than 3 receivers");
        tenants.assertAccepted("ana", tenants.removeCommand("/secrets/shop_a"));
    }
}
