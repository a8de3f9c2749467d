package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests with curl where and how the dashboard is served, on a manager and a worker.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DashboardServingIT {
    private static final String MANAGER = "one";
    private static final String WORKER = "two";
    private static final String NAME = "panal.apps.test";

    /// The shell functions of the tests: `code` prints a response's status, `page` the PID of the page's process,
    /// and `keys` the names for which the node has a key.
    private static final String FUNCTIONS = """
            cd /root
            U=https://panal.apps.test
            get() { curl -sk --cacert /dev/null --noproxy '*' -m 90 --connect-to ::127.0.0.1: "$@"; }
            code() { get -o /dev/null -w '%{http_code}\\n' "$@" || :; }
            page() { pgrep -u 65521 -f 'ServedDashboardProgram --listen' || :; }
            keys() { for file in /run/panal/https/*.pem; do openssl x509 -in $file -noout -ext subjectAltName; done 2>&1 || :; }
            """;

    private final MachineFixture place = MachineFixture.make();

    @BeforeAll
    void formSwarm() {
        PageServer.buildPage();
        place.create(MANAGER, WORKER);
        panal("swarm init --advertise-addr " + place.address(MANAGER)).requireSuccess();
        String token = panal("swarm join-token -q worker").requireSuccess();
        place.panal(WORKER, "swarm", "join", "--token", token, place.address(MANAGER) + ":2377")
                .requireSuccess();
    }

    @AfterEach
    void stopServing() {
        Eventually.untilAsserted(() -> panal("dashboard stop").requireSuccess());
        await(MANAGER, "page; ls /run/panal | grep -x dashboard || :", "");
    }

    @AfterAll
    void removeSwarm() {
        place.close();
    }

    private ProcessResult panal(String line) {
        // The client in this process lacks the commands of the module program.
        return line.startsWith("dashboard")
                ? place.runInside(MANAGER, "panal " + line)
                : place.panal(MANAGER, line.split(" "));
    }

    private String run(String machine, String script) {
        return place.runInside(machine, FUNCTIONS + script).requireSuccess();
    }

    private void await(String machine, String script, String expected) {
        Eventually.awaitEqual(script, expected, () -> run(machine, script));
    }

    private String serve(String options) {
        return panal("dashboard serve %s --allow=all --certificate= --idle=15m %s".formatted(NAME, options))
                .requireSuccess();
    }

    @Test
    void theGuideWorksAndItsStopLeavesNothing() throws IOException {
        Path page = Guide.page("guides/dashboard.md");
        place.runInside(MANAGER, Guide.script(Guide.read(page).lines().toList(), Path.of("/root"), line -> line))
                .requireSuccess();

        await(MANAGER, "page; ls /run/panal | grep -xE 'dashboard|https' || :", "");
        assertThat(panal("dashboard status").status()).isOne();
    }

    @Test
    void onlyAnAdmittedRequestStartsTheProcess() {
        assertThat(panal("dashboard serve 192.0.2.1").err()).contains("is an IP address");
        panal("dashboard serve --allow 192.0.2.0/24 " + NAME).requireSuccess();
        assertThat(panal("dashboard serve " + NAME).requireSuccess()).contains("192.0.2.0/24");
        assertThat(run(MANAGER, "code -H 'X-Forwarded-For: 192.0.2.1' $U; page"))
                .isEqualTo("403");

        serve("");
        assertThat(run(MANAGER, "page; code -Z \"$U/?code=private[1-20]\"").lines())
                .hasSize(20)
                .containsOnly("200");
        Eventually.untilAsserted(() -> assertThat(panal("route logs").requireSuccess())
                .contains(NAME, " 200 ")
                .doesNotContain("private"));
    }

    @Test
    void theProcessHasNoRights() {
        serve("");
        assertThat(run(MANAGER, "code $U/api/sign-in")).isEqualTo("200");

        assertThat(run(MANAGER, "cat /proc/$(page)/status"))
                .contains("Uid:\t65521\t65521\t65521", "NoNewPrivs:\t1")
                .doesNotContainPattern("Cap\\w+:\t0*[1-9a-f]");
        assertThat(run(MANAGER, """
                inside() { nsenter -t $(page) -m -n -p -r -S 65521 -G 65521 "$@"; }
                inside ip -br link | cut -d' ' -f1
                inside curl -s -o /dev/null -w '%{http_code}\\n' --unix-socket /sockets/session.sock http://x/services
                for path in /run/panal /run/docker.sock /var/lib/panal /etc/shadow; do inside ls -d $path; done
                inside touch /sockets/file && echo writes
                inside unshare --user echo gains capabilities
                :""")).isEqualTo("lo\n401");
    }

    @Test
    void noRequestIsLostWhileProcessesEndAndStart() {
        serve("--idle=1s");

        assertThat(run(MANAGER, """
                : >pids
                until [ $(sort -u pids | wc -l) -ge 3 ]; do code $U; page >>pids; done
                """).lines()).containsOnly("200");
        await(MANAGER, "page", "");
    }

    @Test
    void aKilledProcessReturnsAndACrashLoopIsReported() {
        serve("--idle=14m");

        for (int round = 1; round <= 3; round++) {
            assertThat(run(MANAGER, "code $U")).isEqualTo("200");
            String killed = run(MANAGER, "pid=$(page); kill -9 $pid && echo $pid");
            // Until the daemon has noticed the exit, HAProxy passes requests to the socket of the dying process.
            Eventually.untilAsserted(
                    () -> assertThat(run(MANAGER, "page")).isNotEmpty().isNotEqualTo(killed));
        }
        Eventually.untilAsserted(() -> assertThat(panal("doctor").output()).contains("keeps failing"));
        assertThat(panal("doctor").output()).doesNotContain("sigprocmask");
        assertThat(panal("dashboard status").status()).isOne();
        await(MANAGER, "code $U", "200");
    }

    @Test
    void aProcessThatHangsIsReplaced() {
        serve("--idle=13m");
        assertThat(run(MANAGER, "code $U")).isEqualTo("200");

        String stopped = run(MANAGER, "page; kill -STOP $(page)");

        await(MANAGER, "test -e /proc/%s || code $U".formatted(stopped), "200");
    }

    @Test
    void aWildcardRouteGetsNoRequestForTheNameAndIsReported() {
        serve("");
        // This route responds with 403.
        panal(
                        "service create -d --no-resolve-image --replicas 0 --name apps -l io.panal.https=*.apps.test:80 -l io.panal.https.allow=192.0.2.1 busybox")
                .requireSuccess();
        await(MANAGER, "code https://shop.apps.test", "403");
        await(WORKER, "code https://shop.apps.test", "403");
        String spellings = """
                for host in panal.apps.test PANAL.Apps.Test panal.apps.test. panal.apps.test:8443; do
                    code -H "Host: $host" https://shop.apps.test/
                done
                code http://panal.apps.test/.well-known/acme-challenge/token
                """;

        assertThat(run(MANAGER, spellings).lines()).containsOnly("200");
        assertThat(run(WORKER, spellings).lines()).containsOnly("503");
        assertThat(run(WORKER, "keys")).contains("*.apps.test").doesNotContain(NAME);
        Eventually.untilAsserted(() -> assertThat(panal("doctor").output()).contains("could pose as"));
        panal("service rm apps").requireSuccess();
        assertThat(panal("dashboard status").output()).doesNotContain("could pose as");
    }

    @Test
    void aPublicNameIsPendingUntilAcmeHasCertifiedIt() throws IOException {
        ProcessResult pending = panal("dashboard serve panal.example.com");
        assertThat(pending.status()).isOne();
        assertThat(pending.out()).contains("--accept-terms");
        assertThat(panal("doctor").output()).contains("panal.example.com (the dashboard)");

        run(MANAGER, "echo %s panal.example.com >>/etc/hosts".formatted(place.address(MANAGER)));
        Path programs = Path.of(Commands.run("sh", "-c", ". ../setup/host.sh && panal_https_programs")
                .requireSuccess());
        try (var pebble =
                new Pebble(programs, place.storage().resolve("pebble"), place.host(), place.address(MANAGER))) {
            panal("route settings --accept-terms --directory %s --directory-ca %s"
                            .formatted(pebble.url(), pebble.certificate()))
                    .requireSuccess();
            Eventually.untilAsserted(
                    () -> panal("dashboard serve panal.example.com").requireSuccess());
            assertThat(TlsClient.certificate(place.address(MANAGER), "panal.example.com", pebble.root())
                            .toString())
                    .contains("Pebble");
        }
    }

    @Test
    void aUsersCertificateIsValidatedAndServed() {
        run(MANAGER, """
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=Office \\
                    -addext subjectAltName=DNS:panal.apps.test -keyout key.pem -out chain.pem
                cat chain.pem key.pem | panal secret create office -
                """);
        assertThat(panal("dashboard serve --certificate office other.test").err())
                .contains("not for other.test");

        assertThat(serve("--certificate=office")).contains("Office");
        assertThat(run(MANAGER, "code --no-insecure --cacert chain.pem $U")).isEqualTo("200");
        assertThat(panal("secret rm office").err()).contains("the dashboard's certificate");
    }

    @Test
    void keyAndProcessFollowTheRoleAndNeedNoLeader() {
        serve("");
        panal("node promote " + WORKER).requireSuccess();
        await(WORKER, "code $U/api/sign-in", "200");
        assertThat(run(WORKER, "keys")).contains(NAME);
        Eventually.awaitEqual(
                "the vote",
                "reachable",
                () -> panal("node inspect -f {{.ManagerStatus.Reachability}} " + WORKER)
                        .out()
                        .strip());

        String signalDaemon = "pkill -%s -f '^[^ ]*java .*Main daemon'";
        run(MANAGER, signalDaemon.formatted("STOP"));
        try {
            run(WORKER, "kill -STOP $(page); " + signalDaemon.formatted("KILL"));
            await(WORKER, "page", "");
            await(WORKER, "code $U; code $U/api/sign-in", "200\n503");
        } finally {
            run(MANAGER, signalDaemon.formatted("CONT"));
        }

        Eventually.untilAsserted(() -> panal("node demote " + WORKER).requireSuccess());
        await(WORKER, "page; code $U", "000");
        assertThat(run(WORKER, "keys")).doesNotContain(NAME);
    }
}
