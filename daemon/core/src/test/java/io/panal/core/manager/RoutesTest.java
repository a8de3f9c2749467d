package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.route.RouteStatus;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.RouteStatuses;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies which service owns an HTTPS route, which route data the nodes receive, and when a route's certificate
/// is ordered or renewed.
class RoutesTest {
    private static final String ACME_DIRECTORY = "https://ca.example/dir";
    private static final String PORT =
            ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80, \"PublishedPort\": 443}]}";
    private static final String TRAEFIK = """
            , "Labels": {"traefik.enable": "true", "traefik.http.routers.r.rule": "Host(`a.test`)",
            "traefik.http.services.s.loadbalancer.server.port": "80"}""";

    private final FakeCluster cluster = FakeCluster.of(2);

    private static ServiceSpec specWithRoutes(String name, String routes) {
        return specWithRoutes(name, routes, "web:1", "");
    }

    private static ServiceSpec specWithRoutes(String name, String routes, String image, String more) {
        return FakeCluster.replicatedSpec(
                name, 2, image, ", \"Labels\": {\"io.panal.https\": \"%s\"}%s".formatted(routes, more));
    }

    private Response setSwarmLabels(Map<String, String> labels) {
        Cluster now = cluster.view.cluster().orElseThrow();
        var nothing = new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty());
        return cluster.submit(new Command.UpdateCluster(
                now.meta().version().index(), now.spec().withLabels(labels), nothing));
    }

    private NetworkOrders orders() {
        return cluster.settle()
                .nodes
                .get(new Id<Node>("node2"))
                .lastOrders
                .orElseThrow()
                .network();
    }

    private List<String> routesWithBackendCounts() {
        return orders().overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .flatMap(service -> service.routes().stream()
                        .map(route -> route.name() + " " + service.backends().size()))
                .toList();
    }

    private Response store(Certificate next) {
        return cluster.submit(new Command.StoreCertificates(List.of(next), List.of()));
    }

    private CertificatePlan certificatePlanAfter(Duration later) {
        return CertificatePlan.of(cluster.view, cluster.now.plus(later));
    }

    private Id<Service> deployWithPublicDomain() {
        setSwarmLabels(Map.of(Label.HTTPS_DIRECTORY.key(), ACME_DIRECTORY, Label.HTTPS_ACCEPTED.key(), ACME_DIRECTORY));
        return cluster.create(specWithRoutes("shop", "shop.example.com:80"));
    }

    private Certificate issuedCertificate() {
        var renewal = new Certificate.Renewal(
                Optional.of(cluster.now.plus(Duration.ofDays(4))), Optional.of(cluster.now.plus(Duration.ofHours(6))));
        return Certificate.forHost("shop.example.com")
                .withIssued(new Certificate.Issued(
                        ACME_DIRECTORY, "pem", "CA", cluster.now.plus(Duration.ofDays(6)), renewal));
    }

    @Test
    void aRouteBelongsToOneServiceUntilItIsReleased() {
        Id<Service> web = cluster.create(specWithRoutes("web", "a.test:80"));
        cluster.create(specWithRoutes("api", "a.test/api:80"));
        assertThat(routesWithBackendCounts()).containsExactly("a.test 2", "a.test/api 2");
        assertThat(cluster.tryCreate(specWithRoutes("other", "b.test:80,A.test:81"))
                        .toString())
                .contains("route a.test is already in use by service 'web'");

        cluster.update(web, FakeCluster.replicatedSpec("web", 2, "web:1"));

        assertThat(routesWithBackendCounts()).containsExactly("a.test/api 2");
        assertThat(cluster.tryCreate(specWithRoutes("other", "a.test:81"))).isInstanceOf(Response.Done.class);
    }

    @Test
    void ordersStateWhetherARouteWithoutBackendsAwaitsATask() {
        Supplier<List<String>> awaiting = () -> orders().overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .filter(NetworkOrders.BalancedService::awaitsTask)
                .map(NetworkOrders.BalancedService::name)
                .toList();
        cluster.create(specWithRoutes("web", "a.test:80"));
        cluster.create(
                FakeCluster.replicatedSpec("off", 0, "web:1", ", \"Labels\": {\"io.panal.https\": \"b.test:80\"}"));
        assertThat(awaiting.get()).isEmpty();

        cluster.view.nodes().all().forEach(node -> cluster.updateNode(node.id(), Node.Availability.DRAIN));

        assertThat(awaiting.get()).containsExactly("web");
    }

    @Test
    void aChangeOfOnlyThePortAppliesToRunningTasks() {
        Id<Service> web = cluster.create(specWithRoutes("web", "a.test:80"));
        cluster.settle().update(web, specWithRoutes("web", "a.test:81"));

        assertThat(orders().overlays().getFirst().services().getFirst().backends())
                .map(task -> task.port(new Route("a.test", "", 81)))
                .containsExactly(81, 81);
    }

    @Test
    void theFirstPublishedPortReplacesTasksAsWithoutARoute() {
        Supplier<List<Boolean>> forRoutes = () -> cluster.settle().view.tasks().all().stream()
                .filter(task -> task.isDesired())
                .map(task -> task.networksAttachments().getFirst().forRoutes())
                .toList();
        Id<Service> web = cluster.create(specWithRoutes("web", "a.test:80"));
        assertThat(forRoutes.get()).containsExactly(true, true);

        cluster.update(web, specWithRoutes("web", "a.test:80", "web:1", PORT.replace("443", "8000")));

        assertThat(forRoutes.get()).containsExactly(false, false);
    }

    @Test
    void aRouteStaysReservedWhileARollbackMayRestoreIt() {
        String rollsBack = ", \"UpdateConfig\": {\"FailureAction\": \"rollback\", \"Monitor\": 60000000000}";
        Id<Service> web = cluster.create(specWithRoutes("web", "a.test:80", "web:1", rollsBack));
        cluster.settle().update(web, specWithRoutes("web", "b.test:80", "web:2", rollsBack));

        assertThat(cluster.tryCreate(specWithRoutes("other", "a.test:80")).toString())
                .contains("in use by service 'web'");
        assertThat(cluster.advance(Duration.ofMinutes(3)).tryCreate(specWithRoutes("other", "a.test:80")))
                .isInstanceOf(Response.Done.class);
    }

    @Test
    void noLetsEncryptCertificateIsOrderedForALocalDomain() {
        cluster.create(specWithRoutes("web", "shop.local:80"));
        setSwarmLabels(
                Map.of(Label.HTTPS_ACCEPTED.key(), cluster.view.httpsSettings().directory()));
        assertThat(certificatePlanAfter(Duration.ZERO).obtain()).isEmpty();

        setSwarmLabels(Map.of(Label.HTTPS_DIRECTORY.key(), ACME_DIRECTORY, Label.HTTPS_ACCEPTED.key(), ACME_DIRECTORY));

        assertThat(certificatePlanAfter(Duration.ZERO).obtain()).hasSize(1);
    }

    @Test
    void routesAndTheirPortsExcludeEachOther() {
        Id<Service> proxy = cluster.create(FakeCluster.replicatedSpec("proxy", 1, "proxy", PORT));
        assertThat(cluster.tryCreate(specWithRoutes("web", "a.test:80")).toString())
                .contains("service 'proxy' publishes 443");

        cluster.submit(new Command.RemoveService(proxy));
        cluster.create(specWithRoutes("web", "a.test:80"));

        assertThat(cluster.tryCreate(FakeCluster.replicatedSpec("proxy", 1, "proxy", PORT))
                        .toString())
                .contains("port '443' is already in use by routes");
    }

    @Test
    void traefikLabelsCanBeEnabledOnlyWithoutRouteConflicts() {
        cluster.create(FakeCluster.replicatedSpec("blog", 2, "blog", TRAEFIK));
        Id<Service> twin = cluster.create(FakeCluster.replicatedSpec("twin", 1, "blog", TRAEFIK));
        assertThat(setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"))
                        .toString())
                .contains("in use by service 'twin'");
        assertThat(routesWithBackendCounts()).isEmpty();

        cluster.submit(new Command.RemoveService(twin));
        setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(routesWithBackendCounts()).containsExactly("a.test 2");

        setSwarmLabels(Map.of());
        assertThat(routesWithBackendCounts()).isEmpty();
    }

    @Test
    void aPathProtectedByAMiddlewareDoesNotFallThroughToAnotherService() {
        setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        String guarded = TRAEFIK.replace(
                "`)\",", "`) && PathPrefix(`/admin`)\", \"traefik.http.routers.r.middlewares\": \"auth\",");
        Supplier<List<String>> closed =
                () -> orders().https().closed().stream().map(Route::name).toList();
        Id<Service> blog = cluster.create(FakeCluster.replicatedSpec("blog", 1, "blog", TRAEFIK));
        assertThat(closed.get()).isEmpty();

        Id<Service> admin = cluster.create(FakeCluster.replicatedSpec("admin", 1, "blog", guarded));
        assertThat(closed.get()).containsExactly("a.test/admin*");

        cluster.submit(new Command.RemoveService(admin));
        assertThat(closed.get()).isEmpty();
        cluster.create(FakeCluster.replicatedSpec("admin", 1, "blog", guarded));
        cluster.submit(new Command.RemoveService(blog));
        assertThat(closed.get()).as("without another service").isEmpty();
        cluster.create(FakeCluster.replicatedSpec("blog", 1, "blog", TRAEFIK));
        assertThat(routesWithBackendCounts()).containsExactly("a.test 1");
        cluster.create(FakeCluster.replicatedSpec("vague", 1, "blog", guarded.replace("PathPrefix", "PathRegexp")));
        assertThat(routesWithBackendCounts())
                .as("if nobody knows which paths it protects")
                .isEmpty();
    }

    @Test
    void aRouteIsUpdatedWhenItsSharedMiddlewareOrAuthServiceChanges() {
        setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        Supplier<String> servicesInOrders = () -> orders().overlays().getFirst().services().stream()
                .map(service -> service.name()
                        + service.proxyPorts()
                        + service.backends().size()
                        + service.routes())
                .toList()
                .toString();
        cluster.create(FakeCluster.replicatedSpec(
                "blog",
                1,
                "blog",
                TRAEFIK.replace("\"80\"", "\"80\", \"traefik.http.routers.r.middlewares\": \"sso\"")));
        Id<Service> login = cluster.create(FakeCluster.replicatedSpec("login", 1, "login"));
        assertThat(routesWithBackendCounts()).isEmpty();

        Id<Service> shared = cluster.create(FakeCluster.replicatedSpec("shared", 0, "any", """
                , "Labels": {"traefik.enable": "true", "traefik.http.middlewares.sso.forwardauth.address": "http://login:4180"}"""));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(servicesInOrders.get()).contains("service=login", "login[4180]1");
        assertThat(RouteStatuses.all(cluster.view))
                .extracting(RouteStatus::problem)
                .containsExactly("");

        cluster.submit(new Command.RemoveService(login));
        assertThat(servicesInOrders.get()).contains("ForwardAuth").doesNotContain("service=login");
        assertThat(RouteStatuses.all(cluster.view).getFirst().problem())
                .contains("the auth service login is not found");
        cluster.submit(new Command.RemoveService(shared));
        assertThat(routesWithBackendCounts()).isEmpty();
    }

    @Test
    void nothingIsOrderedBeforeTheTermsOfThisDirectoryAreAccepted() {
        deployWithPublicDomain();
        assertThat(certificatePlanAfter(Duration.ZERO).obtain()).hasSize(1);

        setSwarmLabels(Map.of(Label.HTTPS_ACCEPTED.key(), ACME_DIRECTORY));

        assertThat(certificatePlanAfter(Duration.ZERO).obtain()).isEmpty();
    }

    @Test
    void aCertificateIsRenewedAtTheCasSuggestedTimeEvenByANewLeader() {
        deployWithPublicDomain();
        Certificate first = issuedCertificate();
        store(first);
        cluster.changeLeader();

        assertThat(store(first)).as("by a former leader").isInstanceOf(Response.OutOfSequence.class);
        assertThat(orders().https().certificates())
                .containsExactly(new NetworkOrders.ServedCertificate("shop.example.com", "pem"));
        assertThat(certificatePlanAfter(Duration.ofHours(5)).inquire()).isEmpty();
        assertThat(certificatePlanAfter(Duration.ofDays(3)).inquire()).hasSize(1);
        assertThat(certificatePlanAfter(Duration.ofDays(3)).obtain()).isEmpty();
        assertThat(certificatePlanAfter(Duration.ofDays(4)).obtain()).hasSize(1);
    }

    @Test
    void anUnusedCertificateIsRemovedFromNodesButStoredUntilItExpires() {
        Id<Service> shop = deployWithPublicDomain();
        store(issuedCertificate());

        cluster.submit(new Command.RemoveService(shop));

        assertThat(orders().https().certificates()).isEmpty();
        assertThat(certificatePlanAfter(Duration.ofDays(5)).forget()).isEmpty();
        assertThat(certificatePlanAfter(Duration.ofDays(6)).forget()).hasSize(1);
    }

    @ParameterizedTest(name = "refused by the authority: {0}")
    @CsvSource({"false, 5 10 20 40 80 160 320 640 900 900", "true, 120 240 480 960 1920 3840 7680 15360 21600 21600"})
    void eachFailedCertificateOrderDoublesTheBackoff(boolean isCounted, String seconds) {
        deployWithPublicDomain();
        Instant now = cluster.now;
        List<String> waits = new ArrayList<>();
        while (waits.size() < 10) {
            store(CertificatePlan.of(cluster.view, now)
                    .obtain()
                    .getFirst()
                    .recordFailure("no", isCounted, now, Optional.empty()));
            Instant next = CertificatePlan.of(cluster.view, now).askAgain().orElseThrow();
            waits.add(Long.toString(Duration.between(now, next).toSeconds()));
            now = next;
        }
        assertThat(String.join(" ", waits)).isEqualTo(seconds);
    }

    @Test
    void aCertificateIssuedWhileTheClockWasAheadIsReissued() {
        cluster.create(specWithRoutes("web", "a.test:80"));
        Instant made = cluster.now.plus(Duration.ofDays(100));
        var renewal = new Certificate.Renewal(Optional.of(made.plus(Duration.ofDays(60))), Optional.empty());
        store(Certificate.forHost("a.test")
                .withIssued(new Certificate.Issued(
                        "swarm", "pem", "this swarm", made.plus(CertificatePlan.LOCAL_VALIDITY), renewal)));

        assertThat(certificatePlanAfter(Duration.ofDays(100)).obtain()).isEmpty();
        assertThat(certificatePlanAfter(Duration.ZERO).obtain()).hasSize(1);
    }

    @Test
    void aChangeOfAGuardNamesTheNodesThatLackIt() {
        String labels = ", \"Labels\": {\"io.panal.https\": \"a.test:80\", \"io.panal.https.allow\": \"192.0.2.7\"}";
        Id<Service> web = cluster.create(specWithRoutes("web", "a.test:80"));
        FakeNode away = cluster.settle().nodes.get(new Id<Node>("node2"));
        away.isUp = false;
        cluster.advance(Duration.ofMinutes(1));

        assertThat(cluster.update(web, FakeCluster.replicatedSpec("web", 2, "web:1", labels))
                        .toString())
                .contains("the new guards do not reach %s now".formatted(away.description.hostname()));
        assertThat(cluster.update(web, FakeCluster.replicatedSpec("web", 3, "web:1", labels)))
                .isInstanceOfSatisfying(
                        Response.Done.class, done -> assertThat(done.warnings()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PathPrefix(`/api`)",
                "Host(`a.test`) && Path(`/++api++`)",
                "Host(`a.test`) && PathPrefix(`/a`) && !Path(`/a/b`)"
            })
    void aRuleWithoutAHostOrWithOddPathsServesBesideAnother(String rule) {
        setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        ServiceSpec blog = FakeCluster.replicatedSpec("blog", 1, "blog", TRAEFIK);
        ServiceSpec api = FakeCluster.replicatedSpec("api", 1, "api", TRAEFIK.replace("Host(`a.test`)", rule));
        cluster.create(blog);
        cluster.create(api);
        assertThat(routesWithBackendCounts()).hasSize(2);
        assertThat(RouteStatuses.all(cluster.view))
                .extracting(RouteStatus::problem)
                .containsExactly("", "");
    }

    @ParameterizedTest
    @CsvSource({
        "/admin, 1000, lan, false",
        "/, 1000, lan, false",
        "/admin, 1000, auth@file, false",
        "/admin, 1, lan, true",
        "/other, 1000, lan, true",
        "/, 1000, redirect@file, true"
    })
    void aGuardWithoutAHostThatComesFirstIsNotBypassed(String path, int priority, String middleware, boolean isServed) {
        setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        cluster.create(
                FakeCluster.replicatedSpec("blog", 1, "blog", TRAEFIK.replace("`)", "`) && PathPrefix(`/admin`)")));
        cluster.create(FakeCluster.replicatedSpec("gate", 1, "gate", """
                , "Labels": {"traefik.enable": "true", "traefik.http.services.gate.loadbalancer.server.port": "80",
                 "traefik.http.routers.gate.rule": "PathPrefix(`%s`)", "traefik.http.routers.gate.priority": "%d",
                 "traefik.http.routers.gate.middlewares": "%s",
                 "traefik.http.middlewares.lan.ipallowlist.sourcerange": "10.9.0.0/16"}
                """.formatted(path, priority, middleware)));

        assertThat(routesWithBackendCounts().stream().anyMatch(route -> route.startsWith("a.test")))
                .isEqualTo(isServed);
    }

    @Test
    void aRouterOfAFileGivesAServiceWithoutLabelsARouteAndReservesItsName() {
        var router = RouteClaim.Router.of(Map.of("rule", "Host(`a.test`)"), 80, false);
        var files = new TraefikFiles(
                Map.of(), Map.of("x@file", router), Map.of(), Map.of(), Map.of(), "", false, Map.of("x@file", "web"));
        cluster.submit(new Command.CreateSecret(
                new Id<>("files"),
                Codec.JSON.bind(
                        Codec.JSON.tree(Map.of("Name", "files", "Data", files.secretData())),
                        Secret.SecretSpec.class)));
        cluster.create(FakeCluster.replicatedSpec("web", 2, "web:1"));
        assertThat(routesWithBackendCounts()).isEmpty();

        setSwarmLabels(Map.of(Label.HTTPS_TRAEFIK_FILES.key(), "files"));
        cluster.advance(Duration.ofSeconds(20));

        assertThat(routesWithBackendCounts()).containsExactly("a.test 2");
        assertThat(certificatePlanAfter(Duration.ZERO).obtain()).hasSize(1);
        assertThat(cluster.tryCreate(specWithRoutes("other", "a.test:80")).toString())
                .contains("in use by service 'web'");
        setSwarmLabels(Map.of());
        assertThat(routesWithBackendCounts()).isEmpty();
    }
}
