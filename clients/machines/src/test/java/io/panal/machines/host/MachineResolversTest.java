package io.panal.machines.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.ResolvConf;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that machines get the host's name servers, also those that listen only on the host's loopback.
class MachineResolversTest {
    private static ResolvConf file(String servers) {
        return new ResolvConf(
                servers.replaceAll("(\\S+) ?", "nameserver $1\n").lines().toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.1 2001:db8::1 | ''                    | 192.0.2.1
            127.0.0.53            | 2001:db8::1 192.0.2.2 | 192.0.2.2
            127.0.0.53            | 2001:db8::1           | ''
            127.0.0.53            | ''                    | ''
            127.0.0.1             | 192.0.2.2             | ''
            ::1 192.0.2.1         | ''                    | ''
            """)
    void onlyServersThatRespondLikeTheHostsAreQueriedDirectly(String host, String upstream, String direct) {
        assertThat(String.join(" ", MachineResolvers.directServers(file(host), file(upstream))))
                .isEqualTo(direct);
    }

    /// Runs in namespaces that end with the script. The host's firewall drops what it has no rule for.
    @Test
    @RequiresRoot
    void theRelayReachesALoopbackServerAndEndsWithItsBridge() throws IOException {
        String relay = MachineResolvers.relayScript("lab", MachineSubnet.parse("10.1.0.1/24"));
        var result = HostCommand.run(
                List.of("unshare", "--net", "--pid", "--fork", "--mount-proc", "timeout", "60", "/bin/sh", "-e"),
                """
                mount -t sysfs sysfs /sys; mount -t tmpfs tmp /mnt; mkdir -p /run/netns; mount -t tmpfs run /run/netns
                printf 'nameserver 127.0.0.2\\nnameserver ::1\\n' >/mnt/resolv.conf; mount --bind /mnt/resolv.conf /etc/resolv.conf
                ip netns add machine; ip link add lab up type veth peer name eth0 netns machine
                ip link set lo up; ip address add 10.1.0.1/24 dev lab
                ip -n machine address add 10.1.0.2/24 dev eth0; ip -n machine link set eth0 up
                iptables -P INPUT DROP; iptables -A INPUT -i lo -j ACCEPT
                dnsmasq -C /dev/null -x /mnt/pid -u root -R -h -z -a ::1 --address=/outside.test/192.0.2.7 </dev/null
                """ + relay + relay + """
                for option in ndots:0 use-vc; do
                    printf 'nameserver 10.1.0.1\\noptions %s\\n' $option >/mnt/machine.conf
                    ip netns exec machine sh -c 'mount --bind /mnt/machine.conf /etc/resolv.conf; getent -s dns hosts outside.test'
                done
                ip link delete lab
                while pgrep -f '^panal-dns-relay' >/dev/null; do sleep 0.1; done
                echo ended
                """);

        assertThat(result.errors()).isEmpty();
        assertThat(result.output()).isEqualToIgnoringWhitespace("192.0.2.7 outside.test 192.0.2.7 outside.test ended");
    }
}
