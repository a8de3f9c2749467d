package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.User;
import io.panal.api.request.Query;
import io.panal.api.route.RouteStatus;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.FakeKeys;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.HostCertificates;
import io.panal.core.route.RouteStatuses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies which names a wildcard certificate serves, and what is ordered for the others.
class WildcardCertificatesTest {
    private static final String WILDCARD = "*.example.com";
    private static final String TRAEFIK = """
            "traefik.enable": "true", "traefik.http.routers.r.rule": "Host(`a.example.com`)",
            "traefik.http.services.s.loadbalancer.server.port": "80",
            "traefik.http.routers.r.tls.domains[0].main": "example.com",
            "traefik.http.routers.r.tls.domains[0].sans": "*.Example.com, *.unused.example.com"
            """;

    private final FakeCluster cluster = FakeCluster.of(1);

    @BeforeEach
    void configureZone() {
        createSecret("dns");
        createSecret("own");
        set(Label.HTTPS_ACCEPTED.key(), cluster.view.httpsSettings().directory());
        set(Label.HTTPS_DNS.keyFor("example.com"), "dns");
        set(Label.HTTPS_TRAEFIK_LABELS.key(), "true");
    }

    private void createSecret(String name) {
        cluster.submit(new Command.CreateSecret(
                new Id<>(name),
                Codec.JSON.bind(Codec.JSON.tree(Map.of("Name", name, "Data", "eA==")), Secret.SecretSpec.class)));
    }

