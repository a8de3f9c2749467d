package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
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

/// A moving address on three managers, with real keepalived. `one` is no candidate, and has the service's task.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AddressIT {
    private static final List<String> EDGES = List.of("two", "three");
    private static final String ON_EDGES = " --constraint node.hostname!=one";

    private ThreeManagers swarm;
    private MachineFixture place;
    private String address;
    private String daemonControl;

    @BeforeAll
    void addAddress() throws Exception {
        daemonControl = Files.readString(Path.of("..", "setup", "machine-daemon"));
        swarm = ThreeManagers.make("nginx");
        place = swarm.place();
        address = place.network() + "10";
        panal(
                        "service create -q --name web -p 8080:80 --constraint node.hostname==one --label io.panal.https=web.test:80 "
                                + swarm.image())
                .must();
        panal("address add " + address + ON_EDGES).must();
    }

    @BeforeEach
    void awaitTwoCandidates() {
        Eventually.asserted(() -> assertThat(listed()).contains(address + " " + holder() + " three,two ok"));
    }

    @AfterAll
    void removeMachines() {
        swarm.close();
    }

    private ProcessResult panal(String line) {
        return place.panal("one", line.split(" "));
    }

    private String listed() {
        return place.panal("one", "address", "ls", "--format", "{{.Address}} {{.Holder}} {{.Candidates}} {{.Status}}")
                .said();
    }

    private List<String> holders(String ip) {
        return EDGES.stream()
                .filter(machine -> place.isRunning(machine)
                        && !place.inside(machine, "ip -o address show to " + ip)
                                .out()
                                .isBlank())
                .toList();
    }

    private String holder() {
        return Eventually.holds("one holder", () -> holders(address), all -> all.size() == 1)
                .getFirst();
    }

    private static String other(String machine) {
        return EDGES.get(1 - EDGES.indexOf(machine));
    }

    private void awaitServedBy(String machine) {
        Eventually.is("the holder", machine, this::holder);
        Eventually.asserted(() -> Commands.run(
                        "curl",
                        "-fskm2",
                        "--resolve",
                        "web.test:443:" + address,
                        "--fail-early",
                        "https://web.test",
                        address + ":8080")
                .must());
    }

    private void awaitProblem(String... parts) {
        Eventually.asserted(
                () -> assertThat(panal("doctor").said().replaceAll("\\s+", " ")).contains(parts));
    }

    private void awaitNothingLeft(String machine, String ip) {
        Eventually.is(
                "what is left",
                "",
                () -> place.inside(machine, """
                ip -o address show to %1$s; pgrep -af '[a]ddresses/%1$s/'; ls /run/panal/addresses | grep -x %1$s
                nft list tables | grep handover""".formatted(ip)).out().strip());
    }

    private void daemon(String machine, String verb) {
        place.inside(machine, "set -- %s\n%s".formatted(verb, daemonControl)).must();
    }

    private void failsNoRequest(Runnable operation) throws InterruptedException {
        var requests = Requests.to(Collections.nCopies(4, new InetSocketAddress(address, 8081)));
        try (requests) {
            operation.run();
            long before = requests.made();
            Eventually.holds("more requests", requests::made, made -> made > before + 200);
        }
        assertThat(requests.failures()).as("of %d", requests.made()).isEmpty();
    }

    @Test
    void refusesAnAddressThatIsOutsideOrInUse() {
        assertThat(panal("address add 192.0.2.10").said()).contains("outside the nodes' subnets (" + place.network());
        assertThat(panal("address add " + place.address("two")).said()).contains("in use by node two");
        assertThat(panal("address add " + place.host()).said()).contains("in use by the host with the MAC");
        assertThat(panal("address ls -q").must()).isEqualTo(address);
    }

    @Test
    void aDrainAndAShutdownFailNoRequest() throws InterruptedException {
        panal("service create -q --name everywhere --mode global -p 8081:80 " + swarm.image())
                .must();
        String first = holder();
        assertThat(panal("node what-if " + first).out()).contains(address + ": it moves to " + other(first));
        failsNoRequest(() -> {
            panal("node update --availability drain " + first).must();
            awaitServedBy(other(first));
            awaitNothingLeft(first, address);
            awaitProblem("a single candidate", "--availability active");
            assertThat(panal("node what-if " + other(first)).out()).contains(address + ": no other node can hold it");
            panal("node update --availability active " + first).must();
            awaitTwoCandidates();
            assertThat(holder()).isEqualTo(other(first));

            place.machine("stop", other(first)).must();
            awaitServedBy(first);
            place.machine("start", other(first)).must();
            awaitTwoCandidates();
        });
        assertThat(holder()).isEqualTo(first);
        panal("service rm everywhere").must();
    }

    @Test
    void movesWithoutQuorumOrDaemonAndNotToANodeThatHasJustBooted() {
        String first = holder();
        String second = other(first);
        ThreeManagers.MACHINES.forEach(machine -> daemon(machine, "stop"));
        try {
            place.inside(first, "pkill -KILL -x keepalived").must();
            awaitServedBy(second);
            place.inside(second, "pkill -STOP -x keepalived").must();
            awaitServedBy(first);
            place.inside(first, "pkill -KILL -x haproxy").must();
            awaitServedBy(second);

            daemon(first, "start");
            place.machine("kill", second).must();
            awaitServedBy(first);
            daemon(first, "stop");
            place.machine("start", second).must();
            assertThat(place.inside(second, "pgrep -f '[w]atch.sh'").out()).isBlank();
            awaitServedBy(first);
        } finally {
            List.of("one", first).forEach(machine -> daemon(machine, "start"));
        }
    }

    @Test
    void aHolderThatWasCutOffDoesNotTakeTheAddressBack() {
        // With equal priorities the higher IP address would win, so each has its turn.
        for (String cut : List.of(holder(), other(holder()))) {
            String link = Commands.run(
                            "sh",
                            "-c",
                            "ip -o link | grep ^$0:",
                            place.inside(cut, "cat /sys/class/net/eth0/iflink").must())
                    .must();
            String port = link.split("[ @]", 3)[1];
            Commands.run("ip", "link", "set", port, "nomaster").must();
            Eventually.asserted(
                    () -> assertThat(listed()).contains("%s %2$s %2$s a single".formatted(address, other(cut))));
            Eventually.is(
                    "the priority of a holder with company",
                    "252",
                    () -> place.inside(other(cut), "cat /run/panal/addresses/*/priority")
                            .must());
            Commands.run("ip", "link", "set", port, "master", link.replaceFirst(".* master (\\S+) .*", "$1"))
                    .must();
            awaitTwoCandidates();
            assertThat(holder()).isEqualTo(other(cut));
        }
    }

    @Test
    void twoHoldersAreAProblemUntilTheFirewallIsOpened() {
        EDGES.forEach(machine -> place.inside(
                        machine,
                        "nft 'table ip deaf { chain in { type filter hook prerouting priority 0; ip protocol 112 drop; }; }'")
                .must());
        awaitProblem("2 holders: three, two", "protocol 112");
        EDGES.forEach(
                machine -> place.inside(machine, "nft delete table ip deaf").must());
        awaitTwoCandidates();
    }

    private void replaceFirewall(String machine, String hook, String rules) {
        place.inside(machine, """
                nft 'table inet other; delete table inet other
                table inet other { chain in { type filter hook %s priority 0; %s; }; }'""".formatted(hook, rules)).must();
    }

    private static String blocked(String machine) {
        return "on %s, the firewall's chain in of table inet other blocks port 443".formatted(machine);
    }

    private List<String> vrrpStateChanges() {
        return EDGES.stream()
                .map(machine -> place.inside(machine, "stat -c %%y /run/panal/addresses/%s/state".formatted(address))
                        .must())
                .toList();
    }

    @Test
    void leavesAHolderWhoseFirewallDropsPort443UnlessAllDo() {
        String first = holder();
        String second = other(first);
        try {
            replaceFirewall(first, "input", "tcp dport 443 drop");
            awaitServedBy(second);
            awaitProblem(blocked(first));
            assertThat(panal("node what-if " + second).out()).contains(address + ": no other node can hold it");

            List<String> changes = vrrpStateChanges();
            replaceFirewall(second, "prerouting", "iif lo accept; ip daddr %s tcp dport 443 drop".formatted(address));
            awaitProblem(blocked(first), blocked(second));
            Commands.run("curl", "-fsm2", address + ":8080").must();

            String allowlist = "ip saddr != %s tcp dport 443 drop".formatted(place.host());
            replaceFirewall(second, "input", allowlist);
            Eventually.asserted(
                    () -> assertThat(listed()).contains(blocked(first)).doesNotContain(blocked(second)));
            replaceFirewall(first, "input", allowlist);
            awaitTwoCandidates();
            awaitServedBy(second);
            assertThat(vrrpStateChanges()).isEqualTo(changes);

            replaceFirewall(second, "prerouting", "iif lo accept; tcp dport { 80, 443 } drop");
            awaitServedBy(first);
        } finally {
            EDGES.forEach(machine -> place.inside(machine, "nft delete table inet other"));
        }
    }

    /// Puts a host with an address on the link, expects `doctor` to name it, and `address add` to refuse it.
    private void assertConflictIsFound(String ip, String prefixAndFlags) {
        String mac = "02:00:00:00:81:06";
        try {
            place.inside("one", """
                    set -e; ip netns add rival; ip link add rival link eth0 address %s netns rival type macvlan
                    ip -n rival link set rival up; ip -n rival address add %s%s dev rival
                    """.formatted(mac, ip, prefixAndFlags)).must();
            awaitProblem("address %s: another host, with the MAC %s, has it too".formatted(ip, mac));
            place.inside("one", "ip -n rival address flush to " + ip).must();
            Eventually.asserted(() -> assertThat(listed()).containsPattern(ip + " \\w+ three,two ok"));

            panal("address rm " + ip).must();
            place.inside("one", "ip -n rival address add %s%s dev rival".formatted(ip, prefixAndFlags))
                    .must();
            assertThat(panal("address add " + ip + ON_EDGES).said()).contains("in use by the host with the MAC " + mac);
        } finally {
            place.inside("one", "ip -n rival link delete rival; ip netns delete rival");
        }
    }

    @Test
    void anotherHostWithTheAddressIsNamedByItsMac() {
        String contested = place.network() + "13";
        panal("address add " + contested + ON_EDGES).must();
        assertConflictIsFound(contested, "/24");
    }

    @Test
    void anIpv6AddressMovesBesideTheHostsOwnKeepalived() {
        String moving = "fd68::10";
        String foreign = place.network() + "12";
        for (String machine : ThreeManagers.MACHINES) {
            place.inside(
                            machine,
                            "ip address add fd68::%d/64 dev eth0 nodad"
                                    .formatted(1 + ThreeManagers.MACHINES.indexOf(machine)))
                    .must();
        }
        place.inside("two", """
                printf '%%s\\n' 'vrrp_instance mine {' 'interface eth0' 'virtual_router_id 212' 'virtual_ipaddress {' %s } } \
                >/etc/keepalived/keepalived.conf; keepalived""".formatted(foreign)).must();
        Eventually.asserted(() -> panal("address add FD68:0::10" + ON_EDGES).must());
        Eventually.asserted(() -> assertThat(listed()).containsPattern(moving + " \\w+ three,two ok"));
        String first = holders(moving).getFirst();
        String request = "curl -fskm2 --resolve 'web.test:443:[%1$s]' https://web.test && curl -fsgm2 '[%1$s]:8080'"
                .formatted(moving);
        place.inside("one", request).must();
        assertThat(place.inside(first, "ip route get fd68::11").must()).doesNotContain("src " + moving);
        assertThat(place.inside(first, "cat /run/panal/addresses/fd*/vrrp.conf").must())
                .contains("router_id 213");

        place.inside(first, "pkill -KILL -f '[a]ddresses/%s/'".formatted(moving))
                .must();
        Eventually.asserted(() -> assertThat(holders(moving)).containsExactly(other(first)));
        place.inside("one", request).must();

        assertConflictIsFound(moving, "/64 nodad");
        EDGES.forEach(machine -> awaitNothingLeft(machine, moving));
        assertThat(holders(foreign)).containsExactly("two");
        place.inside("two", "kill $(cat /run/keepalived.pid)").must();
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
            panal("secret create cloud " + file).must();
            assertThat(panal("address add --hook-on-workers " + routed).said()).contains("needs --hook");
            panal("address add -d --hook cloud " + routed + ON_EDGES).must();
            assertThat(panal("address ls --format {{.Constraints}}").must()).contains("node.role==manager");
            Eventually.asserted(() ->
                    assertThat(listed()).contains("the hook is not accepted: its server responds with status 403"));
            status.set(201);
            Eventually.asserted(() -> assertThat(listed()).containsPattern(routed + " \\w+ three,two ok"));
            String first = holders(routed).getFirst();
            place.inside(first, "kill -KILL $(cat /run/panal/addresses/%s/child.pid)".formatted(routed))
                    .must();

            String request = "PUT /" + routed + " s3cret {\"to\":\n\"%s\"}";
            Eventually.asserted(() ->
                    assertThat(accepted).containsExactly(request.formatted(first), request.formatted(other(first))));
            assertThat(panal("secret rm cloud").said()).contains("in use");
        } finally {
            panal("address rm " + routed).must();
            provider.stop(0);
        }
    }

    @Test
    void aNodeThatIsRemovedOrLeavesKeepsNothing() {
        String removed = holder();
        panal("node demote " + removed).must();
        Eventually.asserted(() -> panal("node rm --force " + removed).must());
        awaitNothingLeft(removed, address);
        awaitServedBy(other(removed));

        panal("node demote " + other(removed)).must();
        Eventually.asserted(() -> place.docker(other(removed), "swarm", "leave").must());
        awaitNothingLeft(other(removed), address);
        awaitProblem("no holder", "add a node in its subnet that meets node.hostname!=one");

        panal("node rm " + other(removed)).must();
        place.docker(removed, "swarm", "leave", "--force").must();
        for (String machine : EDGES) {
            swarm.join(machine);
            swarm.awaitWhole(machine);
        }
        awaitTwoCandidates();
    }
}
