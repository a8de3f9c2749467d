package io.panal.network.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.network.names.NameTable;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.plan.TaskPlanFile;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the DNS names and the stored network plans of containers on bridge networks. The container `one` is on
/// the network `app`, and `two` is on `side` and `app`.
class BridgeNamesTest {
    @TempDir
    Path directory;

    private static final BridgeNetwork APP = bridge("app", "10.20.0.1/24");
    private static final BridgeNetwork SIDE = bridge("side", "10.21.0.1/24");

    private static BridgeNetwork bridge(String name, String gateway) {
        return new BridgeNetwork(name, name, "br-" + name, List.of(Cidr.of(gateway)), 0, BridgeNetwork.Traffic.DEFAULT);
    }

    private static TaskPlan plan(String id, TaskNetwork.Attachment... attachments) {
        var task = new TaskNetwork(id, id, List.of(attachments), List.of(), false, TaskNetwork.Names.NONE);
        return TaskPlan.of(task, Optional.empty(), BridgeNamesTest::find, Optional.empty());
    }

    private static Optional<HostNetwork> find(String id) {
        return Stream.<HostNetwork>of(APP, SIDE)
                .filter(bridge -> bridge.id().equals(id))
                .findFirst();
    }

    private static final TaskPlan ONE =
            plan("run-1", new TaskNetwork.Attachment("app", "10.20.0.2/24", List.of("one", "db", "cafe")));
    private static final TaskPlan TWO = plan(
            "run-2",
            new TaskNetwork.Attachment("side", "10.21.0.3/24", List.of("two")),
            new TaskNetwork.Attachment(
                    "app", "10.20.0.3/24", List.of("two", "db"), List.of("fd00::3/64", "169.254.1.1/16")));

    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource(textBlock = """
            one,       10.20.0.2
            cafe,      10.20.0.2
            one.app,   10.20.0.2
            db,        10.20.0.2 10.20.0.3 fd00::3
            two,       10.20.0.3 fd00::3
            three,
            """)
    void resolvesNamesOnTheClientsNetworks(String name, String addresses) {
        NameTable table = NameTable.EMPTY.next(List.of(), List.of(APP, SIDE), List.of(ONE, TWO));
        assertThat(table.addresses(name, List.of("app"), Optional.of("")).stream()
                        .flatMap(List::stream))
                .extracting(Cidr::formatAddress)
                .containsExactlyInAnyOrder(addresses == null ? new String[0] : addresses.split(" "));
        assertThat(table.nameOf("3.0.20.10.in-addr.arpa", List.of("app"))).contains("two.app");
        assertThat(table.nameOf("3.0.21.10.in-addr.arpa", List.of("app"))).isEmpty();
        assertThat(table.hasAll(List.of("app", "side"))).isTrue();
        assertThat(table.hasAll(List.of("app", "overlay"))).isFalse();
    }

    @Test
    void aStoredPlanIsReadUnchanged() throws Exception {
        new TaskPlanFile(directory.resolve("two")).write(TWO);
        TaskPlan read = new TaskPlanFile(directory.resolve("two")).read();
        assertThat(read).isEqualTo(TWO);
        assertThat(read.nextHops()).containsExactly(new TaskPlan.NextHop(InetAddress.ofLiteral("10.20.0.1"), "eth1"));
        assertThat(read.ports()).hasSize(4).isEqualTo(TWO.ports());
    }

    @Test
    void aStoredPlanContainsTheUsersMacDeviceAndLinks() throws Exception {
        var links = List.of(new TaskNetwork.Link("app", "bar", "two"), new TaskNetwork.Link("app", "b", "one"));
        var chosen = new TaskNetwork.Attachment(
                "app", "10.20.0.4/24", List.of("three"), List.of(), List.of(), "02:42:ac:11:00:99", 7, "inner0");
        TaskNetwork task = new TaskNetwork(
                "run-3",
                "three",
                List.of(chosen),
                List.of(),
                false,
                new TaskNetwork.Names(List.of(), List.of(), List.of(), List.of(), links));
        TaskPlan three = TaskPlan.of(task, Optional.empty(), BridgeNamesTest::find, Optional.empty());
        new TaskPlanFile(directory.resolve("three")).write(three);

        assertThat(new TaskPlanFile(directory.resolve("three")).read()).isEqualTo(three);
        assertThat(three.endpoints().getFirst().link().mac()).isEqualTo("02:42:ac:11:00:99");
        assertThat(three.endpoints().getFirst().device()).isEqualTo("inner0");
        assertThat(ONE.endpoints().getFirst().link().mac()).isEqualTo("02:42:0a:14:00:02");
    }

    @Test
    void theNetworkWithTheHighestPriorityGetsTheDefaultRoute() {
        TaskNetwork.Attachment app = new TaskNetwork.Attachment("app", "10.20.0.4/24", List.of("three"));
        TaskNetwork.Attachment side =
                new TaskNetwork.Attachment("side", "10.21.0.4/24", List.of("three"), List.of(), List.of(), "", 5, "");

        assertThat(plan("run-4", app, side).nextHops())
                .containsExactly(new TaskPlan.NextHop(InetAddress.ofLiteral("10.21.0.1"), "eth1"));
    }

    @Test
    void unchangedEndpointsKeepTheirInterfaces() {
        TaskPlan next = TWO.withNetworks(
                plan("run-2", TWO.task().attachments().get(1)).task(), BridgeNamesTest::find, Optional.empty());
        assertThat(next.endpoints()).containsExactly(TWO.endpoints().get(1));
        TaskPlan back = next.withNetworks(TWO.task(), BridgeNamesTest::find, Optional.empty());
        assertThat(back.endpoints()).extracting(TaskEndpoint::device).containsExactlyInAnyOrder("eth0", "eth1");
        TaskPlan other = ONE.withNetworks(
                plan("run-1", new TaskNetwork.Attachment("app", "10.20.0.9/24", List.of()))
                        .task(),
                BridgeNamesTest::find,
                Optional.empty());
        assertThat(other.endpoints()).extracting(TaskEndpoint::device).containsExactly("eth1");
    }

    @ParameterizedTest
    @CsvSource({"fd00:1:0:0:0:0:0:2, fd00:1::2", "0:0:0:0:0:0:0:1, ::1", "fe80:0:0:1:0:0:0:0, fe80:0:0:1::"})
    void printsTheShortestFormOfIpv6Addresses(String full, String expected) {
        assertThat(Cidr.formatAddress(InetAddress.ofLiteral(full))).isEqualTo(expected);
    }
}