    /// Sets a label of the swarm, or removes it if the value is empty.
    private Response set(String label, String value) {
        Cluster swarm = cluster.view.cluster().orElseThrow();
        Map<String, String> labels = new TreeMap<>(swarm.spec().labels());
        labels.compute(label, (_, _) -> value.isEmpty() ? null : value);
        return cluster.submit(new Command.UpdateCluster(
                swarm.meta().version().index(),
                swarm.spec().withLabels(labels),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty())));
    }

    private static ServiceSpec spec(String name, String labels) {
        return FakeCluster.replicatedSpec(name, 1, "web", ", \"Labels\": {%s}".formatted(labels));
    }

    private static String routes(String hosts) {
        return "\"io.panal.https\": \"%s:80\"".formatted(hosts.replace(" ", ":80,"));
    }

    private static String withOwnCertificate(String hosts) {
        return routes(hosts) + ", \"io.panal.https.certificate\": \"own\"";
    }

    private CertificatePlan.Job job(String name) {
        return HostCertificates.of(cluster.view).find(name).orElseThrow();
    }

    private void store(Certificate next) {
        assertThat(cluster.submit(new Command.StoreCertificates(List.of(next), List.of())))
                .isInstanceOf(Response.Done.class);
    }

    /// Stores a certificate whose PEM is its name.
    private void issue(String name) {
        var renewal = new Certificate.Renewal(Optional.of(cluster.now.plus(Duration.ofDays(60))), Optional.empty());
        store(job(name)
                .present()
                .withIssued(new Certificate.Issued(
                        job(name).source().key(), name, "CA", cluster.now.plus(Duration.ofDays(90)), renewal)));
    }

    private List<String> dueAfter(int days) {
        return CertificatePlan.of(cluster.view, cluster.now.plus(Duration.ofDays(days))).obtain().stream()
                .map(job -> job.present().host())
                .toList();
    }

    private Map<String, String> served() {
        return cluster
                .settle()
                .nodes
                .get(new Id<Node>("node1"))
                .lastOrders
                .orElseThrow()
                .network()
                .https()
                .certificates()
                .stream()
                .collect(Collectors.toMap(NetworkOrders.ServedCertificate::host, NetworkOrders.ServedCertificate::pem));
    }

    @ParameterizedTest
    @ValueSource(strings = {"route", "setting", "tls.domains"})
    void aWildcardServesTheNamesDirectlyBelowIt(String origin) {
        cluster.create(spec("web", routes("b.example.com example.com x.b.example.com")));
        assertThat(dueAfter(0)).as("unasked").doesNotContain(WILDCARD);
        switch (origin) {
            case "route" -> cluster.create(spec("any", routes(WILDCARD)));
            case "setting" -> set(Label.HTTPS_WILDCARDS.key(), WILDCARD);
            default -> cluster.create(spec("blog", TRAEFIK));
        }
        assertThat(dueAfter(0)).containsExactly(WILDCARD, "example.com", "x.b.example.com");

        issue(WILDCARD);

        assertThat(served())
                .containsEntry("b.example.com", WILDCARD)
                .doesNotContainKeys("example.com", "x.b.example.com");
        assertThat(RouteStatuses.all(cluster.view))
                .filteredOn(route -> route.name().equals("b.example.com"))
                .extracting(RouteStatus::issuer)
                .containsExactly("CA");
        assertThat(job("b.example.com").present().host()).isEqualTo(WILDCARD);
    }

    @Test
    void withoutAZoneTraefiksNamesGetSeparateCertificates() {
        set(Label.HTTPS_DNS.keyFor("example.com"), "");
        cluster.create(spec("blog", TRAEFIK));

        assertThat(dueAfter(0)).containsExactly("a.example.com");
    }

    @Test
    void aNameKeepsAndRenewsItsCertificateUntilTheWildcardIsIssued() {
        cluster.create(spec("web", routes("a.example.com")));
        issue("a.example.com");
        set(Label.HTTPS_WILDCARDS.key(), WILDCARD);
        assertThat(served()).isEqualTo(Map.of("a.example.com", "a.example.com"));
        assertThat(dueAfter(61)).containsExactly(WILDCARD, "a.example.com");

        issue(WILDCARD);

        assertThat(served()).isEqualTo(Map.of("a.example.com", WILDCARD));
        assertThat(dueAfter(61)).containsExactly(WILDCARD);
    }

    @ParameterizedTest(name = "{0} names, zone {1}: {2} orders")
    @CsvSource({"10, example.com, 10", "11, example.com, 0", "11, example.org, 11"})
    void afterAFailureOfTheWildcardOnlyAFewNamesOrderSeparately(int names, String zone, int orders) {
        set(Label.HTTPS_DNS.keyFor("example.com"), "");
        set(Label.HTTPS_DNS.keyFor(zone), "dns");
        set(Label.HTTPS_WILDCARDS.key(), WILDCARD);
        cluster.create(spec(
                "web",
                routes(IntStream.range(0, names)
                        .mapToObj("n%d.example.com"::formatted)
                        .collect(Collectors.joining(" ")))));

        store(job(WILDCARD).recordFailure("no", true, cluster.now, Optional.empty()));

        assertThat(dueAfter(0)).hasSize(orders);
        assertThat(dueAfter(1)).contains(WILDCARD);
        assertThat(Problems.of(new Observation(cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO))
                        .toString())
                .contains(WILDCARD);
        assertThat(RouteStatuses.all(cluster.view).getFirst().problem().startsWith(WILDCARD + ": no"))
                .isEqualTo(orders == 0);
    }

    @Test
    void theDashboardAndANameWithTheUsersCertificateStaySeparate() {
        set(Label.HTTPS_WILDCARDS.key(), WILDCARD);
        cluster.create(spec("web", routes("a.example.com")));
        cluster.create(spec("own", withOwnCertificate("own.example.com")));
        cluster.submit(new Command.SetDashboard(Optional.of(Dashboard.at("panal.example.com"))));

        issue(WILDCARD);

        assertThat(served()).containsOnlyKeys("a.example.com");
        assertThat(dueAfter(0)).containsExactly("own.example.com", "panal.example.com");
    }

    @Test
    void theUsersWildcardServesOnlyNamesThatHaveNoCertificateOfACa() {
        cluster.create(spec("web", routes("old.example.com new.example.com")));
        issue("old.example.com");
        cluster.create(spec("any", withOwnCertificate(WILDCARD)));

        issue(WILDCARD);

        assertThat(served())
                .containsEntry("old.example.com", "old.example.com")
                .containsEntry("new.example.com", WILDCARD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeployerChoosesNoCertificateForOtherServices(boolean isByTraefik) {
        var grants = new User.Grants(List.of(WILDCARD), List.of(), List.of(), List.of("own"), List.of());
        var ana = new Id<User>("ana");
        var rights = new User.Rights(false, List.of(), List.of("shop"), grants, 10);
        cluster.submit(new Command.PutUser(
                new User(ana, Meta.UNSTAMPED, "ana", rights, new User.Key("key", cluster.now.plusSeconds(9999)), false),
                0));
        cluster.create(spec("bank", routes("bank.example.com")));
        String body = """
                {"Name": "shop_web", "Labels": {"com.docker.stack.namespace": "shop", %s},
                 "TaskTemplate": {"ContainerSpec": {"Image": "web"}}}""".formatted(isByTraefik ? TRAEFIK : withOwnCertificate(WILDCARD));
        var submit = (ApiResult.Submit) new ClusterApi(() -> "shop", new FakeKeys())
                .handle(
                        new ApiRequest("POST", "/services/create", Query.parse(""), body, ""),
                        cluster.view,
                        new SwarmStanding.Manager(FakeCluster.MANAGER, Optional.of(FakeCluster.MANAGER)));

        Command create = ((Command.CreateService) submit.command())
                .withDeployment(Deployment.NONE.withAuthor(new Deployment.Author("ana", true)));
        assertThat(cluster.submit(new Command.OfUser(ana, create))).isInstanceOf(Response.Done.class);

        assertThat(job("bank.example.com").present().host()).isEqualTo("bank.example.com");
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.com", "*.com", "*.*.example.com", "*.example..com"})
    void theSettingTakesOnlyWildcards(String name) {
        assertThat(set(Label.HTTPS_WILDCARDS.key(), name).toString()).contains(Label.HTTPS_WILDCARDS.key());
        assertThat(cluster.view.httpsSettings().wildcards()).isEmpty();
    }

    @Test
    void anOrdersRecordIsRemovedBeforeAnotherCertificateReplacesIt() {
        cluster.create(spec("web", routes("a.example.com")));
        var record = new Certificate.TxtRecord("_acme-challenge.a.example.com.", "value", "example.com");
        var order = new Certificate.Order(job("a.example.com").source().key(), "url", "keys", "", Optional.of(record));
        store(job("a.example.com").present().withOrder(Optional.of(order)));
        assertThat(job("a.example.com").present().withImmediateRenewal().order())
                .as("renew without a failure")
                .contains(order);

        cluster.create(spec("api", withOwnCertificate("a.example.com/api")));

        assertThat(CertificatePlan.of(cluster.view, cluster.now).abandon()).hasSize(1);
        assertThat(dueAfter(0)).isEmpty();
    }
}
