package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies that [IcmpEcho] pings hosts over IPv4 and IPv6.
@RequiresRoot
class IcmpEchoTest {
    @Test
    @Timeout(30)
    void onlyReachableHostsReplyOverIpv4AndIpv6() throws Exception {
        InetAddress ipv4 = InetAddress.ofLiteral("127.0.0.9");
        InetAddress ipv6 = InetAddress.ofLiteral("::1");
        // 2001:db8::/32 is reserved for documentation (RFC 3849), so no host has this address.
        InetAddress unreachable = InetAddress.ofLiteral("2001:db8::9");
        Set<InetAddress> replied = new HashSet<>();
        try (IcmpEcho echoes = IcmpEcho.open(NetworkNamespace.ofProcess())) {
            echoes.request(unreachable);
            while (replied.size() < 2) {
                assertThat(echoes.request(ipv4)).isTrue();
                assertThat(echoes.request(ipv6)).isTrue();
                replied.addAll(echoes.replies());
            }
        }
        assertThat(replied).containsExactlyInAnyOrder(ipv4, ipv6);
    }
}
