package io.panal.cli.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that `panal route preview` derives a route's rules from a compose file and Traefik's configuration files,
/// or explains why there is no route.
class RoutePreviewTest {
    private static final String PASSWORD_HASH = "$2y$05$" + "a".repeat(53);

    @TempDir
    private Path directory;

    @BeforeEach
    void writeMiddlewares() throws IOException {
        Files.createDirectories(directory.resolve("etc/rules/more"));
        Files.writeString(directory.resolve("etc/rules/more/guards.toml"), """
                [http.middlewares.Staff.chain]
                middlewares = ["lan", "password", "gzip"]
                [http.middlewares.lan.ipAllowList]
                sourceRange = ['{{ env "LAN" }}']
                [http.middlewares.password.basicAuth]
                users = ["ana:%s"]
                [http.middlewares.gzip.compress]
                [http.middlewares.listed.basicAuth]
                usersFile = "/run/secrets/users"
                [http.middlewares.sso.forwardAuth]
                address = "http://login:4181"
                [http.middlewares.geo.plugin.block]
                country = "AQ"
                [tls.options.mutual.clientAuth]
                clientAuthType = "RequireAndVerifyClientCert"
                [tls.options.modern]
                minVersion = "VersionTLS13"
                """.formatted(PASSWORD_HASH));
    }

