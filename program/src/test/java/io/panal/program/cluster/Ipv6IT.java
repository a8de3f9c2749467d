package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// A swarm whose nodes use IPv6 between each other. One of them also has IPv4.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class Ipv6IT {
    private static final String MANAGER = "fd00:6::1";
    private static final String WORKER = "fd00:6::2";

    private final MachineFixture place = MachineFixture.make();
    private String image = "";

    @BeforeAll
    void make() throws Exception {
        place.create("both", "six");
        address("both", MANAGER);
        address("six", WORKER);
        place.inside(
                        "six",
                        "ip address flush dev eth0 scope global && ip address add %s/64 dev eth0 nodad"
                                .formatted(WORKER))
                .must();
        try (var registry = ImageRegistry.in(place, "busybox")) {
            image = registry.image("busybox");
            place.docker("both", "pull", image).must();
        }
    }

    private void address(String machine, String address) {
        place.inside(machine, "ip address add %s/64 dev eth0 nodad".formatted(address))
                .must();
    }

    @AfterEach
    void leave() {
        List.of("six", "both").forEach(machine -> place.docker(machine, "swarm", "leave", "--force"));
    }

    @AfterAll
    void clear() {
        place.close();
    }

    @Test
    void aNodeJoinsByIpv6AndServicesAreReachedOnAllNodes() {
        place.docker("both", "swarm", "init", "--advertise-addr", MANAGER, "--listen-addr", "[::]:2377")
                .must();
        String token =
                place.docker("both", "swarm", "join-token", "-q", "worker").must();

        assertThat(place.docker("six", "swarm", "join", "--token", token, "[%s]:2377".formatted(MANAGER))
                        .must())
                .isEqualTo("This node joined a swarm as a worker.");

        assertThat(place.docker("both", "node", "inspect", "six", "--format", "{{.Status.Addr}} {{.Status.State}}")
                        .must())
                .isEqualTo(WORKER + " ready");
        serve();
        for (String machine : List.of("both", "six")) {
            for (String asked : List.of("127.0.0.1", "[%s]".formatted(MANAGER), "[%s]".formatted(WORKER))) {
                assertThat(place.inside(
                                        machine,
                                        "for i in 1 2 3 4; do curl -s -g -m 5 http://%s:8080/; done | sort -u"
                                                .formatted(asked))
                                .must()
                                .lines())
                        .as("%s asked by %s", asked, machine)
                        .containsExactly("both", "six");
            }
        }
    }

    private void serve() {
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
                .must();
        Eventually.is(
                "running tasks",
                "2/2",
                () -> place.panal("both", "service", "ls", "--format", "{{.Replicas}}")
                        .out()
                        .strip());
    }

    @Test
    void aNodeOfTheOtherFamilyIsToldWhatToType() {
        place.docker("both", "swarm", "init", "--advertise-addr", place.address("both"))
                .must();
        String token =
                place.docker("both", "swarm", "join-token", "-q", "worker").must();

        ProcessResult refused = place.docker("six", "swarm", "join", "--token", token, "[%s]:2377".formatted(MANAGER));

        assertThat(refused.isWell()).isFalse();
        assertThat(refused.err())
                .contains("the swarm's nodes use IPv4 addresses, such as " + place.address("both"))
                .contains("join with --advertise-addr");
        assertThat(place.docker("six", "info", "--format", "{{.Swarm.LocalNodeState}}")
                        .must())
                .isEqualTo("inactive");
    }
}
