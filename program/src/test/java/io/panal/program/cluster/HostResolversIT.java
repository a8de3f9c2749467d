package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that containers and builds resolve what their host resolves, wherever the host's name server listens.
/// Each server is a real dnsmasq with an address of its own for `outside.test`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostResolversIT {
    private static final String LOOKUP = "nslookup -type=a outside.test.";

    private MachineFixture place;
    private ImageRegistry registry;
    private String image;

    @BeforeAll
    void createHost() throws Exception {
        place = MachineFixture.make();
        place.create("--disk-size=1g", "one");
        registry = ImageRegistry.start(place, "busybox");
        image = registry.image("busybox");
        run("""
                ip link add lan type veth peer name lan-peer; ip link set lan up; ip link set lan-peer up
                ip address add fd00:53::1/64 dev lan nodad; ip address add fe80::53/64 dev lan nodad
                serve() {
                    dnsmasq -C /dev/null -x /run/dnsmasq-$2.pid -u root -R -h -z -a $1 --address=/outside.test/192.0.2.$2 </dev/null
                }
                serve 127.0.0.53 1; serve 127.0.1.1 2; serve ::1 3; serve fd00:53::1 4; serve fe80::53 5; serve %1$s 6
                serve 127.0.0.1 7
                # The host drops what containers send to it, as with ufw.
                nft 'table inet wall { chain input { type filter hook input priority 0; iifname != lo th dport 53 drop; }; }'
                mkdir -p /root/project; cd /root/project
                panal swarm init --advertise-addr %1$s
                panal user add ana --deploy shop --build >key.zip; docker context import ana key.zip
                echo 'services: {web: {build: ., command: sleep 9999, stop_grace_period: 0s}}' >compose.yaml
                docker run -d --name early %2$s sleep 9999
                """.formatted(place.address("one"), image));
    }

    @AfterAll
    void tearDown() {
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        Optional.ofNullable(place).ifPresent(MachineFixture::close);
    }

    private String run(String script) {
        return place.runInside("one", "set -e\n" + script).requireSuccess();
    }

    private void useServer(String address) {
        String server = address.isEmpty() ? "" : "nameserver " + address.replace("OWN", place.address("one"));
        run("cat >/etc/resolv.conf <<END\n%s\noptions edns0 trust-ad\nsearch .\nEND".formatted(server));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.53, 192.0.2.1",
        "127.0.1.1, 192.0.2.2",
        "::1, 192.0.2.3",
        "fd00:53::1, 192.0.2.4",
        "fe80::53%lan, 192.0.2.5",
        "OWN, 192.0.2.6",
        "'', 192.0.2.7"
    })
    void newAndRunningContainersResolveThroughTheHostsServer(String server, String expected) {
        useServer(server);

        assertThat(run("docker run --rm %s %s".formatted(image, LOOKUP))).contains(expected);
        Eventually.untilAsserted(() -> assertThat(
                        place.runInside("one", "docker exec early " + LOOKUP).output())
                .contains(expected));
    }

    @Test
    void buildsAndOtherNetworkModesResolveThroughSystemdsStub() {
        useServer("127.0.0.53");
        run("printf 'FROM %s\\nRUN %s | grep 192.0.2.1\\n' >/root/project/Dockerfile".formatted(image, LOOKUP));

        run("docker build --no-cache /root/project");
        run("cd /root/project; env -u DOCKER_HOST panal --context ana stack deploy --detach -f compose.yaml shop");
        run("docker network create own");
        for (String network : new String[] {"host", "container:early", "own"}) {
            assertThat(run("docker run --rm --network %s %s %s".formatted(network, image, LOOKUP)))
                    .contains("192.0.2.1");
        }
    }

    /// As with Docker, only networks that users create have names for containers.
    @Test
    void theDefaultBridgeStillHasNoNamesForContainers() {
        useServer("127.0.0.53");

        assertThat(place.runInside("one", "docker run --rm %s nslookup -type=a early.".formatted(image))
                        .output())
                .contains("can't find early");
    }
}
