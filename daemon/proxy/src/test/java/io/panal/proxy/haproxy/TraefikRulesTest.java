package io.panal.proxy.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.RouteClaim;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which service gets a request under Traefik's rules, with real HAProxy and against real Traefik.
@ParameterizedClass(name = "HAProxy {0}")
@ValueSource(strings = {"of this host", "3.0"})
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SAME_THREAD)
@RequiresRoot
class TraefikRulesTest extends HaproxyHarness {
    private static final String TRAEFIK = "/var/cache/panal/traefik";
    private static final int TLS_PORT = 9000;
    private static final String LAN_ONLY = "ipallowlist.sourcerange=10.0.0.0/8";

    private static Process application;

    /// Describes a test service with one Traefik router.
    ///
    /// @param middleware the options of the router's only middleware
    private record Service(int port, String rule, boolean hasTls, List<String> middleware) {
        Service(int port, String rule, String... middleware) {
            this(port, rule, true, List.of(middleware));
        }

        String scheme() {
            return port == TLS_PORT ? "https" : "http";
        }

        Map<String, String> options() {
            String router = "http.routers.r" + port;
            Map<String, String> options =
                    new TreeMap<>(Map.of(router + ".rule", rule, router + ".service", "s" + port));
            for (String option : middleware) {
                String[] parts = option.split("=", 2);
                options.put("http.middlewares.m%d.%s".formatted(port, parts[0]), parts[1]);
                options.put(router + ".middlewares", "m" + port);
            }
            return options;
        }

        ServiceSpec toSpec() {
            Map<String, String> labels = new TreeMap<>(Map.of("traefik.enable", "true"));
            options().forEach((name, text) -> labels.put("traefik." + name, text));
            labels.put("traefik.http.routers.r%d.tls".formatted(port), Boolean.toString(hasTls));
            labels.put("traefik.http.services.s%d.loadbalancer.server.port".formatted(port), Integer.toString(port));
            labels.put("traefik.http.services.s%d.loadbalancer.server.scheme".formatted(port), scheme());
            return spec("web" + port, labels);
        }

        String toToml() {
            var toml =
                    new StringBuilder("http.services.s%1$d.loadbalancer.servers = [{url = '%2$s://127.0.0.1:%1$d'}]\n"
                            .formatted(port, scheme()));
            options().forEach((name, text) -> toml.append("%s = '%s'\n".formatted(name, text)));
            return toml.toString();
        }
    }

    @BeforeAll
    static void startApplication() throws Throwable {
        assertThat(run("../../setup/test-program traefik %s && echo installed".formatted(TRAEFIK)))
                .endsWith("installed");
        enterNamespace();
        var builder = new ProcessBuilder("node", "src/test/resources/ports.js");
        builder.environment().put("PEM", pem);
        application = builder.start();
        await(() -> run("curl -sk https://127.0.0.1:9000").equals("9000 /"));
    }

    @AfterAll
    static void stopApplication() {
        application.destroyForcibly();
    }

    private void deploy(Service... services) throws Exception {
        serve(List.of(services).stream().map(Service::toSpec).toList());
    }

    /// Requests URLs through the proxy at `address` with curl, and returns one line for each URL: the
    /// application's response, or else the HTTP status.
    private static List<String> request(String address, String curlArguments) throws IOException {
        return run("curl -skf --cacert /dev/null -m 30 --path-as-is -w '=%%{http_code}\\n' --connect-to ::%s %s"
                        .formatted(address, curlArguments))
                .lines()
                .map(line -> line.replaceFirst("=200$|^=", ""))
                .toList();
    }

    private static List<String> request(String words) throws IOException {
        return request("127.0.0.1:", words);
    }

