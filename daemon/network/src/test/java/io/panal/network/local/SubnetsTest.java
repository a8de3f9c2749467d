package io.panal.network.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.network.plan.AddressPools;
import io.panal.network.plan.Cidr;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the subnets and gateways of a new host-local network are allocated and validated.
class SubnetsTest {
    private static final String ID = "0123456789abcdef".repeat(4);

    private static List<Cidr> cidrs(String text) {
        return Stream.of(text.split(" "))
                .filter(word -> !word.isEmpty())
                .map(Cidr::of)
                .toList();
    }

    private static NetworkRequest request(boolean ipv6, NetworkRequest.Subnet... subnets) {
        var kind = new NetworkRequest.Kind(false, false, ipv6);
        return new NetworkRequest("net", Map.of(), Map.of(), kind, Arrays.asList(subnets));
    }

    private static NetworkRequest.Subnet subnet(String subnet, String range, String gateway, String auxiliary) {
        return new NetworkRequest.Subnet(
                subnet, range, gateway, auxiliary.isEmpty() ? Map.of() : Map.of("a", auxiliary));
    }

    @ParameterizedTest(name = "networks {0}, host {1}: {2}")
    @CsvSource(textBlock = """
            '',                '',                             172.16.128.0/22
            172.16.128.0/22,   '',                             172.16.132.0/22
            172.16.128.0/22,   172.16.133.1/24,                172.16.136.0/22
            '',                172.16.0.0/12,                  10.210.0.0/22
            172.16.0.0/12,     10.210.1.7/24 10.210.4.0/22,    10.210.8.0/22
            '',                172.16.128.0/24 fe80::1/64,     172.16.132.0/22
            """)
    void choosesTheFirstSubnetThatTheHostDoesNotUse(String networks, String host, String chosen) throws Exception {
        var subnets = new Subnets(cidrs(networks), cidrs(host), AddressPools.DEFAULT).allocate(request(false), ID);
        assertThat(subnets)
                .singleElement()
                .satisfies(subnet -> assertThat(subnet.cidr()).isEqualTo(chosen))
                .satisfies(subnet -> assertThat(subnet.gateway()).isEqualTo(chosen.replaceFirst("0/[0-9]+", "1")))
                .satisfies(subnet -> assertThat(subnet.asked()).isFalse());
    }

    @Test
    void reportsThatNoSubnetIsFree() {
        Subnets full = new Subnets(cidrs("172.16.0.0/12"), cidrs("10.0.0.0/8"), AddressPools.DEFAULT);
        assertThatThrownBy(() -> full.allocate(request(false), ID))
                .hasMessage(
                        "could not find an available, non-overlapping IPv4 address pool among the defaults to assign to the network");
    }

    @ParameterizedTest(name = "{0} range {1} gateway {2} without {3}: {4}")
    @CsvSource(textBlock = """
            10.1.6.0/24,  '',            '',          '',         10.1.6.1
            10.1.6.9/24,  '',            10.1.6.254,  '',         10.1.6.254
            10.1.6.0/24,  10.1.6.128/25, '',          '',         10.1.6.128
            10.1.6.0/24,  '',            '',          10.1.6.1,   10.1.6.2
            """)
    void aRequestedSubnetGetsAGateway(String cidr, String range, String gateway, String auxiliary, String expected)
            throws Exception {
        // A user may choose a subnet that the host itself uses.
        var chosen = new Subnets(List.of(), cidrs("10.0.0.0/8"), AddressPools.DEFAULT)
                .allocate(request(false, subnet(cidr, range, gateway, auxiliary)), ID);
        assertThat(chosen.getFirst().gateway()).isEqualTo(expected);
        assertThat(chosen.getFirst().cidr()).isEqualTo("10.1.6.0/24");
    }

    @ParameterizedTest(name = "{0} range {1} gateway {2} without {3}: {4}")
    @CsvSource(delimiter = '|', textBlock = """
                        127.1.0.0/16  | ''           | ''        | ''         | invalid subnet 127.1.0.0/16: hosts cannot have addresses in it
                        224.1.0.0/16  | ''           | ''        | ''         | invalid subnet 224.1.0.0/16: hosts cannot have addresses in it
            10.1.2        | ''           | ''        | ''         | Invalid subnet 10.1.2 : invalid CIDR address: 10.1.2
            ''            | ''           | 10.1.7.1  | ''         | Invalid subnet  : invalid CIDR address:
            10.1.2.0/33   | ''           | ''        | ''         | Invalid subnet 10.1.2.0/33 : invalid CIDR address: 10.1.2.0/33
            10.77.0.0/25  | ''           | ''        | ''         | Pool overlaps with other one on this address space
            10.0.0.0/8    | ''           | ''        | ''         | Pool overlaps with other one on this address space
            10.1.3.0/24   | ''           | 10.9.9.1  | ''         | failed to allocate gateway (10.9.9.1): Requested address is out of range
            10.1.3.0/24   | ''           | 10.9      | ''         | invalid gateway address 10.9 in Ipam configuration
            10.1.3.0/24   | ''           | 10.1.3.0  | ''         | failed to allocate gateway (10.1.3.0): Address already in use
            10.1.3.0/24   | 10.9.0.0/25  | ''        | ''         | invalid ip-range 10.9.0.0/25: parent subnet 10.1.3.0/24 doesn't contain ip-range
            10.1.3.0/24   | 10.1.0.0/16  | ''        | ''         | invalid ip-range 10.1.0.0/16: CIDR block is bigger than its parent subnet 10.1.3.0/24
            10.1.3.0/24   | ''           | ''        | 10.2.2.2   | auxiliary address: (a:10.2.2.2) must belong to the master pool: 10.1.3.0/24
            """)
    void rejectsInvalidSubnetsWithDockersMessages(
            String cidr, String range, String gateway, String auxiliary, String reason) {
        Subnets others = new Subnets(cidrs("10.77.0.0/24"), List.of(), AddressPools.DEFAULT);
        var requestedSubnet = subnet(
                cidr.replace("''", ""),
                range.replace("''", ""),
                gateway.replace("''", ""),
                auxiliary.replace("''", ""));
        assertThatThrownBy(() -> others.allocate(request(false, requestedSubnet), ID))
                .isInstanceOf(InvalidNetworkException.class)
                .hasMessageStartingWith(reason);
    }

    @Test
    void anIpv6SubnetIsAllocatedIfNoneIsRequested() throws Exception {
        Subnets subnets = new Subnets(List.of(), List.of(), AddressPools.DEFAULT);
        assertThat(subnets.allocate(request(true, subnet("fd00:1::/64", "", "", "")), ID))
                .extracting(LocalNetwork.Subnet::gateway)
                .containsExactly("172.16.128.1", "fd00:1::1");
        assertThat(subnets.allocate(request(true), ID))
                .extracting(LocalNetwork.Subnet::cidr)
                .containsExactly("172.16.128.0/22", "fd01:2345:6789:abcd::/64");
        assertThatThrownBy(() -> subnets.allocate(
                        request(false, subnet("10.1.7.0/24", "", "", ""), subnet("10.1.8.0/24", "", "", "")), ID))
                .hasMessage("bridge driver doesn't support multiple subnets");
    }
}
