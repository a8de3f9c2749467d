package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.AddressReport;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.core.agent.AddressOrder;
import io.panal.core.health.AddressStatus;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the leader's handling of moving addresses (virtual IPs that fail over between nodes): candidates,
/// holders, hooks and problems. `node2` does not satisfy the address's constraint.
class MovingAddressesTest {
    private static final String ADDRESS = "192.0.2.10";

    private final FakeCluster cluster = FakeCluster.of(2);

    @BeforeEach
    void reportInterfaces() {
        IntStream.range(0, 3).forEach(this::report);
    }

    private void report(int node, AddressReport.State... states) {
        var interfaces =
                List.of("192.0.2.10%d/24".formatted(node), "2001:db8::10%d/64".formatted(node), "}\n/0", "::::/999");
        cluster.membershipReport = Optional.of(new Membership.Report("", Optional.empty(), Optional.empty(), "", "")
                .withAddresses(new AddressReport(interfaces, List.of(states))));
        cluster.reconnect(cluster.nodes.get(new Id<Node>("node" + node)));
        cluster.settle();
    }

    private AddressReport.State state(boolean holds) {
        return new AddressReport.State(ADDRESS, holds ? Optional.of(cluster.now) : Optional.empty(), true, "");
    }

    private Response addAddress(String address, String hook) {
        return addAddress(address, hook, !hook.isEmpty());
    }

    private Response addAddress(String address, String hook, boolean hookOnWorkers) {
        if (!hook.isEmpty()) {
            String data = Base64.getEncoder().encodeToString(hook.getBytes(StandardCharsets.UTF_8));
            cluster.submit(new Command.CreateSecret(
                    new Id<>("s"), new Secret.SecretSpec("hook", Map.of(), data, Optional.empty(), Optional.empty())));
        }
        return cluster.submit(new Command.AddAddress(
                new MovingAddress(address, List.of("node.id!=node2"), hook.isEmpty() ? "" : "hook", 0, hookOnWorkers),
                List.of()));
    }

    private List<AddressOrder> orders(int node) {
        return cluster.settle()
                .nodes
                .get(new Id<Node>("node" + node))
                .lastOrders
                .orElseThrow()
                .network()
                .addresses();
    }

    private List<String> problemCausesAfter(int seconds) {
        return Problems.of(new Observation(
                        cluster.view, FakeCluster.MANAGER, cluster.now.plusSeconds(seconds), Duration.ZERO))
                .stream()
                .filter(problem -> problem.object().type().equals("address"))
                .map(Problem::cause)
                .toList();
    }

