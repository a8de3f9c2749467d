package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.MixedReleases;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Certificate;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikFiles;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.RouteStatus;
import io.panal.core.route.Routes;
import io.panal.core.store.Batch;
import io.panal.core.store.View;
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

/// Who has a route, what nodes learn of it, and when its certificate is due.
class RoutesTest {
    private static final String DIRECTORY = "https://ca.example/dir";
    private static final String PORT =
            ", \"EndpointSpec\": {\"Ports\": [{\"TargetPort\": 80, \"PublishedPort\": 443}]}";
    private static final String TRAEFIK = """
            , "Labels": {"traefik.enable": "true", "traefik.http.routers.r.rule": "Host(`a.test`)",
            "traefik.http.services.s.loadbalancer.server.port": "80"}""";

    private final FakeCluster cluster = FakeCluster.of(2);

    private static ServiceSpec routed(String name, String routes) {
        return routed(name, routes, "web:1", "");
    }

    private static ServiceSpec routed(String name, String routes, String image, String more) {
        return FakeCluster.replicated(
                name, 2, image, ", \"Labels\": {\"io.panal.https\": \"%s\"}%s".formatted(routes, more));
    }

    private Response set(Map<String, String> labels) {
        Cluster now = cluster.view.cluster().orElseThrow();
        var nothing = new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty());
        return cluster.ask(new Command.UpdateCluster(
                now.meta().version().index(), now.spec().withLabels(labels), nothing));
    }

    private NetworkOrders orders() {
        return cluster.settle()
                .nodes
                .get(new Id<Node>("node2"))
                .told
                .orElseThrow()
                .network();
    }

    private List<String> served() {
        return orders().overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .flatMap(service -> service.routes().stream()
                        .map(route -> route.name() + " " + service.backends().size()))
                .toList();
    }

    private Response store(Certificate next) {
        return cluster.ask(new Command.StoreCertificates(List.of(next), List.of()));
    }

    private CertificatePlan plan(Duration later) {
        return CertificatePlan.of(cluster.view, cluster.now.plus(later));
    }

    private Id<Service> publicName() {
        set(Map.of(Label.HTTPS_DIRECTORY.key(), DIRECTORY, Label.HTTPS_ACCEPTED.key(), DIRECTORY));
        return cluster.create(routed("shop", "shop.example.com:80"));
    }

    private Certificate issued() {
        var renewal = new Certificate.Renewal(
                Optional.of(cluster.now.plus(Duration.ofDays(4))), Optional.of(cluster.now.plus(Duration.ofHours(6))));
        return Certificate.requested("shop.example.com")
                .received(
                        new Certificate.Issued(DIRECTORY, "pem", "CA", cluster.now.plus(Duration.ofDays(6)), renewal));
    }

    @Test
    void aRouteHasOneOwnerUntilThatGivesItUp() {
        Id<Service> web = cluster.create(routed("web", "a.test:80"));
        cluster.create(routed("api", "a.test/api:80"));
        assertThat(served()).containsExactly("a.test 2", "a.test/api 2");
        assertThat(cluster.tryCreate(routed("other", "b.test:80,A.test:81")).toString())
                .contains("route a.test is already in use by service 'web'");

        cluster.update(web, FakeCluster.replicated("web", 2, "web:1"));

        assertThat(served()).containsExactly("a.test/api 2");
        assertThat(cluster.tryCreate(routed("other", "a.test:81"))).isInstanceOf(Response.Done.class);
    }

    @Test
    void nodesLearnWhetherARouteWithoutTasksWillGetOne() {
        Supplier<List<String>> awaiting = () -> orders().overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .filter(NetworkOrders.BalancedService::awaitsTask)
                .map(NetworkOrders.BalancedService::name)
                .toList();
        cluster.create(routed("web", "a.test:80"));
        cluster.create(FakeCluster.replicated("off", 0, "web:1", ", \"Labels\": {\"io.panal.https\": \"b.test:80\"}"));
        assertThat(awaiting.get()).isEmpty();

        cluster.view.nodes().all().forEach(node -> cluster.updateNode(node.id(), Node.Availability.DRAIN));

        assertThat(awaiting.get()).containsExactly("web");
    }

    @Test
    void aChangeOfThePortAloneCountsForTheTasksThatRun() {
        Id<Service> web = cluster.create(routed("web", "a.test:80"));
        cluster.settle().update(web, routed("web", "a.test:81"));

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
        Id<Service> web = cluster.create(routed("web", "a.test:80"));
        assertThat(forRoutes.get()).containsExactly(true, true);

        cluster.update(web, routed("web", "a.test:80", "web:1", PORT.replace("443", "8000")));

        assertThat(forRoutes.get()).containsExactly(false, false);
    }

    @Test
    void aRouteStaysTakenWhileARollbackMayBringItBack() {
        String rollsBack = ", \"UpdateConfig\": {\"FailureAction\": \"rollback\", \"Monitor\": 60000000000}";
        Id<Service> web = cluster.create(routed("web", "a.test:80", "web:1", rollsBack));
        cluster.settle().update(web, routed("web", "b.test:80", "web:2", rollsBack));

        assertThat(cluster.tryCreate(routed("other", "a.test:80")).toString()).contains("in use by service 'web'");
        assertThat(cluster.advance(Duration.ofMinutes(3)).tryCreate(routed("other", "a.test:80")))
                .isInstanceOf(Response.Done.class);
    }

    @Test
    void letsEncryptIsNotAskedForANameOfAHomeNetwork() {
        cluster.create(routed("web", "shop.local:80"));
        set(Map.of(Label.HTTPS_ACCEPTED.key(), cluster.view.httpsSettings().directory()));
        assertThat(plan(Duration.ZERO).obtain()).isEmpty();

        set(Map.of(Label.HTTPS_DIRECTORY.key(), DIRECTORY, Label.HTTPS_ACCEPTED.key(), DIRECTORY));

        assertThat(plan(Duration.ZERO).obtain()).hasSize(1);
    }

    @Test
    void routesAndTheirPortsExcludeEachOther() {
        Id<Service> proxy = cluster.create(FakeCluster.replicated("proxy", 1, "proxy", PORT));
        assertThat(cluster.tryCreate(routed("web", "a.test:80")).toString()).contains("service 'proxy' publishes 443");

        cluster.ask(new Command.RemoveService(proxy));
        cluster.create(routed("web", "a.test:80"));

        assertThat(cluster.tryCreate(FakeCluster.replicated("proxy", 1, "proxy", PORT))
                        .toString())
                .contains("port '443' is already in use by routes");
    }

    @Test
    void traefiksLabelsAreSwitchedOnOnlyWithoutAClash() {
        cluster.create(FakeCluster.replicated("blog", 2, "blog", TRAEFIK));
        Id<Service> twin = cluster.create(FakeCluster.replicated("twin", 1, "blog", TRAEFIK));
        assertThat(set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true")).toString())
                .contains("in use by service 'twin'");
        assertThat(served()).isEmpty();

        cluster.ask(new Command.RemoveService(twin));
        set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(served()).containsExactly("a.test 2");

        set(Map.of());
        assertThat(served()).isEmpty();
    }

    @Test
    void anOlderNodeGetsNeitherNewRulesNorTraefiksFiles() {
        set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        ServiceSpec spec = FakeCluster.replicated(
                "blog",
                1,
                "blog",
                TRAEFIK.replace(
                        "\"80\"",
                        "\"80\", \"traefik.http.routers.r.middlewares\": \"p\", \"traefik.http.middlewares.p.addprefix.prefix\": \"/p\""));
        cluster.create(spec);
        assertThat(served()).containsExactly("a.test 1");

        View mixed = cluster.view.after(new Batch(cluster.now, List.of(MixedReleasesTest.node("old", "0.2.0"))));
        assertThat(Routes.served(spec, mixed).problem()).contains("0.3.0 on all nodes");
        var naming = new Command.UpdateCluster(
                1,
                mixed.cluster().orElseThrow().spec().withLabels(Map.of(Label.HTTPS_TRAEFIK_FILES.key(), "files")),
                new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty()));
        assertThat(MixedReleases.refusal(naming, mixed).toString()).contains("old runs 0.2.0");
    }

    @Test
    void whatAMiddlewareProtectsDoesNotFallToAnotherService() {
        set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        String guarded = TRAEFIK.replace(
                "`)\",", "`) && PathPrefix(`/admin`)\", \"traefik.http.routers.r.middlewares\": \"auth\",");
        Supplier<List<String>> closed =
                () -> orders().https().closed().stream().map(Route::name).toList();
        Id<Service> blog = cluster.create(FakeCluster.replicated("blog", 1, "blog", TRAEFIK));
        assertThat(closed.get()).isEmpty();

        Id<Service> admin = cluster.create(FakeCluster.replicated("admin", 1, "blog", guarded));
        assertThat(closed.get()).containsExactly("a.test/admin*");

        cluster.ask(new Command.RemoveService(admin));
        assertThat(closed.get()).isEmpty();
        cluster.create(FakeCluster.replicated("admin", 1, "blog", guarded));
        cluster.ask(new Command.RemoveService(blog));
        assertThat(closed.get()).as("without another service").isEmpty();
        cluster.create(FakeCluster.replicated("blog", 1, "blog", TRAEFIK));
        assertThat(served()).containsExactly("a.test 1");
        cluster.create(FakeCluster.replicated("vague", 1, "blog", guarded.replace("PathPrefix", "PathRegexp")));
        assertThat(served()).as("if nobody knows which paths it protects").isEmpty();
    }

    @Test
    void aRouteFollowsTheMiddlewareAndTheAuthServiceThatOthersBring() {
        set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        Supplier<String> told = () -> orders().overlays().getFirst().services().stream()
                .map(service -> service.name()
                        + service.proxyPorts()
                        + service.backends().size()
                        + service.routes())
                .toList()
                .toString();
        cluster.create(FakeCluster.replicated(
                "blog",
                1,
                "blog",
                TRAEFIK.replace("\"80\"", "\"80\", \"traefik.http.routers.r.middlewares\": \"sso\"")));
        Id<Service> login = cluster.create(FakeCluster.replicated("login", 1, "login"));
        assertThat(served()).isEmpty();

        Id<Service> shared = cluster.create(FakeCluster.replicated("shared", 0, "any", """
                , "Labels": {"traefik.enable": "true", "traefik.http.middlewares.sso.forwardauth.address": "http://login:4180"}"""));
        cluster.advance(Duration.ofSeconds(20));
        assertThat(told.get()).contains("service=login", "login[4180]1");
        assertThat(RouteStatus.all(cluster.view))
                .extracting(RouteStatus::problem)
                .containsExactly("");

        cluster.ask(new Command.RemoveService(login));
        assertThat(told.get()).contains("ForwardAuth").doesNotContain("service=login");
        assertThat(RouteStatus.all(cluster.view).getFirst().problem()).contains("the auth service login is not found");
        cluster.ask(new Command.RemoveService(shared));
        assertThat(served()).isEmpty();
    }

    @Test
    void nothingIsOrderedBeforeTheTermsOfThisDirectoryAreAccepted() {
        publicName();
        assertThat(plan(Duration.ZERO).obtain()).hasSize(1);

        set(Map.of(Label.HTTPS_ACCEPTED.key(), DIRECTORY));

        assertThat(plan(Duration.ZERO).obtain()).isEmpty();
    }

    @Test
    void aCertificateIsRenewedWhenItsAuthoritySaysAlsoByAnotherLeader() {
        publicName();
        Certificate first = issued();
        store(first);
        cluster.changeLeader();

        assertThat(store(first)).as("by a former leader").isInstanceOf(Response.OutOfSequence.class);
        assertThat(orders().https().certificates())
                .containsExactly(new NetworkOrders.ServedCertificate("shop.example.com", "pem"));
        assertThat(plan(Duration.ofHours(5)).inquire()).isEmpty();
        assertThat(plan(Duration.ofDays(3)).inquire()).hasSize(1);
        assertThat(plan(Duration.ofDays(3)).obtain()).isEmpty();
        assertThat(plan(Duration.ofDays(4)).obtain()).hasSize(1);
    }

    @Test
    void withoutItsRouteACertificateLeavesTheNodesAndStaysInTheLogUntilItsEnd() {
        Id<Service> shop = publicName();
        store(issued());

        cluster.ask(new Command.RemoveService(shop));

        assertThat(orders().https().certificates()).isEmpty();
        assertThat(plan(Duration.ofDays(5)).forget()).isEmpty();
        assertThat(plan(Duration.ofDays(6)).forget()).hasSize(1);
    }

    @ParameterizedTest(name = "refused by the authority: {0}")
    @CsvSource({"false, 5 10 20 40 80 160 320 640 900 900", "true, 120 240 480 960 1920 3840 7680 15360 21600 21600"})
    void eachFailureDoublesTheWait(boolean isCounted, String seconds) {
        publicName();
        Instant now = cluster.now;
        List<String> waits = new ArrayList<>();
        while (waits.size() < 10) {
            store(CertificatePlan.of(cluster.view, now)
                    .obtain()
                    .getFirst()
                    .failed("no", isCounted, now, Optional.empty()));
            Instant next = CertificatePlan.of(cluster.view, now).askAgain().orElseThrow();
            waits.add(Long.toString(Duration.between(now, next).toSeconds()));
            now = next;
        }
        assertThat(String.join(" ", waits)).isEqualTo(seconds);
    }

    @Test
    void aCertificateFromAClockThatWasAheadIsMadeAgain() {
        cluster.create(routed("web", "a.test:80"));
        Instant made = cluster.now.plus(Duration.ofDays(100));
        var renewal = new Certificate.Renewal(Optional.of(made.plus(Duration.ofDays(60))), Optional.empty());
        store(Certificate.requested("a.test")
                .received(new Certificate.Issued(
                        "swarm", "pem", "this swarm", made.plus(CertificatePlan.LOCAL_VALIDITY), renewal)));

        assertThat(plan(Duration.ofDays(100)).obtain()).isEmpty();
        assertThat(plan(Duration.ZERO).obtain()).hasSize(1);
    }

    @Test
    void aChangeOfAGuardNamesTheNodesThatLackIt() {
        String labels = ", \"Labels\": {\"io.panal.https\": \"a.test:80\", \"io.panal.https.allow\": \"192.0.2.7\"}";
        Id<Service> web = cluster.create(routed("web", "a.test:80"));
        FakeNode away = cluster.settle().nodes.get(new Id<Node>("node2"));
        away.isUp = false;
        cluster.advance(Duration.ofMinutes(1));

        assertThat(cluster.update(web, FakeCluster.replicated("web", 2, "web:1", labels))
                        .toString())
                .contains("the new guards do not reach %s now".formatted(away.description.hostname()));
        assertThat(cluster.update(web, FakeCluster.replicated("web", 3, "web:1", labels)))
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
    void anOlderNodeGetsNoRouteThatItWouldRejectOrWiden(String rule) {
        set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        ServiceSpec blog = FakeCluster.replicated("blog", 1, "blog", TRAEFIK);
        ServiceSpec api = FakeCluster.replicated("api", 1, "api", TRAEFIK.replace("Host(`a.test`)", rule));
        cluster.create(blog);
        cluster.create(api);
        assertThat(served()).hasSize(2);
        assertThat(RouteStatus.all(cluster.view))
                .extracting(RouteStatus::problem)
                .containsExactly("", "");

        View mixed = cluster.view.after(new Batch(cluster.now, List.of(MixedReleasesTest.node("old", "0.3.0"))));

        assertThat(Routes.served(api, mixed).problem()).contains("0.3.1 on all nodes");
        assertThat(Routes.served(blog, mixed).routes()).containsExactly(new Route("a.test", "", 80));
        assertThat(Routes.closed(mixed))
                .noneMatch(route -> route.hasExtendedName() || !route.rules().isEmpty());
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
        set(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true"));
        cluster.create(FakeCluster.replicated("blog", 1, "blog", TRAEFIK.replace("`)", "`) && PathPrefix(`/admin`)")));
        cluster.create(FakeCluster.replicated("gate", 1, "gate", """
                , "Labels": {"traefik.enable": "true", "traefik.http.services.gate.loadbalancer.server.port": "80",
                 "traefik.http.routers.gate.rule": "PathPrefix(`%s`)", "traefik.http.routers.gate.priority": "%d",
                 "traefik.http.routers.gate.middlewares": "%s",
                 "traefik.http.middlewares.lan.ipallowlist.sourcerange": "10.9.0.0/16"}
                """.formatted(path, priority, middleware)));

        assertThat(served().stream().anyMatch(route -> route.startsWith("a.test")))
                .isEqualTo(isServed);
    }

    @Test
    void aRouterOfAFileGivesAServiceWithoutLabelsARouteAndReservesItsName() {
        var router = RouteClaim.Router.of(Map.of("rule", "Host(`a.test`)"), 80, false);
        var files = new TraefikFiles(
                Map.of(), Map.of("x@file", router), Map.of(), Map.of(), Map.of(), "", false, Map.of("x@file", "web"));
        cluster.ask(new Command.CreateSecret(
                new Id<>("files"),
                Codec.JSON.bind(
                        Codec.JSON.tree(Map.of("Name", "files", "Data", files.secretData())),
                        Secret.SecretSpec.class)));
        cluster.create(FakeCluster.replicated("web", 2, "web:1"));
        assertThat(served()).isEmpty();

        set(Map.of(Label.HTTPS_TRAEFIK_FILES.key(), "files"));
        cluster.advance(Duration.ofSeconds(20));

        assertThat(served()).containsExactly("a.test 2");
        assertThat(plan(Duration.ZERO).obtain()).hasSize(1);
        assertThat(cluster.tryCreate(routed("other", "a.test:80")).toString()).contains("in use by service 'web'");
        set(Map.of());
        assertThat(served()).isEmpty();
    }
}
