package io.panal.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.network.plan.InterfaceNames;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the package's files that keep the host's network managers off Panal's interfaces, with the real udev and
/// systemd-networkd in namespaces that end with each script.
class NetworkManagersTest {
    private static final String ID = "0123456789abcdef";

    /// An interface of each kind: the daemon's, then a bridge and a cable of machines.
    private static final List<String> PANALS = List.of(
            "panal0",
            "panal_gwbridge",
            "panal_ingress",
            InterfaceNames.bridge(ID),
            InterfaceNames.parent(ID),
            InterfaceNames.peer(InterfaceNames.parent(ID)),
            InterfaceNames.port(ID, "eth0"),
            "panal-c0a84200",
            "panalc0a84264");

    private static final List<String> ADMINISTRATORS = List.of("eth0", "panal", "panal-internal");

    @TempDir
    Path directory;

    /// Creates all interfaces as ports of a bridge, and then runs a script.
    private List<String> runWithInterfaces(String script) throws Exception {
        String setup = """
                mount -t sysfs sysfs /sys; mount -t tmpfs run /run
                ip link add switch type bridge
                for name in $NAMES; do ip link add $name master switch type veth; done
                """;
        var builder = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "--pid",
                        "--fork",
                        "--mount-proc",
                        "timeout",
                        "90",
                        "sh",
                        "-ec",
                        setup + script)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("NAMES", String.join(" ", PANALS) + " " + String.join(" ", ADMINISTRATORS));
        builder.environment().put("WORK", directory.toString());
        Process shell = builder.start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    @Test
    void udevMarksOnlyPanalsInterfacesAsUnmanaged() throws Exception {
        var unpacking =
                new ProcessBuilder("sh", "-c", ". ../setup/host.sh && panal_unpack $0 udev", directory.toString());
        assertThat(unpacking.inheritIO().start().waitFor()).isZero();

        assertThat(runWithInterfaces("""
                install -D -t /run/udev/rules.d ../setup/package/85-panal.rules
                for name in $NAMES; do
                    $(find $WORK -path '*bin/udevadm') test /sys/class/net/$name >/run/properties 2>/dev/null
                    if grep -qx NM_UNMANAGED=1 /run/properties && grep -qx ID_NET_MANAGED_BY=io.panal /run/properties; then echo $name; fi
                done
                """)).isEqualTo(PANALS);
    }

    @Test
    void aCatchAllMatchOfNetworkdLeavesPanalsPortsInTheirBridge() throws Exception {
        // With a read-only /sys, networkd does not wait for udev.
        assertThat(runWithInterfaces("""
                mount -o remount,bind,ro /sys
                install -D -m 644 -t /run/systemd/network ../setup/package/00-panal.network
                printf '[Match]\\nType=ether\\n[Network]\\nLinkLocalAddressing=no\\n' >/run/systemd/network/10-cloud.network
                /lib/systemd/systemd-networkd 2>/run/log &
                for name in $NAMES; do
                    state=/run/systemd/netif/links/$(cat /sys/class/net/$name/ifindex)
                    until grep -qsx ADMIN_STATE=unmanaged $state || [ ! -e /sys/class/net/$name/master ]; do sleep 0.05; done
                    [ ! -e /sys/class/net/$name/master ] || echo $name
                done
                """)).isEqualTo(PANALS);
    }
}