    /// Runs `panal route preview` on a stack with one more Traefik flag and label, and returns the output and exit
    /// status.
    ///
    /// @param label a label without the prefix `traefik.`, in which `r.` abbreviates the router's prefix
    private String preview(String flag, String label, String... options) throws IOException {
        Path file = Files.writeString(
                directory.resolve("s.yml"), """
                services:
                  traefik:
                    image: traefik:v3.7
                    command: [--providers.swarm, --providers.file.directory, /etc/traefik/rules,
                      '--entryPoints.plain.address=:80', '--entryPoints.safe.address=:8443',
                      '--entryPoints.https.address=:443', '--%s']
                    environment: {LAN: 10.0.0.0/8}
                    ports: ['80:80', '443:8443', '9443:443']
                    volumes: ['./etc:/etc/traefik']
                    secrets: [users]
                    deploy: {labels: [traefik.http.middlewares.small.compress=true]}
                  login:
                    image: login
                  web:
                    image: web
                    deploy:
                      labels:
                        - traefik.http.routers.r.rule=Host(`a.test`)
                        - traefik.http.services.s.loadbalancer.server.port=80
                        - traefik.%s
                secrets:
                  users: {external: true}
                """.formatted(flag, label.replaceFirst("^r\\.", "http.routers.r.")));
        List<String> words = new ArrayList<>(
                List.of("route", "preview", "-c", file.toString(), "--format", "{{.Name}} [{{.Rules}}] {{.Status}}"));
        words.addAll(List.of(options));
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        int status = new Cli(List.of())
                .run(words, Map.of(), new Session.Streams(InputStream.nullInputStream(), out, out, false));
        assertThat(bytes.toString(UTF_8)).doesNotContain(PASSWORD_HASH);
        return bytes.toString(UTF_8) + "status " + status;
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', textBlock = """
            api                                           ; r.middlewares=small       ; a.test [compress] ok
            api                                           ; r.middlewares=Staff@file  ; a.test [allow, users, compress] ok
            api                                           ; r.middlewares=sso@file    ; a.test [auth] ok
            api                                           ; r.tls=true                ; trusted proxies, add the subnets that
            api                                           ; r.middlewares=sso         ; [] no service defines
            api                                           ; r.middlewares=geo@file    ; [] middleware geo@file: Panal does not
            api                                           ; r.middlewares=listed@file ; [] middleware listed@file: Panal has not read
            api                                           ; r.tls.options=mutual@file ; [] the TLS options mutual have clientauth
            api                                           ; r.tls.options=modern@file ; Warning: the TLS options modern have no effect
            api                                           ; r.entrypoints=https       ; "https" may be private
            api                                           ; r.entrypoints=plain,https ; "https" may be private
            api                                           ; Enable=false              ; traefik.enable=true is missing
            entrypoints.safe.address=10.0.0.1:8443        ; r.entrypoints=safe        ; "safe" may be private
            entrypoints.https.asDefault                   ; r.tls=true                ; "https" may be private
            entrypoints.safe.http.middlewares=lan@file    ; r.middlewares=sso@file    ; a.test [allow, auth] ok
            api -entrypoints.safe.http.middlewares=lan@file ; r.tls=true              ; a.test [allow] ok
            entrypoints.safe.http.middlewares=geo@file    ; r.entrypoints=safe        ; [] middleware geo@file
            entrypoints.safe.http.tls.options=mutual@file ; r.entrypoints=safe        ; [] the TLS options mutual
            providers.swarm.exposedByDefault=false        ; r.tls=true                ; traefik.enable=true is missing
            providers.swarm.constraints=Label(`traefik.zone`,`out`) ; zone=out        ; a.test [] ok
            providers.swarm.constraints=Label(`traefik.zone`,`out`) ; zone=in         ; [] Traefik serves only
            providers.file.directory=/elsewhere           ; r.tls=true                ; status 1
            configFile=/run/secrets/users                 ; r.tls=true                ; status 1
            """)
    void aRouteHasAllGuardsOfTraefikOrAReason(String flag, String label, String expected) throws IOException {
        assertThat(preview(flag, label)).contains(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            tls: {options: {default: {clientAuth: {caFiles: [ca]}}}}                          ; [] the TLS options default
            http: {middlewares: {gzip: {ipAllowList: {sourceRange: [10.0.0.1]}}}}             ; define it twice
            http: {routers: {x: {rule: "PathPrefix(`/admin`)", middlewares: [lan]}}}          ; a.test [except /admin*, compress] ok
            http: {routers: {x: {rule: "PathPrefix(`/`)", middlewares: [lan]}}}               ; x@file comes first
            http: {routers: {x: {rule: "Host(`a.test`) && Method(`PUT`)"}}}                   ; x@file comes first
            http: {routers: {x: {rule: "HostRegexp(`^(a|b).test$`)", middlewares: [geo]}}}    ; x@file comes first
            http: {routers: {x: {rule: "HostRegexp(`^(a|b).example$`)", middlewares: [geo]}}} ; a.test [compress] ok
            http: {routers: {x: {rule: "HostRegexp(`.+`)", entryPoints: [plain]}}}            ; a.test [compress] ok
            http: {middlewares: {x: {compress: {}}, X: {retry: {}}}}                          ; in two spellings
            http: '{{ env "OTHER" }}'                                                         ; this template may hide a guard
            '# {{ if false }}'                                                                ; this template may hide a guard
            http: [                                                                           ; is not YAML
            """)
    void anyFileMayGuardARoute(String content, String expected) throws IOException {
        Files.writeString(directory.resolve("etc/rules/other.yml"), content);
        assertThat(preview("api", "r.middlewares=gzip@file")).contains(expected);
    }

    @Test
    void aStaticFileReplacesTheFlagsAndACopyReplacesASecret() throws IOException {
        Files.writeString(directory.resolve("etc/traefik.yml"), """
                entryPoints: {safe: {address: ':8443', http: {middlewares: [listed@file]}}}
                providers: {swarm: {}, file: {filename: /etc/traefik/rules/more/guards.toml}}
                """);
        Path users = Files.writeString(directory.resolve("users"), "ana:" + PASSWORD_HASH);
        assertThat(preview("api", "r.tls=true", "--traefik-file", "/run/secrets/users=" + users))
                .contains("a.test [users] ok");
    }

