package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Label;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Stored;
import io.panal.api.route.CertificateSource;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.route.CertificatePlan;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.kernel.system.PortOwners;
import io.panal.network.dataplane.FreePort;
import io.panal.proxy.certificates.DnsLookups.Presence;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Runs the leader's ACME jobs against a real Knot DNS server and Pebble. Pebble is behind a [StrictCa], requires
/// external account binding, and queries Knot through a [LaggingNameServer].
abstract class AcmeHarness implements CertificateIssuer.Log {
    static final String KEY = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGH";
    /// The key of the external account. It has 64 bytes, from which acme4j would choose HS512.
    static final String EAB_KEY = Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(KEY.repeat(2).substring(0, 64).getBytes(UTF_8));
    /// The address of `home.example.net`.
    static final String HOME = "127.80.0.1";
    /// The line of a provider's secret that skips the wait for other vantage points.
    static final String NO_DELAY = "\nDNS_PROPAGATION_SECONDS=0";

    private final List<Process> processes = new ArrayList<>();
    final List<Certificate.TxtRecord> logged = new CopyOnWriteArrayList<>();
    final Map<String, String> settings = new TreeMap<>();
    volatile View view = View.EMPTY;
    InetSocketAddress knot;
    LaggingNameServer vantagePoint;
    /// The time by which the CA's name server is behind, from when an order is stored.
    Duration lag = Duration.ZERO;
    StrictCa ca;
    String rfc2136;
    /// The addresses of names for the leader's own test.
    TokenFetcher.Resolver resolver = host -> {
        throw new UnknownHostException(host);
    };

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
                home A %s
                *.wild A 192.0.2.1
                real.wild A 192.0.2.2
                *.six AAAA 2001:db8::1
                *.dyn CNAME home
                """.formatted(HOME));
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
                  - id: narrow
                    algorithm: hmac-sha256
                    secret: %3$s
                acl:
                  - id: narrow
                    key: narrow
                    action: update
                    update-owner: name
                    update-owner-name: _acme-challenge.shop.wild.example.net.
                  - id: update
                    key: panal
                    action: update
                template:
                  - id: default
                    storage: %2$s
                zone:
                  - domain: example.net
                    acl: [update, narrow]
                """.formatted(knot.getPort(), place, KEY));
        start("exec knotd -c $0/knot.conf", knot.getPort());
        while (DnsLookups.findRecord(knot, new Certificate.TxtRecord("example.net.", "", "")) != Presence.ABSENT) {
            Thread.sleep(50);
        }
        int port = FreePort.of("tcp");
        Issuer issuer = LocalCa.create(Instant.now());
        String pem = new LocalCa(issuer).issue("localhost", Instant.now()).pem();
        Files.writeString(place.resolve("own.pem"), pem);
        vantagePoint = new LaggingNameServer(knot);
        ca = new StrictCa(port, pem);
        Files.writeString(place.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "localhost:%d", "certificate": "own.pem", "privateKey": "own.pem", "retryAfter": {"authz": 1, "order": 1},
                "httpPort": 80, "externalAccountBindingRequired": true, "externalAccountMACKeys": {"ana": "%s"}}}""".formatted(port, EAB_KEY));
        start(
                ". ../../setup/host.sh && cd $0 && PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 exec $(panal_https_programs)/usr/bin/pebble -config pebble.json -dnsserver 127.0.0.1:"
                        + vantagePoint.address().getPort(),
                port);
        put(issuer);
        settings.putAll(Map.of(
                Label.HTTPS_DIRECTORY.key(),
                ca.directory(),
                Label.HTTPS_ACCEPTED.key(),
                ca.directory(),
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
    void stopServers() throws Exception {
        ca.close();
        vantagePoint.close();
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
        vantagePoint.behindUntil = Instant.now().plus(lag);
        put(next);
        return new Response.Done("", 0, List.of());
    }

    synchronized void put(Stored<?> object) {
        view = view.after(new Batch(Instant.now(), List.of(new Change.Put(object))));
    }

    void setSecretSetting(String label, String secret) {
        String data = Base64.getEncoder().encodeToString(secret.getBytes(UTF_8));
        put(Secret.create(
                new Id<>(label), new Secret.SecretSpec(label, Map.of(), data, Optional.empty(), Optional.empty())));
        settings.put(label, label);
        var root = new Cluster.RootCa(
                "", "", new Cluster.JoinTokens("", ""), new Node.TlsInfo("", "", ""), Optional.empty(), "");
        put(new Cluster(
                new Id<>("swarm"),
                Meta.UNSTAMPED,
                Cluster.ClusterSpec.DEFAULT.withLabels(settings),
                root,
                new Cluster.Addressing(List.of(), 24, 4789),
                Optional.empty()));
    }

    /// Configures the external account, and a zone at Knot without the wait for other vantage points.
    void configureZone(String zone) {
        setSecretSetting(Label.HTTPS_EAB.key(), "EAB_KID=ana\nEAB_HMAC=" + EAB_KEY);
        setSecretSetting(Label.HTTPS_DNS.keyFor(zone), rfc2136 + NO_DELAY);
    }

    Certificate stored(String host) {
        return view.certificates().find(new Id<>(host)).orElse(Certificate.forHost(host));
    }

    /// Makes one attempt for a host, and asserts that only the TXT record of a pending order is left.
    ///
    /// @return the new certificate's issuer, or the reason for the failure
    String obtain(String host) throws Exception {
        new AcmeJobs(view, this, resolver)
                .obtain(new CertificatePlan.Job(stored(host), new CertificateSource.Acme(ca.directory())));
        Certificate stored = stored(host);
        for (Certificate.TxtRecord record : logged) {
            if (!stored.order().flatMap(Certificate.Order::record).equals(Optional.of(record))) {
                assertThat(DnsLookups.findRecord(knot, record)).as("%s", record).isEqualTo(Presence.ABSENT);
            }
        }
        return stored.failure()
                .map(Certificate.Failure::why)
                .orElseGet(() -> stored.issued().orElseThrow().issuer());
    }

    /// Gives a host a certificate of the CA that ends after this time.
    void storeCertificate(String host, Duration left) throws Exception {
        String pem = new LocalCa(view.issuer().orElseThrow())
                .issue(host, Instant.now())
                .pem();
        put(stored(host)
                .withIssued(new Certificate.Issued(
                        ca.directory(), pem, "CA", Instant.now().plus(left), Certificate.Renewal.NEVER)));
    }
}
