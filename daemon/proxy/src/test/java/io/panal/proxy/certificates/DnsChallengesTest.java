package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.panal.api.model.Certificate;
import io.panal.api.model.Label;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.proxy.certificates.DnsLookups.Presence;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Resolver;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Type;
import org.xbill.DNS.Update;

/// Tests where the records of DNS-01 go, and how long the leader waits for them.
@Timeout(120)
@RequiresRoot
class DnsChallengesTest extends AcmeHarness {
    @Test
    void aWildcardGetsItsCertificateOnceItsKeysAreRightAlsoThroughAnAlias() throws Exception {
        setSecretSetting(Label.HTTPS_DNS.keyFor("example.net"), rfc2136.replace("0123456789", "9876543210"));
        assertThat(obtain("*.example.net")).contains("--eab SECRET");
        setSecretSetting(Label.HTTPS_EAB.key(), "EAB_KID=ana\nEAB_HMAC=" + EAB_KEY);
        assertThat(obtain("*.example.net")).contains("refuses to change example.net.");
        setSecretSetting(Label.HTTPS_DNS.keyFor("example.net"), rfc2136 + NO_DELAY);
        assertThat(obtain("*.example.net")).contains("Pebble");
        assertThat(Set.copyOf(logged)).as("the stored order goes on").hasSize(1);
        assertThat(DnsLookups.findRecord(
                        knot, new Certificate.TxtRecord("_acme-challenge.example.net.", "foreign", "")))
                .isEqualTo(Presence.PRESENT);
        settings.remove(Label.HTTPS_DNS.keyFor("example.net"));
        setSecretSetting(Label.HTTPS_DNS.keyFor("acme.example.net"), rfc2136 + NO_DELAY);
        assertThat(obtain("shop.example.net")).contains("Pebble");
        assertThat(logged.getLast().name()).isEqualTo("shop.acme.example.net.");
        assertThat(obtain("*.a.example.net")).contains("a wildcard needs its zone");
    }

