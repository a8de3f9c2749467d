package io.panal.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.route.RouteResolver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies how a service's `io.panal.https` labels and Traefik labels are parsed into routes and rules.
class RouteClaimTest {
    private static final String PORT = "traefik.http.services.s.loadbalancer.server.port";

    private static String formatRoutes(RouteClaim claim) {
        return claim.routes().stream()
                .map(route -> route.name() + ":" + route.port())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            Shop.Example.com:8080            | shop.example.com:8080
            a.test:80 , a.test/api/v1/:9000  | a.test:80 a.test/api/v1:9000
            *.a.test/:80, *.a.test:80        | *.a.test:80
            localhost:1, xn--ao-zja.es/.w:80 | localhost:1 xn--ao-zja.es/.w:80
            """)
    void theLabelHasNamesPathsAndPorts(String label, String routes) {
        assertThat(formatRoutes(
                        Settings.ofService(Map.of(Label.HTTPS.key(), label)).routeClaim()))
                .isEqualTo(routes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a.test",
                "a.test:0",
                "a.test:65536",
                "a.test:80,",
                "a b.test:80",
                "a.test\nb.test:80",
                "a.test:80\nb.test:80",
                "\"a.test\":80",
                "a'.test:80",
                "a;b.test:80",
                "a..test:80",
                "-a.test:80",
                "a.test.:80",
                "shop:80",
                "*:80",
                "192.0.2.1:80",
                "*.test:80",
                "a.*.test:80",
                "año.es:80",
                "https://a.test:80",
                "a.test/a b:80",
                "a.test/a/../b:80",
                "a.test//a:80",
                "a.test/%2f:80",
                "a.test/#:80",
                "a.test:80,a.test:81"
            })
    void anAmbiguousLabelIsRejectedWithAOneLineMessage(String label) {
        assertThat(firstError(Map.of(Label.HTTPS.key(), label)))
                .startsWith("label io.panal.https: ")
                .doesNotContain("\n");
    }

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(delimiter = '|', textBlock = """
            alow                          | 10.0.0.0/8        | is not known
            sticky                        | true              | is not known
            allow                         | ''                | is no list of networks
            allow                         | 010.0.0.1         | is no address or network
            rate-limit                    | 20                | write a rate
            rate-limit                    | 1/0s              | a rate must be
            auth                          | https://a.example | must be a service of this swarm
            auth.headers                  | X-User            | needs the label io.panal.https.auth
            redirect-from                 | A.test            | would redirect to itself
            compress                      | yes               | write true or false
            request-header.Content-Length | 1                 | is no header that a route may change
            response-header.X             | año               | ASCII
            """)
    void anInvalidRuleIsRejected(String label, String value, String reason) {
        assertThat(firstError(Map.of(Label.HTTPS.key(), "a.test:80", Label.HTTPS + "." + label, value)))
                .contains(reason);
    }

    /// Returns the first error message for invalid labels, and asserts that the labels yield no route. If such
    /// labels are stored, the route must not open without its guard (access rule).
    private static String firstError(Map<String, String> labels) {
        Settings settings = Settings.ofService(labels);
        assertThat(settings.routeClaim().routes()).isEmpty();
        return settings.errors().getFirst().message();
    }

    @Test
    void tooManyRulesAreRejectedBeforeTheyAreBuilt() {
        Map<String, String> labels = new TreeMap<>();
        labels.put(
                Label.HTTPS.key(),
                IntStream.range(0, 1000).mapToObj("a.test/%d:80"::formatted).collect(Collectors.joining(",")));
        IntStream.range(0, 60).forEach(n -> labels.put(Label.HTTPS.key() + ".request-header.H" + n, "0".repeat(4000)));
        assertThat(Settings.ofService(labels).routeClaim().problem()).contains("use fewer routes");
        labels.put(Label.HTTPS.key(), "a.test:80");
        assertThat(Settings.ofService(labels).routeClaim().problem()).contains("6000 characters");
    }

    /// Returns the routes that a service claims with a Traefik router rule, and asserts that the claim has either
    /// routes or a problem.
    ///
    /// @param more the additional labels below `traefik.`, separated by spaces; `r.` abbreviates the router, and
    ///     `m.` the middlewares
    private static RouteClaim resolveTraefikLabels(String rule, String more) {
        Map<String, String> labels =
                new TreeMap<>(Map.of("traefik.enable", "true", PORT, "80", "traefik.http.routers.r.rule", rule));
        for (String label : more.split(" +")) {
            String[] pair = label.replaceFirst("^[rs]\\.", "http.routers.$0")
                    .replaceFirst("^m\\.", "http.middlewares.")
                    .split("=", 2);
            labels.put("traefik." + pair[0], pair[1]);
        }
        ServiceSpec spec = Codec.JSON.bind(
                Codec.JSON.tree(Map.of("Name", "web", "Labels", labels, "TaskTemplate", Map.of())), ServiceSpec.class);
        RouteClaim claim = RouteResolver.forServices(
                        List.of(spec), new HttpsSettings(Map.of(Label.HTTPS_TRAEFIK_LABELS.key(), "true")))
                .resolve(spec, List.of());
        assertThat(claim.problem().isEmpty())
                .as(claim.problem())
                .isEqualTo(!claim.routes().isEmpty());
        assertThat(claim.effectiveUnder(HttpsSettings.NONE)).isEqualTo(RouteClaim.NONE);
        return claim;
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', textBlock = """
            Host(`a.test`)                                         ; r.tls.certresolver=le enable=1 r.priority=1 ; a.test:80
            Host(`a.test`) || Host(`b.test`)                       ; r.entrypoints=web,websecure ; a.test:80 b.test:80
            Host(`a.test`,`b.test`) && PathPrefix(`/api`)          ; r.service=S ; a.test/api*:80 b.test/api*:80
            (Host(`a.test`) || Host(`b.test`)) && PathPrefix(`/x`) ; r.tls=true ; a.test/x*:80 b.test/x*:80
            Host(`a.test`) || Host(`b.test`) && PathPrefix(`/x`)   ; r.tls=true ; a.test:80 b.test/x*:80
            (Path(`/`) || PathPrefix("/x/")) && Host(`a.test`)     ; r.tls=true ; a.test/$:80 a.test/x/*:80
            Host(`a.test`) && ClientIP(`10.0.0.0/8`)               ; r.tls=true ; ''
            Host(`a.test`) && !PathPrefix(`/x`)                    ; r.tls=true ; a.test:80
            Host(`a.test`) && !PathPrefix(`/x`)                    ; s.rule=Host(`a.test`) ; a.test:80 a.test/x*:80
            !(!Host(`a.test`,`b.test`) || Host(`b.test`))          ; r.tls=true ; a.test:80
            Host(`a.test`) && !ClientIP(`10.0.0.0/8`)              ; r.tls=true ; ''
            Host(`a.test`) && !Path(`/{id}`)                       ; r.tls=true ; ''
            Host(`a.test`) && !PathPrefix(`/`)                     ; r.tls=true ; ''
            Host(`a.test`) && PathPrefix(`/++api++`)               ; r.tls=true ; a.test/++api++*:80
            PathPrefix(`/x`)                                       ; r.tls=true ; */x*:80
            Host(`a.test`)                                         ; r.tls=true r.middlewares=gzip s.rule=Host(`a.test`) s.middlewares=up m.up.redirectscheme.scheme=https ; a.test:80
            Host(``) && PathPrefix(`/x`)                           ; r.tls=true ; ''
            Host(`a.test`)                                         ; constraint-label=edge ; ''
            Host(`a.test`)                                         ; r.entrypoints=https s.rule=Host(`b.test`) s.entrypoints=vpn ; a.test:80
            Host(`a.test`)                                         ; s.rule=HostRegexp(`{h:.+}`) s.entrypoints=web s.middlewares=up m.up.redirectscheme.scheme=https ; a.test:80
            Host(`a.test`))                                        ; r.tls=true ; ''
            HostRegexp(`.+`)                                       ; r.tls=true ; *:80
            HostRegexp(`a.+`)                                      ; r.tls=true ; ''
            Host(`a.test`)                                         ; r.middlewares=auth ; ''
            Host(`a.test`)                                         ; r.Middlewares=auth ; ''
            Host(`a.test`)                                         ; r.tls.options=mutual ; ''
            Host(`a.test`)                                         ; r.entrypoints=web,vpn ; ''
            Host(`a.test`)                                         ; r.service=api@internal ; ''
            Host(`a.test`)                                         ; enable=yes ; ''
            Host(`a.test`)                                         ; http.services.s.loadbalancer.passHostHeader=true ; a.test:80
            Host(`a.test`)                                         ; http.services.s.loadbalancer.passHostHeader=false ; ''
            Host(`a.test`)                                         ; port=80 frontend.rule=Host:a.test ; a.test:80
            Host(`a.test`)                                         ; frontend.auth.basic=x r.middlewares=z m.z.compress=true ; ''
            Host(`a.test`) && Path(`/x`)                           ; r.tls=true s.rule=Host(`a.test`) s.entrypoints=web s.middlewares=up ; a.test/x$:80
            Host(`a.test`) && Path(`/x`)                           ; s.rule=Host(`a.test`) s.priority=1 ; a.test/x$:80 a.test:80
            Host(`a.test`) && Path(`/x`)                           ; s.rule=Host(`a.test`) s.priority=99 ; ''
            Host(`a.test`)                                         ; s.rule=Host(`a.test`) s.middlewares=z m.z.compress=true ; ''
            """)
    void traefiksLabelsGiveAllTheirRoutesOrAReason(String rule, String more, String routes) {
        assertThat(formatRoutes(resolveTraefikLabels(rule, more))).isEqualTo(routes);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            m.a.redirectScheme.scheme=https                                           ; []
            m.a.ipWhiteList.sourceRange=10.0.0.0/8                                    ; Allow[networks=[10.0.0.0/8]]
            m.a.ipAllowList.sourceRange=::1 m.a.ipAllowList.ipStrategy.depth=1        ; --trusted-proxies
            m.a.rateLimit.average=6 m.a.rateLimit.period=1m                           ; interval=PT10S, burst=1
            m.a.basicAuth.users=ana:plain                                             ; entry 1 is not USER:HASH
            m.a.basicAuth.usersFile=/users                                            ; its option "basicauth.usersfile"
            m.a.forwardAuth.address=http://web:4181                                   ; service=web, port=4181, path=/
            m.a.headers.stsSeconds=9 m.a.headers.frameDeny=false                      ; [ResponseHeader[name=Strict-Transport-Security, value=max-age=9]]
            m.a.chain.middlewares=c@docker,b m.b.compress=true m.c.stripPrefix.prefixes=/x ; [StripPrefix[prefixes=[/x]], Compress[]]
            m.a.chain.middlewares=b@file m.b.compress=true                            ; no service defines the middleware b@file
            m.a.errors.status=404,500-599 m.a.errors.service=pages                    ; []
            m.a.errors.status=200-599 m.a.errors.service=pages                        ; may hide a page
            m.a.buffering.maxRequestBodyBytes=9                                       ; does not understand
            m.a.headers.allowedHosts=b.test                                           ; does not allow the host
            m.a.chain.middlewares=gzip                                                ; [Compress[]]
            m.a.chain.middlewares=gzip-auth                                           ; no service defines
            m.a.replacePathRegex.regex=/a/(.*) m.a.replacePathRegex.replacement=/$1   ; only the beginning of a path
            m.a.redirectRegex.regex=^(https?)://www\\.(.+) m.a.redirectRegex.replacement=${1}://${2} ; host=a.test, status=302
            m.a.chain.middlewares=a                                                   ; contains itself
            m.a.redirectRegex.regex=^https?://www\\.(.+) m.a.redirectRegex.replacement=https://${1} ; host=a.test, status=302
            m.a.redirectRegex.regex=^(.*)/admin m.a.redirectRegex.replacement=$1      ; only redirects from one host to another
            """)
    void aMiddlewareGivesItsRulesOrAReason(String labels, String expected) {
        RouteClaim claim = resolveTraefikLabels("Host(`www.a.test`)", "r.middlewares=a " + labels);
        assertThat(
                        claim.routes().isEmpty()
                                ? claim.problem()
                                : claim.routes().getFirst().rules().toString())
                .contains(expected);
    }

    @Test
    void negationsCountTowardsTheWorkBudget() {
        String rule = "Host(`a.test`)" + "&&!(Path(`/a`)&&Path(`/b`))&&!Path(`/c`)".repeat(500);

        assertThat(TraefikRule.measureWork(rule)).isBetween(TraefikRule.WORK_MAX, TraefikRule.WORK_MAX + 100);
        assertThat(resolveTraefikLabels(rule, "r.tls=true").problem()).contains("too many");
    }
}
