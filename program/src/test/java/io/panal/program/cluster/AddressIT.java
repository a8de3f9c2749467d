package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a moving address on three managers with real keepalived. Node `one` is not a candidate
/// for the address, and runs the service's task.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AddressIT {
    private static final List<String> CANDIDATES = List.of("two", "three");
    private static final String CANDIDATE_CONSTRAINT = " --constraint node.hostname!=one";

    private ThreeManagers swarm;
    private MachineFixture place;
    private String address;
    private String daemonControl;

    @BeforeAll
    void addAddress() throws Exception {
        daemonControl = Files.readString(Path.of("..", "setup", "machine-daemon"));
        swarm = ThreeManagers.create("nginx");
        place = swarm.place();
        address = place.network() + "10";
        panal(
                        "service create -q --name web -p 8080:80 --constraint node.hostname==one --label io.panal.https=web.test:80 "
                                + swarm.image())
                .requireSuccess();
        panal("address add " + address + CANDIDATE_CONSTRAINT).requireSuccess();
    }

    @BeforeEach
    void awaitTwoCandidates() {
        Eventually.untilAsserted(
                () -> assertThat(listAddresses()).contains(address + " " + awaitHolder() + " three,two ok"));
    }

    @AfterAll
    void removeMachines() {
        swarm.close();
    }

    private ProcessResult panal(String line) {
        return place.panal("one", line.split(" "));
    }

    private String listAddresses() {
        return place.panal("one", "address", "ls", "--format", "{{.Address}} {{.Holder}} {{.Candidates}} {{.Status}}")
                .output();
    }

    private List<String> holders(String ip) {
        return CANDIDATES.stream()
                .filter(machine -> place.isRunning(machine)
                        && !place.runInside(machine, "ip -o address show dev eth0 to " + ip)
                                .out()
                                .isBlank())
                .toList();
    }

    private String awaitHolder() {
        return Eventually.awaitMatch("one holder", () -> holders(address), all -> all.size() == 1)
                .getFirst();
    }

    private static String otherCandidate(String machine) {
        return CANDIDATES.get(1 - CANDIDATES.indexOf(machine));
    }

    private void awaitServedBy(String machine) {
        Eventually.awaitEqual("the holder", machine, this::awaitHolder);
        Eventually.untilAsserted(() -> Commands.run(
                        "curl",
                        "-fskm2",
                        "--resolve",
                        "web.test:443:" + address,
                        "--fail-early",
                        "https://web.test",
                        address + ":8080")
                .requireSuccess());
    }

    /// Returns the output of `node what-if` for the address's holder. The prediction uses the nodes' reports,
    /// which follow the kernel's state, so this method first waits until the swarm lists that holder.
    private String predictLossOfHolder(String machine) {
        Eventually.untilAsserted(() -> assertThat(listAddresses()).contains(address + " " + machine + " "));
        return panal("node what-if " + machine).out();
    }

    private void awaitProblem(String... parts) {
        Eventually.untilAsserted(() ->
                assertThat(panal("doctor").output().replaceAll("\\s+", " ")).contains(parts));
    }

    private void awaitNothingLeft(String machine, String ip) {
        Eventually.awaitEqual(
                "what is left",
                "",
                () -> place.runInside(machine, """
                ip -o address show to %1$s; pgrep -af '[a]ddresses/%1$s/'; ls /run/panal/addresses | grep -x %1$s
                nft list tables | grep handover""".formatted(ip)).out().strip());
    }

    private void controlDaemon(String machine, String verb) {
        place.runInside(machine, "set -- %s\n%s".formatted(verb, daemonControl)).requireSuccess();
    }

    private void assertNoRequestFails(Runnable operation) throws InterruptedException {
        var requests = Requests.start(Collections.nCopies(4, new InetSocketAddress(address, 8081)));
        try (requests) {
            operation.run();
            long before = requests.requestCount();
            Eventually.awaitMatch("more requests", requests::requestCount, made -> made > before + 200);
        }
        assertThat(requests.failures()).as("of %d", requests.requestCount()).isEmpty();
    }

    @Test
    void refusesAnAddressThatIsOutsideOrInUse() {
        assertThat(panal("address add 192.0.2.10").output()).contains("outside the nodes' subnets (" + place.network());
        assertThat(panal("address add " + place.address("two")).output()).contains("in use by node two");
        assertThat(panal("address add " + place.host()).output()).contains("in use by the host with the MAC");
        assertThat(panal("address ls -q").requireSuccess()).isEqualTo(address);
    }

    @Test
    void aDrainAndAShutdownFailNoRequest() throws InterruptedException {
        panal("service create -q --name everywhere --mode global -p 8081:80 " + swarm.image())
                .requireSuccess();
        String first = awaitHolder();
        assertThat(predictLossOfHolder(first)).contains(address + ": it moves to " + otherCandidate(first));
        assertNoRequestFails(() -> {
            panal("node update --availability drain " + first).requireSuccess();
            awaitServedBy(otherCandidate(first));
            awaitNothingLeft(first, address);
            awaitProblem("a single candidate", "--availability active");
            assertThat(predictLossOfHolder(otherCandidate(first))).contains(address + ": no other node can hold it");
            panal("node update --availability active " + first).requireSuccess();
            awaitTwoCandidates();
            assertThat(awaitHolder()).isEqualTo(otherCandidate(first));

            place.machine("stop", otherCandidate(first)).requireSuccess();
            awaitServedBy(first);
            place.machine("start", otherCandidate(first)).requireSuccess();
            awaitTwoCandidates();
        });
        assertThat(awaitHolder()).isEqualTo(first);
        panal("service rm everywhere").requireSuccess();
    }

    /// Replaces keepalived on both candidates at once, by a mount that only the machine sees.
    @Test
    void anUpgradeOfKeepalivedReachesAllCandidatesAndFailsNoRequest() throws InterruptedException {
        panal("service create -q --name everywhere --mode global -p 8081:80 " + swarm.image())
                .requireSuccess();
        assertNoRequestFails(() -> {
            CANDIDATES.forEach(machine -> place.runInside(
                            machine,
                            "cp /usr/sbin/keepalived /run/keepalived.new; mount --bind /run/keepalived.new /usr/sbin/keepalived")
                    .requireSuccess());
            for (String machine : CANDIDATES) {
                Eventually.awaitEqual(
                        machine,
                        "new new",
                        () -> place.runInside(machine, """
                        echo $(for pid in $(pgrep -x keepalived); do [ /proc/$pid/exe -ef /run/keepalived.new ] && echo new || echo old; done)
                        """).out().strip());
            }
            awaitTwoCandidates();
        });
        panal("service rm everywhere").requireSuccess();
    }

    @Test
    void movesWithoutQuorumOrDaemonAndNotToANodeThatHasJustBooted() {
        String first = awaitHolder();
        String second = otherCandidate(first);
        ThreeManagers.MACHINES.forEach(machine -> controlDaemon(machine, "stop"));
        try {
            place.runInside(first, "pkill -KILL -x keepalived").requireSuccess();
            awaitServedBy(second);
            place.runInside(second, "pkill -STOP -x keepalived").requireSuccess();
            awaitServedBy(first);
            place.runInside(first, "pkill -KILL -x haproxy").requireSuccess();
            awaitServedBy(second);

            controlDaemon(first, "start");
            place.machine("kill", second).requireSuccess();
            awaitServedBy(first);
            controlDaemon(first, "stop");
            place.machine("start", second).requireSuccess();
            assertThat(place.runInside(second, "pgrep -f '[w]atch.sh'").out()).isBlank();
            awaitServedBy(first);
        } finally {
            List.of("one", first).forEach(machine -> controlDaemon(machine, "start"));
        }
    }

    @Test
    void aHolderThatWasCutOffDoesNotTakeTheAddressBack() {
        // With equal priorities the higher IP address would win, so each candidate is partitioned once.
        for (String cut : List.of(awaitHolder(), otherCandidate(awaitHolder()))) {
            String link = Commands.run(
                            "sh",
                            "-c",
                            "ip -o link | grep ^$0:",
                            place.runInside(cut, "cat /sys/class/net/eth0/iflink")
                                    .requireSuccess())
                    .requireSuccess();
            String port = link.split("[ @]", 3)[1];
            Commands.run("ip", "link", "set", port, "nomaster").requireSuccess();
            Eventually.untilAsserted(() -> assertThat(listAddresses())
                    .contains("%s %2$s %2$s a single".formatted(address, otherCandidate(cut))));
            Eventually.awaitEqual(
                    "the priority of a holder with company",
                    "252",
                    () -> place.runInside(otherCandidate(cut), "cat /run/panal/addresses/*/priority")
                            .requireSuccess());
            Commands.run("ip", "link", "set", port, "master", link.replaceFirst(".* master (\\S+) .*", "$1"))
                    .requireSuccess();
            awaitTwoCandidates();
            assertThat(awaitHolder()).isEqualTo(otherCandidate(cut));
        }
    }

    private long countYields(String machine) {
        return Long.parseLong(place.runInside(
                        machine, "cat /run/panal/addresses/%s/log | grep -c 'another host keeps'".formatted(address))
                .out()
                .strip());
    }

    private String readHolderSince(String machine) {
        return place.runInside(machine, "stat -c %%y /run/panal/addresses/%s/state".formatted(address))
                .requireSuccess();
    }

    /// A connection that lasts would be reset if the deaf node announced the address even for a moment.
    @ParameterizedTest
    @ValueSource(
            strings = {"ip protocol 112 drop", "iif eth0 ip saddr != HOST drop", "iif eth0 meta nfproto ipv4 drop"})
    void aNodeThatHearsNoPeerLeavesTheAddressToItsHolder(String rule) throws IOException {
        String holder = awaitHolder();
        String deaf = otherCandidate(holder);
        String since = readHolderSince(holder);
        long yields = countYields(deaf);
        awaitServedBy(holder);
        String neighbour = "ip neighbour show to %s | grep -o 'lladdr [^ ]*'".formatted(address);
        String mac = Commands.run("sh", "-c", neighbour).requireSuccess();
        try (var client = new Socket(address, 8080)) {
            replaceFirewall(deaf, "prerouting", rule.replace("HOST", place.host()));
            Eventually.awaitMatch("the deaf node's yields", () -> countYields(deaf), count -> count > yields);
            assertThat(Commands.run("sh", "-c", neighbour).requireSuccess()).isEqualTo(mac);
            client.setSoTimeout(30_000);
            client.getOutputStream().write("HEAD / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(client.getInputStream()).asString(StandardCharsets.UTF_8).contains(" 200 ");
            if (rule.contains("112")) {
                awaitProblem("on %s, it does not stand by for node %s".formatted(deaf, holder), "protocol 112");
            } else {
                awaitProblem("a single candidate");
            }
            assertThat(panal("doctor").output()).doesNotContain("another host", "2 holders");
            assertThat(holders(address)).containsExactly(holder);
        } finally {
            place.runInside(deaf, "nft delete table inet other");
        }
        awaitTwoCandidates();
        assertThat(readHolderSince(holder)).isEqualTo(since);
    }

    @Test
    void aHolderThatHearsNobodyGivesTheAddressUp() {
        String deaf = awaitHolder();
        try {
            replaceFirewall(deaf, "prerouting", "iif eth0 meta nfproto ipv4 drop");
            awaitServedBy(otherCandidate(deaf));
        } finally {
            place.runInside(deaf, "nft delete table inet other");
        }
        awaitTwoCandidates();
        assertThat(awaitHolder()).isEqualTo(otherCandidate(deaf));
    }

    @Test
    void aNodeThatHearsNoPeerTakesTheAddressOfADeadHolder() {
        String holder = awaitHolder();
        String deaf = otherCandidate(holder);
        long yields = countYields(deaf);
        try {
            replaceFirewall(deaf, "prerouting", "ip protocol 112 drop");
            Eventually.awaitMatch("the deaf node's yields", () -> countYields(deaf), count -> count > yields);
            place.machine("kill", holder).requireSuccess();
            awaitServedBy(deaf);
        } finally {
            place.runInside(deaf, "nft delete table inet other");
            place.machine("start", holder).requireSuccess();
        }
        Eventually.awaitEqual(
                "the previous holder's state",
                "BACKUP",
                () -> place.runInside(holder, "cat /run/panal/addresses/%s/state".formatted(address))
                        .out()
                        .strip());
    }

    private void replaceFirewall(String machine, String hook, String rules) {
        place.runInside(machine, """
                nft 'table inet other; delete table inet other
                table inet other { chain in { type filter hook %s priority 0; %s; }; }'""".formatted(hook, rules)).requireSuccess();
    }

    private static String blockedPortMessage(String machine) {
        return "on %s, the firewall's chain in of table inet other blocks port 443".formatted(machine);
    }

    private List<String> vrrpStateChanges() {
        return CANDIDATES.stream()
                .map(machine -> place.runInside(machine, "stat -c %%y /run/panal/addresses/%s/state".formatted(address))
                        .requireSuccess())
                .toList();
    }

    @Test
    void theAddressLeavesAHolderThatBlocksPort443UnlessAllCandidatesBlockIt() {
        String first = awaitHolder();
        String second = otherCandidate(first);
        try {
            replaceFirewall(first, "input", "tcp dport 443 drop");
            awaitServedBy(second);
            awaitProblem(blockedPortMessage(first));
            assertThat(predictLossOfHolder(second)).contains(address + ": no other node can hold it");

            List<String> changes = vrrpStateChanges();
            replaceFirewall(second, "prerouting", "iif lo accept; ip daddr %s tcp dport 443 drop".formatted(address));
            awaitProblem(blockedPortMessage(first), blockedPortMessage(second));
            Commands.run("curl", "-fsm2", address + ":8080").requireSuccess();

            String allowlist = "ip saddr != %s tcp dport 443 drop".formatted(place.host());
            replaceFirewall(second, "input", allowlist);
            Eventually.untilAsserted(() -> assertThat(listAddresses())
                    .contains(blockedPortMessage(first))
                    .doesNotContain(blockedPortMessage(second)));
            replaceFirewall(first, "input", allowlist);
            awaitTwoCandidates();
            awaitServedBy(second);
            assertThat(vrrpStateChanges()).isEqualTo(changes);

            replaceFirewall(second, "prerouting", "iif lo accept; tcp dport { 80, 443 } drop");
            awaitServedBy(first);
        } finally {
            CANDIDATES.forEach(machine -> place.runInside(machine, "nft delete table inet other"));
        }
    }

    /// Adds a conflicting host with the IP address to the link, and asserts that `doctor` reports the host and
    /// `address add` rejects the address.
    private void assertConflictIsFound(String ip, String prefixAndFlags) {
        String mac = "02:00:00:00:81:06";
        try {
            place.runInside("one", """
                    set -e; ip netns add rival; ip link add rival link eth0 address %s netns rival type macvlan
                    ip -n rival link set rival up; ip -n rival address add %s%s dev rival
                    """.formatted(mac, ip, prefixAndFlags)).requireSuccess();
            awaitProblem("address %s: another host, with the MAC %s, has it too".formatted(ip, mac));
            place.runInside("one", "ip -n rival address flush to " + ip).requireSuccess();
            Eventually.untilAsserted(() -> assertThat(listAddresses()).containsPattern(ip + " \\w+ three,two ok"));

            panal("address rm " + ip).requireSuccess();
            place.runInside("one", "ip -n rival address add %s%s dev rival".formatted(ip, prefixAndFlags))
                    .requireSuccess();
            assertThat(panal("address add " + ip + CANDIDATE_CONSTRAINT).output())
                    .contains("in use by the host with the MAC " + mac);
        } finally {
            place.runInside("one", "ip -n rival link delete rival; ip netns delete rival");
        }
    }

    @Test
    void anotherHostWithTheAddressIsNamedByItsMac() {
        String contested = place.network() + "13";
        panal("address add " + contested + CANDIDATE_CONSTRAINT).requireSuccess();
        assertConflictIsFound(contested, "/24");
    }

    @Test
    void anIpv6AddressMovesBesideTheHostsOwnKeepalived() {
        String moving = "fd68::10";
        String foreign = place.network() + "12";
        place.runInside("one", "ip address add fd68::1/64 dev eth0 nodad").requireSuccess();
        place.runInside("two", "ip address add fd68::2/64 dev eth0 nodad").requireSuccess();
        place.runInside("two", """
                printf '%%s\\n' 'vrrp_instance mine {' 'interface eth0' 'virtual_router_id 212' 'virtual_ipaddress {' %s } } \
                >/etc/keepalived/keepalived.conf; keepalived""".formatted(foreign)).requireSuccess();
        Eventually.untilAsserted(
                () -> panal("address add FD68:0::10" + CANDIDATE_CONSTRAINT).requireSuccess());
        // Only candidates are asked for their router IDs, so the command must not succeed before two is one.
        place.runInside("three", "ip address add fd68::3/64 dev eth0 nodad").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(listAddresses()).containsPattern(moving + " \\w+ three,two ok"));
        String first = holders(moving).getFirst();
        String request = "curl -fskm2 --resolve 'web.test:443:[%1$s]' https://web.test && curl -fsgm2 '[%1$s]:8080'"
                .formatted(moving);
        place.runInside("one", request).requireSuccess();
        assertThat(place.runInside(first, "ip route get fd68::11").requireSuccess())
                .doesNotContain("src " + moving);
        assertThat(place.runInside(first, "cat /run/panal/addresses/fd*/vrrp.conf")
                        .requireSuccess())
                .contains("router_id 213");

        place.runInside(first, "pkill -KILL -f '[a]ddresses/%s/'".formatted(moving))
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(holders(moving)).containsExactly(otherCandidate(first)));
        place.runInside("one", request).requireSuccess();

        assertConflictIsFound(moving, "/64 nodad");
        CANDIDATES.forEach(machine -> awaitNothingLeft(machine, moving));
        assertThat(holders(foreign)).containsExactly("two");
        place.runInside("two", "kill $(cat /run/keepalived.pid)").requireSuccess();
    }

    @Test
    void aNewHolderSendsItsHookUntilItIsAccepted() throws IOException {
        String routed = place.network() + "11";
        List<String> accepted = new CopyOnWriteArrayList<>();
        var status = new AtomicInteger(403);
        HttpServer provider = HttpServer.create(new InetSocketAddress(place.host(), 0), 0, "/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            int response = status.get();
            if (response == 201) {
                accepted.add(String.join(
                        " ",
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        exchange.getRequestHeaders().getFirst("Authorization"),
                        body));
            }
            exchange.sendResponseHeaders(response, -1);
        });
        provider.start();
        try {
            Path file = Files.writeString(place.storage().resolve("hook"), """
                    PUT http://%s:%d/{{.Address}}
                    Authorization: s3cret

                    {"to":
                    "{{.Node.Hostname}}"}
                    """.formatted(
                            place.host(), provider.getAddress().getPort()));
            panal("secret create cloud " + file).requireSuccess();
            assertThat(panal("address add --hook-on-workers " + routed).output())
                    .contains("needs --hook");
            panal("address add -d --hook cloud " + routed + CANDIDATE_CONSTRAINT)
                    .requireSuccess();
            assertThat(panal("address ls --format {{.Constraints}}").requireSuccess())
                    .contains("node.role==manager");
            Eventually.untilAsserted(() -> assertThat(listAddresses())
                    .contains("the hook is not accepted: its server responds with status 403"));
            status.set(201);
            Eventually.untilAsserted(() -> assertThat(listAddresses()).containsPattern(routed + " \\w+ three,two ok"));
            String first = holders(routed).getFirst();
            place.runInside(first, "kill -KILL $(cat /run/panal/addresses/%s/child.pid)".formatted(routed))
                    .requireSuccess();

            String request = "PUT /" + routed + " s3cret {\"to\":\n\"%s\"}";
            Eventually.untilAsserted(() -> assertThat(accepted)
                    .containsExactly(request.formatted(first), request.formatted(otherCandidate(first))));
            assertThat(panal("secret rm cloud").output()).contains("in use");
            panal("address rm " + routed).requireSuccess();
        } finally {
            // Cleans up after a failure, without hiding that failure.
            panal("address rm " + routed);
            provider.stop(0);
        }
    }

    @Test
    void aNodeThatIsRemovedOrLeavesKeepsNothing() {
        String removed = awaitHolder();
        panal("node demote " + removed).requireSuccess();
        Eventually.untilAsserted(() -> panal("node rm --force " + removed).requireSuccess());
        awaitNothingLeft(removed, address);
        awaitServedBy(otherCandidate(removed));

        panal("node demote " + otherCandidate(removed)).requireSuccess();
        Eventually.untilAsserted(
                () -> place.docker(otherCandidate(removed), "swarm", "leave").requireSuccess());
        awaitNothingLeft(otherCandidate(removed), address);
        awaitProblem("no holder", "add a node in its subnet that meets node.hostname!=one");

        panal("node rm " + otherCandidate(removed)).requireSuccess();
        place.docker(removed, "swarm", "leave", "--force").requireSuccess();
        for (String machine : CANDIDATES) {
            swarm.join(machine);
            swarm.awaitHealthy(machine);
        }
        awaitTwoCandidates();
    }
}