    @Test
    void eachRequestReachesTheSameServiceAndPathAsBehindTraefik() throws Exception {
        Service[] services = {
            new Service(TLS_PORT, "Host(`tls.test`)"),
            new Service(9001, "Host(`a.test`) && !(PathPrefix(`/api`) || Path(`/email`)) && !PathPrefix(`/documents`)"),
            new Service(9002, "Host(`a.test`) && PathPrefix(`/api`) && !Path(`/api/internal`)"),
            new Service(9003, "Host(`b.test`)"),
            new Service(
                    9004,
                    "Host(`b.test`) && PathPrefix(`/++api++`)",
                    "replacepathregex.regex=^/\\+\\+api\\+\\+($|/.*)",
                    "replacepathregex.replacement=/site/++api++/root$1"),
            new Service(9005, "PathPrefix(`/documents`)"),
            new Service(9006, "HostRegexp(`.+`) && PathPrefix(`/admin`) && !Host(`tls.test`)", LAN_ONLY),
            new Service(
                    9007,
                    "Host(`c.test`)",
                    "replacepathregex.regex=^/((\\+\\+api\\+\\+/){1,})($|.*)",
                    "replacepathregex.replacement=/once/$3")
        };
        deploy(services);
        Path file = Files.write(
                testDirectory.resolve("rules.toml"),
                List.of(services).stream().map(Service::toToml).toList());
        Process traefik = new ProcessBuilder(
                        TRAEFIK + "/bin/traefik",
                        "--global.checkNewVersion=false",
                        "--serversTransport.insecureSkipVerify=true",
                        "--entryPoints.websecure.address=127.0.0.2:8443",
                        "--entryPoints.websecure.http.tls=true",
                        "--providers.file.filename=" + file)
                .redirectOutput(Path.of("target/traefik-rules.log").toFile())
                .redirectErrorStream(true)
                .start();
        try {
            await(() -> request("127.0.0.2:8443", "https://a.test").contains("9001 /"));
            String urls = "https://{{a,b,c,tls,other}.test,192.0.2.1}/{,api,apiary,api/internal,email,email?a,email/b,"
                    + "documents/1,admin,++api++,++api++x,++api++/++api++/@b?c}";
            List<String> expected = request("127.0.0.2:8443", urls);

            assertThat(expected)
                    .hasSize(72)
                    .contains("9000 /admin", "403", "404", "9004 /site/++api++/root", "9007 /once/@b?c");
            assertThat(request("--http1.1 " + urls)).isEqualTo(expected);
            assertThat(request("--http2 " + urls)).isEqualTo(expected);
        } finally {
            traefik.destroyForcibly().waitFor();
        }
    }

    @Test
    void noOtherSpellingReachesAnExcludedOrGuardedPath() throws Exception {
        deploy(
                new Service(9001, "Host(`a.test`) && !PathPrefix(`/admin`)"),
                new Service(9002, "PathPrefix(`/`)"),
                new Service(9003, "PathPrefix(`/admin`)", LAN_ONLY));

        assertThat(request("https://{a,other}.test/{,admin}")).containsExactly("9001 /", "403", "9002 /", "403");
        assertThat(request("https://{a,other}.test/{%61dmin,/admin,./admin,ADMIN,x/../admin}"))
                .containsOnly("400");
    }

    @Test
    void noOtherSpellingOfAHostsGuardedPathFallsToARuleWithoutAHost() throws Exception {
        deploy(
                new Service(9001, "Host(`a.test`) && PathPrefix(`/admin`)", LAN_ONLY),
                new Service(9002, "PathPrefix(`/`)"));

        assertThat(request("https://a.test/{,admin,%61dmin,/admin,./admin,ADMIN}"))
                .containsExactly("9002 /", "403", "400", "400", "400", "400");
        assertThat(request("https://other.test/{admin,/admin}")).containsExactly("9002 /admin", "9002 //admin");
    }

    @Test
    void onlyARuleWithoutAHostKeepsPlainHttpAndOpensUnknownNames() throws Exception {
        var named = new Service(9001, "Host(`a.test`)", false, List.of());
        String urls = "http://a.test/ http{,s}://192.0.2.1/api";
        deploy(named);
        assertThat(request(urls)).containsExactly("308", "404", "000");

        deploy(named, new Service(9002, "PathPrefix(`/api`)", false, List.of()));
        assertThat(request(urls)).containsExactly("308", "9002 /api", "9002 /api");

        deploy(named, new Service(9002, "PathPrefix(`/api`)"));
        assertThat(request(urls)).containsExactly("308", "308", "9002 /api");

        deploy(named);
        assertThat(request(urls)).containsExactly("308", "404", "000");
    }

    @Test
    void aRunningProxyGetsARouterOfAFileWhoseTasksSpeakTls() throws Exception {
        serve("a.test:9001");
        var router = RouteClaim.Router.of(Map.of("rule", "Host(`a.test`)"), TLS_PORT, false)
                .withBackendTls();
        traefikFiles = new TraefikFiles(
                Map.of(), Map.of("x@file", router), Map.of(), Map.of(), Map.of(), "", false, Map.of("x@file", "web"));

        serve(List.of(spec("web", Map.of())));

        assertThat(request("https://a.test/")).containsExactly("9000 /");
        assertThat(request("-d x -H content-type:application/grpc https://a.test/"))
                .containsExactly("9000 /");
        assertThat(run("cat %s/run/haproxy.cfg".formatted(testDirectory)))
                .as("no reload")
                .doesNotContain("_tls");
    }

    @Test
    void aNameWithTwoOwnersIsClosed() throws Exception {
        deploy(new Service(9001, "Host(`a.test`)", LAN_ONLY), new Service(9002, "Host(`a.test`)"));

        assertThat(request("https://a.test/")).containsExactly("503");
    }
}
