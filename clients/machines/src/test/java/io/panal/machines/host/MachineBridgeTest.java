package io.panal.machines.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Verifies that the firewall rules of the machines' bridges can be saved, reloaded and repaired. Runs the scripts
/// in a separate network namespace.
@RequiresRoot
class MachineBridgeTest {
    private static final MachineSite SITE = new MachineSite(Path.of("/unused"), List.of("true"), List.of(), Map.of());

    @Test
    void aSavedFirewallLoadsAgainAndTheNextStartRepairsIt() throws IOException {
        var result = HostCommand.run(
                List.of("unshare", "--net", "--mount", "/bin/sh", "-e"),
                "mount -t tmpfs run /run\nnft add table ip own\n"
                        + startScript("10.1.0.1/24", "0a010000")
                        + startScript("10.2.0.1/24", "0a020000")
                        + startScript("10.3.0.1/16", "0a030000")
                        + "(echo flush ruleset; nft list ruleset) >/run/saved\n"
                        + "ip link delete panal-0a020000\nnft -f /run/saved\n"
                        + startScript("10.3.0.1/24", "0a030000")
                        + "nft list ruleset | grep -o -e '^table ip [^ ]*' -e 'saddr [^ ]*'");
        assertThat(result.errors()).isEmpty();
        assertThat(result.output().lines())
                .containsExactly(
                        "table ip own",
                        "table ip panal_0a010000",
                        "saddr 10.1.0.0/24",
                        "table ip panal_0a030000",
                        "saddr 10.3.0.0/24");
    }

    private static String startScript(String cidr, String hex) throws IOException {
        return new MachineBridge(SITE, MachineSubnet.parse(cidr)).tableScript()
                + "ip link add panal-%s type bridge 2>/dev/null || :\n".formatted(hex);
    }
}
