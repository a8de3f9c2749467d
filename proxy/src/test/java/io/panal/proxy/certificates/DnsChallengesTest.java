package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Certificate;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Issuer;
import io.panal.core.model.Label;
import io.panal.core.model.Meta;
import io.panal.core.model.Node;
import io.panal.core.model.Secret;
import io.panal.core.model.Stored;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.CertificateSource;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.network.dataplane.FreePort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Name;
import tools.jackson.databind.JsonNode;

/// Tests the leader's ACME DNS-01 jobs against a real Knot DNS server and Pebble. Pebble queries Knot, and
/// requires external account binding. Cloudflare's API is a fake that writes to Knot.
@Timeout(120)
@RequiresRoot
class DnsChallengesTest implements CertificateIssuer.Log {
    private static final String KEY = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGH";

    private final List<Process> processes = new ArrayList<>();
    private final List<Certificate.TxtRecord> logged = new ArrayList<>();
    private final Map<String, String> settings = new TreeMap<>();
    private View view = View.EMPTY;
    private InetSocketAddress knot;
    private String rfc2136;

    @TempDir
    private Path place;

    @BeforeEach
    void startServers() throws Exception {
        knot = new InetSocketAddress("127.0.0.1", FreePort.of("tcp"));
        Files.writeString(place.resolve("example.net.zone"), """
                @ SOA ns root 1 60 60 600 1
                @ NS ns
                ns A 127.0.0.1
                _acme-challenge TXT foreign
                _acme-challenge.shop CNAME shop.acme
                """);
        Files.writeString(place.resolve("knot.conf"), """
                server:
                  listen: 127.0.0.1@%d
                  rundir: %s
                database:
                  storage: %2$s
                key:
                  - id: panal
                    algorithm: hmac-sha256
                    secret: %s
                acl:
                  - id: update
                    key: panal
                    action: update
                template:
                  - id: default
                    storage: %2$s
                zone:
                  - domain: example.net
                    acl: update
                """.formatted(knot.getPort(), place, KEY));
        start("exec knotd -c $0/knot.conf", knot.getPort());
        while (!DnsLookups.lacksRecord(knot, new Certificate.TxtRecord("example.net.", "", ""))) {
            Thread.sleep(50);
        }
        int port = FreePort.of("tcp");
        Issuer issuer = LocalCa.create(Instant.now());
        Files.writeString(
                place.resolve("own.pem"),
                new LocalCa(issuer).issue("localhost", Instant.now()).pem());
        Files.writeString(place.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "localhost:%d", "certificate": "own.pem", "privateKey": "own.pem", "retryAfter": {"authz": 1, "order": 1},
                "externalAccountBindingRequired": true, "externalAccountMACKeys": {"ana": "%s"}}}""".formatted(port, KEY));
        start(
                ". ../setup/host.sh && cd $0 && PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 exec $(panal_https_programs)/usr/bin/pebble -config pebble.json -dnsserver 127.0.0.1:"
                        + knot.getPort(),
                port);
        put(issuer);
        settings.putAll(Map.of(
                Label.HTTPS_DIRECTORY.key(),
                "https://localhost:%d/dir".formatted(port),
                Label.HTTPS_DIRECTORY_CA.key(),
                issuer.rootCertificate()));
        rfc2136 = "RFC2136_NAMESERVER=127.0.0.1:%d\nRFC2136_TSIG_KEY=panal\nRFC2136_TSIG_SECRET=%s"
                .formatted(knot.getPort(), KEY);
    }

    private void start(String script, int port) throws Exception {
        processes.add(new ProcessBuilder("sh", "-c", script, place.toString())
                .inheritIO()
                .start());
        while (processes.getLast().isAlive()
                && PortOwners.HERE.find("tcp", port).isEmpty()) {
            Thread.sleep(50);
        }
    }

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Override
    public boolean isLeading() {
        return true;
    }

    @Override
    public View view() {
        return view;
    }

    @Override
    public Response submit(Command command) {
        Certificate next = ((Command.StoreCertificates) command).put().getFirst();
        next.order().flatMap(Certificate.Order::record).ifPresent(logged::add);
        put(next);
        return new Response.Done("", 0, List.of());
    }

    private void put(Stored<?> object) {
        view = view.after(new Batch(Instant.now(), List.of(new Change.Put(object))));
    }

    private void setSecretSetting(String label, String secret) {
        String data = Base64.getEncoder().encodeToString(secret.getBytes(UTF_8));
        put(Secret.create(
                new Id<>(label), new Secret.SecretSpec(label, Map.of(), data, Optional.empty(), Optional.empty())));
        settings.put(label, label);
        var ca = new Cluster.RootCa(
                "", "", new Cluster.JoinTokens("", ""), new Node.TlsInfo("", "", ""), Optional.empty(), "");
        put(new Cluster(
                new Id<>("swarm"),
                Meta.UNSTAMPED,
                Cluster.ClusterSpec.DEFAULT.withLabels(settings),
                ca,
                new Cluster.Addressing(List.of(), 24, 4789),
                Optional.empty()));
    }

    /// Orders a certificate for the host, and asserts that the challenge's TXT records were removed.
    ///
    /// @return the new certificate's issuer, or the reason for the failure
    private String obtain(String host) throws Exception {
        Certificate present = view.certificates().find(new Id<>(host)).orElse(Certificate.forHost(host));
        new AcmeJobs(view, this)
                .obtain(new CertificatePlan.Job(
                        present, new CertificateSource.Acme(view.httpsSettings().directory())));
        for (Certificate.TxtRecord record : logged) {
            assertThat(DnsLookups.lacksRecord(knot, record))
                    .as("removed: %s", record)
                    .isTrue();
        }
        Certificate stored = view.certificates().require(new Id<>(host));
        return stored.failure()
                .map(Certificate.Failure::why)
                .orElseGet(() -> stored.issued().orElseThrow().issuer());
    }

    @Test
    void aWildcardGetsItsCertificateOnceItsKeysAreRightAlsoThroughAnAlias() throws Exception {
        setSecretSetting(Label.HTTPS_DNS.keyFor("example.net"), rfc2136.replace("0123456789", "9876543210"));
        assertThat(obtain("*.example.net")).contains("--eab SECRET");
        setSecretSetting(Label.HTTPS_EAB.key(), "EAB_KID=ana\nEAB_HMAC=" + KEY);
        assertThat(obtain("*.example.net")).contains("refuses to change example.net.");
        setSecretSetting(Label.HTTPS_DNS.keyFor("example.net"), rfc2136);
        assertThat(obtain("*.example.net")).contains("Pebble");
        assertThat(Set.copyOf(logged)).as("the stored order goes on").hasSize(1);
        assertThat(DnsLookups.lacksRecord(
                        knot, new Certificate.TxtRecord("_acme-challenge.example.net.", "foreign", "")))
                .isFalse();
        settings.remove(Label.HTTPS_DNS.keyFor("example.net"));
        setSecretSetting(Label.HTTPS_DNS.keyFor("acme.example.net"), rfc2136);
        assertThat(obtain("shop.example.net")).contains("Pebble");
        assertThat(logged.getLast().name()).isEqualTo("shop.acme.example.net.");
        assertThat(obtain("*.a.example.net")).contains("a wildcard needs its zone");
    }

    @Test
    void theTxtRecordIsCreatedAndDeletedThroughCloudflare() throws Exception {
        List<Certificate.TxtRecord> records = new CopyOnWriteArrayList<>();
        HttpServer api = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        api.createContext("/", exchange -> {
            byte[] body = Codec.JSON.write(
                    "Bearer right".equals(exchange.getRequestHeaders().getFirst("Authorization"))
                            ? Map.of("success", true, "result", handleCloudflareRequest(exchange, records))
                            : Map.of("success", false, "errors", List.of(Map.of("message", "bad token"))));
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        api.start();
        try {
            String secret = "CLOUDFLARE_BASE_URL=http://127.0.0.1:%d\nDNS_RESOLVER=127.0.0.1:%d\nCF_DNS_API_TOKEN="
                    .formatted(api.getAddress().getPort(), knot.getPort());
            setSecretSetting(Label.HTTPS_EAB.key(), "EAB_KID=ana\nEAB_HMAC=" + KEY);
            setSecretSetting(Label.HTTPS_DNS.keyFor("apps.example.net"), secret + "wrong");
            assertThat(obtain("*.apps.example.net")).isEqualTo("Cloudflare refuses: bad token");
            setSecretSetting(Label.HTTPS_DNS.keyFor("apps.example.net"), secret + "right");
            assertThat(obtain("*.apps.example.net")).contains("Pebble");
        } finally {
            api.stop(0);
        }
    }

    private List<?> handleCloudflareRequest(HttpExchange exchange, List<Certificate.TxtRecord> records)
            throws IOException {
        var server = new Rfc2136(new ProviderCredentials("knot", rfc2136));
        Name zone = Name.fromString("example.net.");
        switch (exchange.getRequestMethod() + " " + exchange.getRequestURI()) {
            case "GET /zones?name=example.net" -> {
                return List.of(Map.of("id", "z"));
            }
            case "GET /zones/z/dns_records?type=TXT&name=_acme-challenge.apps.example.net" -> {
                return records.stream()
                        .map(record -> Map.of("id", "r", "content", record.value()))
                        .toList();
            }
            case "POST /zones/z/dns_records" -> {
                JsonNode request = Codec.JSON.parse(exchange.getRequestBody().readAllBytes());
                records.add(new Certificate.TxtRecord(
                        request.path("name").asString() + ".",
                        request.path("content").asString().replace("\"", ""),
                        ""));
                server.add(zone, records.getLast());
            }
            case "DELETE /zones/z/dns_records/r" -> server.remove(zone, records.removeLast());
            default -> throw new IOException("unknown: " + exchange.getRequestURI());
        }
        return List.of();
    }
}
