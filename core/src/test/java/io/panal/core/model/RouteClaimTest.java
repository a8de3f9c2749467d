package io.panal.core.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteClaimTest {
    private static final String PORT = "traefik.http.services.s.loadbalancer.server.port";

    private static String shown(RouteClaim claim) {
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
        assertThat(shown(RouteClaim.of(Map.of(Route.LABEL, label)))).isEqualTo(routes);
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
    void whatCouldMeanSomethingElseIsRefusedInOneLine(String label) {
        assertThatThrownBy(() -> ServiceExtensions.of(Map.of(Route.LABEL, label)))
                .hasMessageStartingWith("label io.panal.https: ")
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', textBlock = """
            Host(`a.test`)                                         ; tls.certresolver=le ; a.test:80
            Host(`a.test`) || Host(`b.test`)                       ; entrypoints=web,websecure ; a.test:80 b.test:80
            Host(`a.test`,`b.test`) && PathPrefix(`/api`)          ; service=S ; a.test/api:80 b.test/api:80
            (Host(`a.test`) || Host(`b.test`)) && PathPrefix(`/x`) ; tls=true ; a.test/x:80 b.test/x:80
            Host(`a.test`) || Host(`b.test`) && PathPrefix(`/x`)   ; tls=true ; ''
            Host(`a.test`) && ClientIP(`10.0.0.0/8`)               ; tls=true ; ''
            HostRegexp(`.+`)                                       ; tls=true ; ''
            Host(`a.test`)                                         ; middlewares=auth ; ''
            Host(`a.test`)                                         ; Middlewares=auth ; ''
            Host(`a.test`)                                         ; tls.options=mutual ; ''
            Host(`a.test`)                                         ; entrypoints=web,vpn ; ''
            Host(`a.test`)                                         ; service=api@internal ; ''
            """)
    void traefiksLabelsGiveAllTheirRoutesOrAReason(String rule, String more, String routes) {
        String[] other = more.split("=", 2);
        RouteClaim claim = RouteClaim.of(Map.of(
                "traefik.enable",
                "true",
                PORT,
                "80",
                "traefik.http.routers.r.rule",
                rule,
                "traefik.http.routers.r." + other[0],
                other[1]));

        assertThat(shown(claim)).isEqualTo(routes);
        assertThat(claim.problem().isEmpty()).isEqualTo(!routes.isEmpty());
        assertThat(claim.under(new HttpsSettings(Map.of()))).isEqualTo(RouteClaim.NONE);
    }
}
