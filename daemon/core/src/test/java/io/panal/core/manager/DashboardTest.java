package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Route;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies which names the served dashboard may have, and that neither services nor workers get its name or key.
class DashboardTest {
    private static final Dashboard DASHBOARD = Dashboard.at("panal.a.test");
    private static final Id<Node> WORKER = new Id<>("node1");

    private final FakeCluster cluster = FakeCluster.of(1);

    private Response serve(Dashboard dashboard) {
        return cluster.submit(new Command.SetDashboard(Optional.of(dashboard)));
    }

    private NetworkOrders.Https ordersOf(Id<Node> node) {
        return cluster.settle()
                .nodes
                .get(node)
                .lastOrders
                .orElseThrow()
                .network()
                .https();
    }

    private void issueCertificate() {
        var issued = new Certificate.Issued(
                "swarm", "pem", "CA", cluster.now.plus(Duration.ofDays(6)), Certificate.Renewal.NEVER);
        cluster.submit(new Command.StoreCertificates(
                List.of(Certificate.forHost(DASHBOARD.name()).withIssued(issued)), List.of()));
    }

    private void assertExcludeEachOther(ServiceSpec spec, Dashboard dashboard, String reason) {
        assertThat(serve(dashboard)).isInstanceOf(Response.Done.class);
        assertThat(cluster.tryCreate(spec).toString()).contains("the dashboard");
        cluster.submit(new Command.SetDashboard(Optional.empty()));
        assertThat(cluster.tryCreate(spec)).isInstanceOf(Response.Done.class);
        assertThat(serve(dashboard).toString()).contains("service 'web'", reason);
        assertThat(cluster.view.dashboard()).isEmpty();
    }

    private Dashboard withUserCertificate() {
        cluster.submit(new Command.CreateSecret(
                new Id<>("key"),
                Codec.JSON.bind(Codec.JSON.tree(Map.of("Name", "key", "Data", "eA==")), Secret.SecretSpec.class)));
        return DASHBOARD.withOptions(List.of(), "key", Dashboard.DEFAULT_IDLE);
    }

    @ParameterizedTest
    @CsvSource({
        "Panal.Test., https://panal.test",
        "https://panal.test:443/, https://panal.test",
        "a.test:8443, https://a.test:8443"
    })
    void theOriginIsSpeltAsByABrowser(String address, String origin) {
        assertThat(Dashboard.at(address).origin()).isEqualTo(origin);
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "https://192.0.2.1:8443/", "::1", "2001:DB8::1", "[2001:db8::1]:443"})
    void anIpAddressIsRefused(String address) {
        assertThatThrownBy(() -> Dashboard.at(address)).hasMessageContaining("is an IP address");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "panal", "*.a.test", "a.test/panal", "a.test:0", "a.test\nb", "default.panal.internal"})
    void onlyASingleWholeNameIsAccepted(String address) {
        assertThatThrownBy(() -> Dashboard.at(address)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            has a route     | "Labels": {"io.panal.https": "PANAL.a.test/shop:80"}
            has a route     | "Labels": {"traefik.enable": "true", "traefik.http.routers.r.rule": "Host(`panal.a.test`)", "traefik.http.services.s.loadbalancer.server.port": "80"}
            publishes 443   | "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 443}]}
            publishes 80    | "EndpointSpec": {"Ports": [{"TargetPort": 80, "PublishedPort": 80, "PublishMode": "host"}]}
            uses secret key | "Labels": {"io.panal.https": "shop.a.test:80", "io.panal.https.certificate": "key"}
            """)
    void nameAndPortsAndKeyAreReservedInBothOrders(String reason, String json) {
        Cluster swarm = cluster.view.cluster().orElseThrow();
        cluster.submit(new Command.UpdateCluster(
                swarm.meta().version().index(),
                swarm.spec().withLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true")),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty())));
        assertExcludeEachOther(
                FakeCluster.replicatedSpec("web", 1, "web:1", ", " + json), withUserCertificate(), reason);
    }

    @Test
    void noServiceMountsTheKey() {
        String imageAndSecret = """
                web:1", "Secrets": [{"SecretID": "key", "SecretName": "key", "File": {"Name": "k", "UID": "0", "GID": "0"}}], "Dir": "/\
                """;
        assertExcludeEachOther(
                FakeCluster.replicatedSpec("web", 1, imageAndSecret), withUserCertificate(), "uses secret");
    }

    @Test
    void aWorkerGetsNoKeyAndClosesTheName() {
        serve(DASHBOARD);
        issueCertificate();

        assertThat(ordersOf(FakeCluster.MANAGER).certificates()).hasSize(1);
        assertThat(ordersOf(FakeCluster.MANAGER).dashboard()).isPresent();
        assertThat(ordersOf(WORKER).certificates()).isEmpty();
        assertThat(ordersOf(WORKER).dashboard()).isEmpty();
        assertThat(ordersOf(WORKER).closed()).map(Route::name).containsExactly(DASHBOARD.name());
    }

    @Test
    void theKeyOfARemovedRouteIsNotUsedAgain() {
        issueCertificate();
        serve(DASHBOARD);

        assertThat(ordersOf(FakeCluster.MANAGER).certificates()).isEmpty();
        assertThat(CertificatePlan.of(cluster.view, cluster.now).obtain()).hasSize(1);
    }

    @Test
    void servingAgainChangesNothing() {
        serve(DASHBOARD);
        issueCertificate();
        long version = cluster.settle().view.version();

        assertThat(serve(DASHBOARD)).isInstanceOf(Response.Done.class);
        assertThat(cluster.view.version()).isEqualTo(version);
    }
}