    @ParameterizedTest(name = "{0} with the hook {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.10     | ''                              | Done
            2001:db8::10   | ''                              | Done
            192.0.2.255    | ''                              | outside
            2001:db8::     | ''                              | outside
            2001:db8:1::10 | ''                              | outside
            192.0.2.010    | ''                              | no address for a host
            224.0.0.18     | https://a.test                  | no address for a host
            fe80::1        | https://a.test                  | no address for a host
            192.0.2.102    | ''                              | in use by node host-node2
            203.0.113.9    | https://a.test                  | Done
            203.0.113.9    | file:///etc/passwd              | describes no request
            203.0.113.9    | https://a.test/{{.Node}}        | its placeholders must be
            203.0.113.9    | https://a/{{.Node.Labels.none}} | lacks a label
            """)
    void acceptsOnlyAnAddressThatANodeCanHold(String address, String hook, String expected) {
        assertThat(addAddress(address, hook).toString()).contains(expected);
    }

    @Test
    void eachNewHolderIsRecordedOnceWhoeverReportsFirst() {
        addAddress(ADDRESS, "");
        report(0, state(true));
        report(0, state(true));
        report(2, state(true));
        report(0, state(false));
        report(1, state(true));
        report(0, state(true));
        report(1, state(false));

        assertThat(cluster.decisionLines())
                .map(line -> line.replace("address moved address=192.0.2.10 ", ""))
                .containsExactly(
                        "to=host-node0 reason=it had no known holder",
                        "from=host-node0 to=host-node1 reason=its holder gave it up",
                        "from=host-node1 to=host-node0 reason=its holder no longer announced it");
    }

    @Test
    void aHookGoesToManagersOnlyUnlessWorkersAreAllowed() {
        addAddress(ADDRESS, "https://a.test/token", false);
        assertThat(orders(0).getFirst().hook()).isPresent();
        assertThat(orders(1)).isEmpty();

        assignRole(Node.Role.MANAGER);
        assertThat(orders(1).getFirst().hook()).isPresent();

        assignRole(Node.Role.WORKER);
        assertThat(orders(1)).isEmpty();
    }

    private void assignRole(Node.Role role) {
        Node node = cluster.view.nodes().require(new Id<>("node1"));
        var spec = new Node.NodeSpec(node.spec().name(), Map.of(), role, Node.Availability.ACTIVE);
        assertThat(cluster.submit(
                        new Command.UpdateNode(node.id(), node.meta().version().index(), spec)))
                .isInstanceOf(Response.Done.class);
    }

    @Test
    void anAddressOfThePreviousReleaseKeepsItsWorkersAndIsAProblem() {
        addAddress(ADDRESS, "https://a.test/token", true);
        assertThat(problemCausesAfter(0)).isEmpty();
        MovingAddress stored = Codec.JSON.read(
                "{\"Address\":\"%s\",\"Hook\":\"hook\",\"RouterId\":211}"
                        .formatted(ADDRESS)
                        .getBytes(StandardCharsets.UTF_8),
                MovingAddress.class);
        Change change = new Change.Put(cluster.view.cluster().orElseThrow().withMovingAddresses(List.of(stored)));
        cluster.view = cluster.view.after(new Batch(cluster.now, List.of(change)));

        assertThat(AddressStatus.all(cluster.view).getFirst().candidates()).hasSize(3);
        assertThat(problemCausesAfter(0))
                .singleElement()
                .asString()
                .contains("workers get its hook's secret: host-node1");
    }

    @Test
    void aStacksSecretIsNoHookBecauseDeployersCouldMountIt() {
        cluster.submit(new Command.CreateSecret(
                new Id<>("s"),
                new Secret.SecretSpec(
                        "hook", Map.of(Deployment.STACK, "shop"), "eA==", Optional.empty(), Optional.empty())));
        assertThat(cluster.submit(new Command.AddAddress(
                                new MovingAddress(ADDRESS, List.of(), "hook", 0, false), List.of()))
                        .toString())
                .contains("belongs to a stack");
    }

    @Test
    void onlyCandidatesGetTheHook() {
        addAddress(ADDRESS, "https://a.test/{{.Node.ID}}");
        assertThat(orders(1).getFirst().hook().orElseThrow().url()).isEqualTo("https://a.test/node1");
        assertThat(orders(2)).isEmpty();

        cluster.updateNode(new Id<>("node1"), Node.Availability.DRAIN);

        assertThat(orders(1)).isEmpty();
        assertThat(orders(0).getFirst().group()).containsExactly("192.0.2.100", "192.0.2.101");
    }

    @Test
    void theReportOfANonCandidateIsIgnored() {
        addAddress(ADDRESS, "");
        report(2, state(true));
        assertThat(problemCausesAfter(0)).isEmpty();
        assertThat(problemCausesAfter(60)).singleElement().asString().contains("no holder");

        report(0, state(true));
        assertThat(problemCausesAfter(60)).isEmpty();
    }

    @Test
    void twoHoldersAreAProblemOnlyAfterTheHeartbeatTimeout() {
        addAddress(ADDRESS, "");
        report(0, state(true));
        report(1, state(true));

        assertThat(problemCausesAfter(17)).isEmpty();
        assertThat(problemCausesAfter(21)).singleElement().asString().contains("2 holders");
    }

    @Test
    void aNodeWithoutADaemonStaysTheHolderWhileAPeerReceivesItsVrrp() {
        addAddress(ADDRESS, "");
        report(0, state(false));
        report(1, state(true));
        cluster.nodes.get(new Id<Node>("node1")).isUp = false;
        cluster.advance(Duration.ofMinutes(1));

        assertThat(AddressStatus.all(cluster.view).getFirst().holder()).isEqualTo("host-node1");
        assertThat(problemCausesAfter(60)).singleElement().asString().contains("a single candidate");
    }

    private AddressReport.State stateWithBlockedPort(boolean holds, int port) {
        return new AddressReport.State(
                ADDRESS,
                state(holds).heldSince(),
                true,
                "",
                List.of(new AddressReport.BlockedPort(port, "chain `in`")),
                Optional.empty());
    }

    @Test
    void port80IsAProblemUnlessAllCandidatesCloseIt() {
        addAddress(ADDRESS, "");
        report(0, state(true));
        report(1, stateWithBlockedPort(false, 80));
        assertThat(problemCausesAfter(0))
                .singleElement()
                .asString()
                .endsWith("on host-node1, the firewall's chain \"in\" blocks port 80");

        report(0, stateWithBlockedPort(true, 80));
        assertThat(problemCausesAfter(0)).isEmpty();
    }
}