    @Test
    void aNamedDirectoryReplacesTheOneOfTraefik() throws IOException {
        assertThat(preview(
                        "providers.file.directory=/elsewhere",
                        "r.middlewares=lan@file",
                        "--traefik-file",
                        directory + "/etc"))
                .contains("a.test [allow] ok");
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', textBlock = """
            service: y, middlewares: [lan] ; http://login:4181     ; b.test [allow] ok
            service: y@file                ; https://tasks.s_login ; b.test [backend-tls] ok
            service: s@swarm               ; http://unused         ; b.test [] ok
            service: y, middlewares: [geo] ; http://login          ; [] middleware geo@file
            service: y, entryPoints: https ; http://login          ; "https" may be private
            service: y, parentRefs: [z]    ; http://login          ; gets no route: Panal does not understand its option
            service: y                     ; http://login/sub      ; gets no route: a URL
            service: y                     ; http://192.0.2.1      ; gets no route: a URL
            """)
    void aRouterOfAFileLeadsToAServiceOfTheSwarm(String options, String url, String expected) throws IOException {
        Files.writeString(directory.resolve("etc/rules/other.yml"), """
                http:
                  routers: {x: {rule: "Host(`b.test`)", %s}}
                  services: {y: {loadBalancer: {servers: [{url: "%s"}]}}}
                """.formatted(options, url));
        assertThat(preview("api", "r.tls=true")).contains(expected, "a.test [] ok");
    }

    @Test
    void aConstraintLabelIsPublicUnlessItSoundsPrivateOrOthersAreNamed() throws IOException {
        assertThat(preview("api", "enable=true\n        - traefik.constraint-label=edge", "--traefik-file="))
                .contains("a.test [] ok", "counts as public");
        String internal = "enable=true\n        - traefik.constraint-label=traefik-internal";
        assertThat(preview("api", internal, "--traefik-file=")).contains("may choose a private Traefik");
        assertThat(preview("api", internal, "--traefik-file=", "--traefik-constraint-labels=traefik-internal"))
                .contains("a.test [] ok")
                .doesNotContain("counts as public");
    }

    /// Returns the labels of one more router with this many hosts, for [#preview].
    private static String routerWithHosts(int count, String domain) {
        return "http.routers.many.rule="
                + IntStream.range(0, count)
                        .mapToObj(number -> "Host(`n%d.%s`)".formatted(number, domain))
                        .collect(Collectors.joining(" || "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.com", "example.co.uk"})
    void moreNamesThanLetsEncryptCertifiesInAWeekAreAWarning(String domain) throws IOException {
        assertThat(preview("api", routerWithHosts(50, domain))).contains("n49.").doesNotContain("a week");
        assertThat(preview("api", routerWithHosts(60, domain)))
                .contains("Warning: %s needs 60 certificates".formatted(domain), "34 hours", "--wildcards");
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(delimiter = ';', textBlock = """
            api ; http.routers.many.tls.domains[0].sans=*.example.com ; http: {}
            entrypoints.safe.http.tls.domains[0].sans=example.com,*.example.com ; enable=true ; http: {}
            api ; enable=true ; http: {routers: {x: {rule: "Host(`b.test`)", tls: {domains: [{main: example.com, sans: ["*.example.com"]}]}}}}
            api ; enable=true ; tls: {stores: {default: {defaultGeneratedCert: {domain: {main: "*.example.com"}}}}}
            """)
    void traefiksWildcardNeedsItsZoneBeforeTheSwitch(String flag, String label, String file) throws IOException {
        Files.writeString(directory.resolve("etc/rules/other.yml"), file);

        assertThat(preview(flag, routerWithHosts(2, "example.com") + "\n        - traefik." + label))
                .contains("*.example.com needs `panal route settings --dns example.com=SECRET` before the switch");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', textBlock = """
            dnsChallenge.provider=cloudflare      ; Traefik proves its names through DNS
            tlsChallenge                          ; open that port to everybody
            caServer=https://ca.example/directory ; orders its certificates at https://ca.example/directory
            """)
    void aResolverThatPanalsSettingsLackIsAWarning(String option, String warning) throws IOException {
        assertThat(preview("certificatesResolvers.le.acme." + option, "r.tls=true"))
                .contains(warning);
    }

    @Test
    void aServiceThatHadPlainHttpGetsAWarningAboutCertificates() throws IOException {
        assertThat(preview("api", "r.entrypoints=plain")).contains("a.test [] ok", "needs a certificate");
        assertThat(preview("api", "r.entrypoints=safe")).doesNotContain("certificate");
    }
}
