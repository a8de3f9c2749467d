package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests a swarm whose nodes communicate over IPv6. The manager also has an IPv4 address.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Ipv6IT {
    private static final String MANAGER = "fd00:6::1";
    private static final String WORKER = "fd00:6::2";

    private final MachineFixture place = MachineFixture.make();
    private String image = "";

    @BeforeAll
    void setUp() throws Exception {
        place.create("both", "six");
        addIpv6Address("both", MANAGER);
        addIpv6Address("six", WORKER);
        place.runInside(
                        "six",
                        "ip address flush dev eth0 scope global && ip address add %s/64 dev eth0 nodad"
                                .formatted(WORKER))
                .requireSuccess();
        try (var registry = ImageRegistry.start(place, "busybox")) {
            image = registry.image("busybox");
            place.docker("both", "pull", image).requireSuccess();
        }
    }

    private void addIpv6Address(String machine, String address) {
        place.runInside(machine, "ip address add %s/64 dev eth0 nodad".formatted(address))
                .requireSuccess();
    }

    @AfterEach
    void leave() {
        List.of("six", "both").forEach(machine -> place.docker(machine, "swarm", "leave", "--force"));
    }

    @AfterAll
    void tearDown() {
        place.close();
    }

    @Test
    void aNodeJoinsByIpv6AndServicesAreReachedOnAllNodes() {
        place.docker("both", "swarm", "init", "--advertise-addr", MANAGER, "--listen-addr", "[::]:2377")
                .requireSuccess();
        String token =
                place.docker("both", "swarm", "join-token", "-q", "worker").requireSuccess();

        assertThat(place.docker("six", "swarm", "join", "--token", token, "[%s]:2377".formatted(MANAGER))
                        .requireSuccess())
                .isEqualTo("This node joined a swarm as a worker.");

        assertThat(place.docker("both", "node", "inspect", "six", "--format", "{{.Status.Addr}} {{.Status.State}}")
                        .requireSuccess())
                .isEqualTo(WORKER + " ready");
        createWebService();
        for (String machine : List.of("both", "six")) {
            for (String targetAddress : List.of("127.0.0.1", "[%s]".formatted(MANAGER), "[%s]".formatted(WORKER))) {
                assertThat(place.runInside(
                                        machine,
                                        "for i in 1 2 3 4; do curl -s -g -m 5 http://%s:8080/; done | sort -u"
                                                .formatted(targetAddress))
                                .requireSuccess()
                                .lines())
                        .as("%s asked by %s", targetAddress, machine)
                        .containsExactly("both", "six");
            }
        }
    }

    private void createWebService() {
        place.docker(
                        "both",
                        "service",
                        "create",
                        "-d",
                        "--name",
                        "web",
                        "--mode",
                        "global",
                        "--hostname",
                        "{{.Node.Hostname}}",
                        "-p",
                        "8080:80",
                        image,
                        "sh",
                        "-c",
                        "mkdir /www && hostname >/www/index.html && exec httpd -f -p 80 -h /www")
                .requireSuccess();
        Eventually.awaitEqual(
                "running tasks",
                "2/2",
                () -> place.panal("both", "service", "ls", "--format", "{{.Replicas}}")
                        .out()
                        .strip());
    }

    @Test
    void aJoinWithTheOtherAddressFamilyIsRejectedWithARemedy() {
        place.docker("both", "swarm", "init", "--advertise-addr", place.address("both"))
                .requireSuccess();
        String token =
                place.docker("both", "swarm", "join-token", "-q", "worker").requireSuccess();

        ProcessResult refused = place.docker("six", "swarm", "join", "--token", token, "[%s]:2377".formatted(MANAGER));

        assertThat(refused.isSuccess()).isFalse();
        assertThat(refused.err())
                .contains("the swarm's nodes use IPv4 addresses, such as " + place.address("both"))
                .contains("join with --advertise-addr");
        assertThat(place.docker("six", "info", "--format", "{{.Swarm.LocalNodeState}}")
                        .requireSuccess())
                .isEqualTo("inactive");
    }
}
