package io.panal.machines.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies the scripts that enable IP forwarding for machines and restore the previous setting. Each script runs
/// with a separate network namespace and `/run`.
@RequiresRoot
class ForwardingTest {
    private static final String PRINT_SETTING = "cat /proc/sys/net/ipv4/ip_forward\n";

    @Test
    void theOriginalSettingIsRestoredWithTheLastNetwork() throws IOException {
        assertThat(run(disableScript() + enableScript() + PRINT_SETTING + enableScript() + restoreScript()
                        + PRINT_SETTING + "ls /run"))
                .containsExactly("1", "0");
        assertThat(run("echo 1 >/proc/sys/net/ipv4/ip_forward\n" + enableScript() + restoreScript() + PRINT_SETTING))
                .as("it was on already")
                .containsExactly("1");
    }

    @Test
    void forwardingStaysOnWhileOtherSoftwareMayNeedIt() throws IOException {
        assertThat(run(disableScript() + enableScript() + "ip link add other type bridge\n" + restoreScript()
                        + PRINT_SETTING + "ip link delete other\n" + restoreScript() + PRINT_SETTING))
                .as("another bridge, and without it")
                .containsExactly("1", "0");
        assertThat(run(disableScript() + enableScript() + "ip link add some type veth peer name else\n"
                        + restoreScript() + PRINT_SETTING))
                .as("another's cable")
                .containsExactly("1");
        assertThat(run(disableScript() + enableScript()
                        + "ip link add panalc0a84264 type veth peer name panalc0a84265\n" + restoreScript()
                        + PRINT_SETTING))
                .as("machines' cables that the kernel has not taken away yet")
                .containsExactly("0");
    }

    @Test
    void theUplinkVethOfAContainerHostDoesNotKeepForwardingOn() throws IOException {
        assertThat(run(disableScript() + enableScript() + """
                        ip link add eth0 type veth peer name panalc0a84265
                        ip link set eth0 up
                        ip link set panalc0a84265 up
                        ip address add 192.0.2.2/24 dev eth0
                        ip route add default via 192.0.2.1
                        """ + restoreScript() + PRINT_SETTING))
                .containsExactly("0");
    }

    private static String disableScript() {
        return "echo 0 >/proc/sys/net/ipv4/ip_forward\n";
    }

    private static String enableScript() {
        return Forwarding.enableScript();
    }

    private static String restoreScript() {
        return Forwarding.restoreScript();
    }

    private static List<String> run(String script) throws IOException {
        var result = HostCommand.run(
                List.of("unshare", "--net", "--mount", "/bin/sh", "-e"),
                "mount -t tmpfs run /run\n" + Forwarding.lockScript() + script);
        assertThat(result.errors()).isEmpty();
        return result.output().lines().toList();
    }
}
