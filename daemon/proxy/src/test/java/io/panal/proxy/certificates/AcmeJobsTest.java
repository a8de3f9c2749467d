package io.panal.proxy.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Certificate;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.core.route.CertificatePlan;
import io.panal.core.route.HostCertificates;
import io.panal.core.route.RouteStatuses;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.proxy.certificates.DnsLookups.Presence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the leader's orders against the limits, delays and refusals of real CAs.
@Timeout(120)
@RequiresRoot
class AcmeJobsTest extends AcmeHarness {
    private static final String HOST = "a.example.net";

    private void deploy(String routes) {
        ServiceSpec spec = Codec.JSON.bind(
                Codec.JSON.tree(
                        Map.of("Name", "web", "TaskTemplate", Map.of(), "Labels", Map.of(Label.HTTPS.key(), routes))),
                ServiceSpec.class);
        put(Service.create(new Id<>("web"), spec, new Id<>("revision"), Instant.now()));
    }

    /// Runs the leader's plan until nothing is due.
    private void obtainAll() throws Exception {
        while (!CertificatePlan.of(view, Instant.now()).obtain().isEmpty()) {
            obtain(CertificatePlan.of(view, Instant.now())
                    .obtain()
                    .getFirst()
                    .present()
                    .host());
        }
    }

    @Test
    void twoHundredNamesBelowAWildcardCostOneOrder() throws Exception {
        configureZone("example.net");
        deploy(IntStream.range(0, 200)
                        .mapToObj("n%d.example.net:80,"::formatted)
                        .collect(Collectors.joining()) + "*.example.net:80");

        obtainAll();

        assertThat(ca.orders).containsExactly("*.example.net");
        var byHost = HostCertificates.of(view).byHost();
        assertThat(byHost).hasSize(201);
        for (var host : byHost.entrySet()) {
            String pem = host.getValue().present().issued().orElseThrow().pem();
            assertThat(CertificateChains.covers(Pem.certificates(pem).getFirst(), host.getKey()))
                    .isTrue();
        }
    }

    @Test
    void theDomainsLimitNamesTheRemedyAndSparesRenewals() throws Exception {
        configureZone("example.net");
        ca.certificates.set(StrictCa.CERTIFICATES_PER_DOMAIN - 1);
        deploy("a.example.net:80,b.example.net:80");
        Instant start = Instant.now().minusSeconds(1);

        obtainAll();

        assertThat(RouteStatuses.all(view).getLast().problem()).contains("too many certificates", "--wildcards");
        assertThat(stored("b.example.net").failure().orElseThrow().retryAt()).isAfter(start.plus(StrictCa.REFILL));
        put(stored(HOST).withImmediateRenewal());
        assertThat(obtain(HOST)).contains("Pebble");
        assertThat(ca.orders).containsExactly(HOST, HOST);
    }

    @ParameterizedTest
    @CsvSource({"validation, still validating the name", "issuance, still issuing the certificate"})
    void aSlowCaKeepsItsOrderAndRecord(String step, String status) throws Exception {
        configureZone("example.net");
        ca.stalledStep = step;

        assertThat(obtain(HOST)).contains(status);
        assertThat(DnsLookups.findRecord(knot, logged.getLast())).isEqualTo(Presence.PRESENT);

        ca.stalledStep = "";
        assertThat(obtain(HOST)).contains("Pebble");
        assertThat(ca.orders).hasSize(1);
    }

    @ParameterizedTest(name = "by the user: {0}")
    @ValueSource(booleans = {true, false})
    void aStuckOrderIsAbandonedByRenewOrAfterADay(boolean isByUser) throws Exception {
        configureZone("example.net");
        ca.stalledStep = "validation";
        obtain(HOST);
        if (isByUser) {
            put(stored(HOST).withImmediateRenewal());
        } else {
            put(stored(HOST).withFailure(new Certificate.Failure(ca.directory(), "slow", 100, false, Instant.EPOCH)));
            obtain(HOST);
        }

        assertThat(obtain(HOST)).contains("still validating");

        assertThat(ca.orders).hasSize(2);
        assertThat(ca.deactivations).hasValue(1);
        assertThat(DnsLookups.findRecord(knot, logged.getFirst())).isEqualTo(Presence.ABSENT);
    }

    /// The details are those of Boulder's `va/caa.go` and `va/va.go`.
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            caa          | CAA record for example.net prevents issuance             | allow this CA in the domain's CAA records
            unauthorized | 2001:db8::7: Invalid response from http://a.example.net/ | correct or remove the name's AAAA record
            """)
    void aRefusalThatIsDueToADnsRecordNamesIt(String type, String detail, String remedy) throws Exception {
        configureZone("example.net");
        ca.finalizationProblem = Optional.of(Map.of("type", type, "detail", detail));

        assertThat(obtain(HOST)).contains(detail, remedy);
        assertThat(stored(HOST).order()).isEmpty();
    }

    @Test
    void theLeadersOwnTestDoesNotLetACertificateExpire() throws Exception {
        configureZone("other.example.net");
        for (int days : List.of(20, 6)) {
            storeCertificate(HOST, Duration.ofDays(days));
            assertThat(obtain(HOST)).contains("does not resolve");

            obtain(HOST);

            assertThat(ca.orders).hasSize(days > 7 ? 0 : 1);
        }
    }
}