    private boolean hasAddress(String host) throws IOException {
        for (int type : List.of(Type.A, Type.AAAA)) {
            Message query =
                    Message.newQuery(org.xbill.DNS.Record.newRecord(Name.fromString(host + "."), type, DClass.IN));
            if (!DnsLookups.resolver(knot)
                    .send(query)
                    .getSection(Section.ANSWER)
                    .isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "shop.wild, *.wild, shop.wild a.shop.wild",
        "a.b.wild, *.wild, a.b.wild b.wild c.b.wild",
        "*.preview.wild, *.wild, preview.wild a.preview.wild",
        "shop.six, *.six, shop.six",
        "real.wild, _acme-challenge.real.wild, real.wild shop.wild",
        "*.wild, _acme-challenge.wild, shop.wild",
        "shop.dyn, home, shop.dyn"
    })
    void aChallengeHidesNoNameWhoseAddressIsAWildcardRecord(String name, String owner, String neighbours)
            throws Exception {
        String host = name + ".example.net";
        configureZone("example.net");
        ca.stalledStep = "validation";
        assertThat(obtain(host)).contains("still validating");

        assertThat(DnsLookups.findRecord(knot, logged.getLast())).isEqualTo(Presence.PRESENT);
        for (String neighbour : neighbours.split(" ")) {
            assertThat(hasAddress(neighbour + ".example.net")).as(neighbour).isTrue();
        }
        assertThat(logged.getLast().name()).isEqualTo(owner + ".example.net.");
        ca.stalledStep = "";
        assertThat(obtain(host)).contains("Pebble");
    }

    @Test
    void aKeyThatMayChangeOnlyTheChallengesNameWorksOnceTheNameHasARecord() throws Exception {
        var update = new Update(Name.fromString("example.net."));
        update.add(Name.fromString("shop.wild.example.net."), Type.A, 1, "192.0.2.1");
        Resolver administrator = DnsLookups.resolver(knot);
        administrator.setTSIGKey(new TSIG(TSIG.HMAC_SHA256, "panal", KEY));
        rfc2136 = rfc2136.replace("KEY=panal", "KEY=narrow");
        configureZone("example.net");
        assertThat(obtain("shop.wild.example.net")).startsWith("give shop.wild.example.net its own DNS record");
        assertThat(logged).isEmpty();

        assertThat(administrator.send(update).getRcode()).isZero();

        assertThat(obtain("shop.wild.example.net")).contains("Pebble");
    }

    @ParameterizedTest(name = "{0}, {1} days before its end")
    @CsvSource({"shop.dyn, 20, false", "shop.dyn, 6, true", "*.shop.dyn, 20, false", "*.shop.dyn, 6, true"})
    void aRenewalHidesANameOnlyToKeepItsCertificateFromExpiring(String name, int days, boolean isRenewed)
            throws Exception {
        String host = name + ".example.net";
        configureZone("dyn.example.net");
        storeCertificate(host, Duration.ofDays(days));
        assertThat(obtain(host)).startsWith("give shop.dyn.example.net its own DNS record");

        assertThat(obtain(host)).contains(isRenewed ? "Pebble" : "its own DNS record");

        assertThat(logged.isEmpty()).isEqualTo(!isRenewed);
    }

    @Test
    void aNameBelowAWildcardAliasIsProvedByHttpIfTheCaAcceptsThat() throws Exception {
        configureZone("dyn.example.net");
        resolver = _ -> new InetAddress[] {InetAddress.ofLiteral(HOME)};
        HttpServer proxy = HttpServer.create(new InetSocketAddress(HOME, 80), 0, "/", exchange -> {
            boolean isRefused = exchange.getRequestHeaders().getFirst("Host").startsWith("private.")
                    && !exchange.getRequestHeaders().getFirst("User-Agent").equals("Panal");
            String token = exchange.getRequestURI().getPath().replaceAll(".*/", "");
            exchange.sendResponseHeaders(isRefused ? 403 : 200, 0);
            exchange.getResponseBody()
                    .write((token + "." + view.issuer().orElseThrow().thumbprint()).getBytes(UTF_8));
            exchange.close();
        });
        proxy.start();
        try {
            assertThat(obtain("shop.dyn.example.net")).contains("Pebble");
            storeCertificate("private.dyn.example.net", Duration.ofDays(20));
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(obtain("private.dyn.example.net")).contains("its own DNS record", "could not validate");
            }
            storeCertificate("private.dyn.example.net", Duration.ofDays(6));
            assertThat(obtain("private.dyn.example.net")).contains("could not validate");
            assertThat(logged).isEmpty();

            assertThat(obtain("private.dyn.example.net")).contains("Pebble");
            assertThat(logged).isNotEmpty();
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void byDefaultTheLeaderWaitsForANameServerThatOnlyTheCaReaches() throws Exception {
        configureZone("example.net");
        lag = Duration.ofMinutes(1);
        assertThat(obtain("a.example.net")).as("without a wait").contains("could not validate");

        lag = Duration.ofSeconds(5);
        setSecretSetting(Label.HTTPS_DNS.keyFor("example.net"), rfc2136);

        assertThat(obtain("a.example.net")).contains("Pebble");
    }

    @Test
    void aRecordIsConfirmedOnlyByTheAuthorityOfEachNameServer() throws Exception {
        var record = new Certificate.TxtRecord("_acme-challenge.example.net.", "foreign", "");
        List<InetSocketAddress> other = List.of(vantagePoint.address());
        vantagePoint.behindUntil = Instant.now().plusSeconds(2);
        assertThat(DnsChallenges.awaitServers(record, List.of(List.of(knot, vantagePoint.address()))))
                .isTrue();
        assertThat(DnsLookups.findRecord(vantagePoint.address(), record)).isEqualTo(Presence.PRESENT);

        vantagePoint.isIntercepted = true;

        assertThat(DnsChallenges.awaitServers(record, List.of(List.of(knot), other)))
                .isFalse();
        assertThat(DnsChallenges.awaitServers(record, List.of())).isFalse();
    }

    private void configureCloudflare(FakeCloudflare api, String tokens) {
        setSecretSetting(
                Label.HTTPS_DNS.keyFor("apps.example.net"),
                "CLOUDFLARE_BASE_URL=%s\nDNS_RESOLVER=127.0.0.1:%d\n%s"
                        .formatted(api.url(), knot.getPort(), tokens + NO_DELAY));
    }

    @Test
    void theTxtRecordIsCreatedAndDeletedThroughCloudflare() throws Exception {
        String host = "*.apps.example.net";
        configureZone("apps.example.net");
        try (var api = new FakeCloudflare(new Rfc2136(new ProviderCredentials("knot", rfc2136)))) {
            for (int count = 0; count < 30; count++) {
                api.records.put(
                        "left" + count, new Certificate.TxtRecord("_acme-challenge.apps.example.net", "" + count, ""));
            }
            configureCloudflare(api, "CF_DNS_API_TOKEN=wrong");
            assertThat(obtain(host)).isEqualTo("Cloudflare refuses: Invalid request headers: bad token");
            configureCloudflare(api, "CF_DNS_API_TOKEN=records");
            assertThat(obtain(host)).contains("Zone:Read");
            configureCloudflare(api, "CLOUDFLARE_DNS_API_TOKEN=records\nCF_ZONE_API_TOKEN=zones");
            api.outage = 502;
            assertThat(obtain(host)).isEqualTo("Cloudflare refuses: status 502");
            api.outage = 429;
            Instant start = Instant.now();
            assertThat(obtain(host)).contains("too many requests");
            assertThat(stored(host).failure().orElseThrow().retryAt()).isAfter(start.plusSeconds(300));
            api.outage = 0;
            ca.stalledStep = "validation";
            assertThat(obtain(host)).contains("still validating");
            ca.stalledStep = "";

            assertThat(obtain(host)).as("with a record that exists already").contains("Pebble");
            assertThat(api.records).hasSize(30);

            var provider = new Cloudflare(
                    new ProviderCredentials("s", "CF_DNS_API_TOKEN=right\nCLOUDFLARE_BASE_URL=" + api.url()));
            provider.remove(
                    Name.fromString("example.net."),
                    new Certificate.TxtRecord("_acme-challenge.apps.example.net.", "9", ""));
            assertThat(api.records).hasSize(29);
        }
    }
}
