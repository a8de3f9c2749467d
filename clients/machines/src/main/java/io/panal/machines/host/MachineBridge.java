package io.panal.machines.host;

import io.panal.machines.model.Address;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Manages the bridge of one subnet of machines, with the host's address and NAT for outgoing connections.
/// Machines cannot reach the machines of another subnet, such as another student's.
///
/// The bridge's name contains the network address, and the interface alias names the owning storage.
final class MachineBridge {
    /// The sysfs directory that lists the host's network interfaces.
    private static final Path INTERFACES = Path.of("/sys/class/net");

    /// The settings that all machines share. The storage path in these settings identifies which set of machines
    /// owns a bridge.
    private final MachineSite site;
    /// The IP range of the machines on this bridge.
    private final MachineSubnet subnet;

    MachineBridge(MachineSite site, MachineSubnet subnet) {
        this.site = site;
        this.subnet = subnet;
    }

    /// Returns the bridge's interface name, such as `panal-c0a84200` for 192.168.66.0.
    String name() {
        return "panal-" + subnet.network().hex();
    }

    /// Returns the name of the host's end of the veth pair for the machine with this address.
    static String hostVethName(Address address) {
        return "panal" + address.hex();
    }

    static boolean exists(String networkInterface) {
        return Files.exists(INTERFACES.resolve(networkInterface));
    }

    /// Creates the bridge and the NAT rules, if missing. A reload of the host's firewall may have removed the
    /// rules, or restored the rules of networks that no longer exist.
    ///
    /// The caller must hold the storage's lock.
    ///
    /// @throws MachineFailure if another storage uses the subnet, or the subnet overlaps an address of the host
    void ensure() throws IOException {
        var owner = readOwnerAlias(name());
        if (owner.isPresent()) {
            if (!owner.orElseThrow().equals(alias(site))) {
                throw new MachineFailure(
                        ("the network %s is in use by other machines (%s). Choose another one, for example"
                                        + " --cidr 192.168.67.1/24")
                                .formatted(subnet.cidr(), owner.orElseThrow()));
            }
        } else {
            requireNoOverlap();
        }
        HostCommand.script(
                "the machines' network cannot be created",
                List.of("/bin/sh", "-e"),
                tableScript()
                        + (owner.isPresent() ? "" : bridgeScript())
                        + (MachineResolvers.needsRelay() ? MachineResolvers.relayScript(name(), subnet) : ""));
    }

    /// Removes this storage's bridges and NAT rules, except for the subnets in `used`.
    static void removeUnused(MachineSite site, Set<MachineSubnet> used) throws IOException {
        var alias = alias(site);
        var kept = used.stream()
                .map(subnet -> new MachineBridge(site, subnet).name())
                .collect(Collectors.toSet());
        try (var links = Files.newDirectoryStream(INTERFACES, "panal-*")) {
            for (var link : links) {
                var name = link.getFileName().toString();
                if (!kept.contains(name)
                        && readOwnerAlias(name).filter(alias::equals).isPresent()) {
                    HostCommand.script(
                            "the machines' network cannot be removed", List.of("/bin/sh"), removeScript(name));
                }
            }
        }
    }

    /// Returns the interface alias that marks a bridge as owned by this storage directory.
    private static String alias(MachineSite site) {
        return "panal machines in " + site.storage();
    }

    /// Returns a bridge's interface alias, which identifies the machine storage directory that owns the bridge;
    /// empty if the interface does not exist.
    private static Optional<String> readOwnerAlias(String name) throws IOException {
        try {
            return Optional.of(Files.readString(INTERFACES.resolve(name).resolve("ifalias"))
                    .strip());
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /// Fails if the machines' subnet overlaps the network of any interface of the host.
    private void requireNoOverlap() throws IOException {
        for (var networkInterface : NetworkInterface.networkInterfaces().toList()) {
            for (var address : networkInterface.getInterfaceAddresses()) {
                var prefix = address.getNetworkPrefixLength();
                if (address.getAddress() instanceof Inet4Address ipv4 && !ipv4.isLoopbackAddress()) {
                    var other = Address.parse(ipv4.getHostAddress());
                    if (subnet.contains(other)
                            || (prefix >= 8 && prefix <= 29 && subnet.overlaps(new MachineSubnet(other, prefix)))) {
                        throw new MachineFailure(
                                "the network %s overlaps %s/%d of the host's %s. Choose another one with --cidr"
                                        .formatted(subnet.cidr(), other, prefix, networkInterface.getName()));
                    }
                }
            }
        }
    }

    /// Returns the shell lines that delete the nf_tables tables of vanished bridges, and create this subnet's
    /// table if missing.
    ///
    /// The lines first take the host-wide lock, under which every valid table has a bridge.
    String tableScript() {
        return Forwarding.lockScript() + fillPlaceholders("""
                for hex in $(nft list tables ip | sed -n 's/^table ip panal_\\([0-9a-f]\\{8\\}\\)$/\\1/p'); do
                    ip link show dev panal-$hex >/dev/null 2>&1 || nft delete table ip panal_$hex
                done
                [ "$(nft list table ip TABLE 2>/dev/null | grep 'oifname.*masquerade' | grep -o 'saddr [^ ]*')" = "saddr NETWORK" ] || nft -f - <<RULES
                table ip TABLE
                delete table ip TABLE
                table ip TABLE {
                    chain postrouting {
                        type nat hook postrouting priority srcnat; policy accept;
                        ip saddr NETWORK ip daddr != NETWORK oifname != "BRIDGE" masquerade
                    }
                    chain forward {
                        type filter hook forward priority filter; policy accept;
                        iifname "BRIDGE" oifname != "BRIDGE" oifname "panal-*" reject
                    }
                }
                RULES
                """);
    }

    /// Returns the shell lines that enable IP forwarding, and create the bridge with the gateway address.
    private String bridgeScript() {
        return Forwarding.enableScript() + fillPlaceholders("""
                # Another engine may have the host drop what is forwarded (Docker does): let the machines' packets through.
                case "$(iptables -w 5 -S FORWARD 2>/dev/null)" in
                "-P FORWARD DROP"*)
                    for way in -i -o; do
                        iptables -w 5 -C FORWARD $way BRIDGE -j ACCEPT 2>/dev/null ||
                            iptables -w 5 -I FORWARD $way BRIDGE -j ACCEPT
                    done ;;
                esac
                # The final name comes last: whoever sees it may rely on all of the above.
                ip link delete DRAFT 2>/dev/null || :
                # Without an address of its own, a bridge borrows a cable's, and the machines lose the host when that goes.
                ip link add DRAFT address HARDWARE type bridge
                ip link set dev DRAFT alias ALIAS
                ip -batch - <<LINKS
                address add GATEWAY dev DRAFT
                link set dev DRAFT name BRIDGE
                link set dev BRIDGE up
                LINKS
                """);
    }

    /// Replaces words such as `BRIDGE` and `GATEWAY` in a shell script with this subnet's values.
    private String fillPlaceholders(String script) {
        return script.replace("TABLE", tableName(name()))
                .replace("NETWORK", subnet.cidr())
                .replace("GATEWAY", subnet.toString())
                .replace("HARDWARE", subnet.network().macAddress())
                .replace("DRAFT", "panald" + subnet.network().hex())
                .replace("BRIDGE", name())
                .replace("ALIAS", HostCommand.shellQuote(alias(site)));
    }

    /// Returns the shell script that removes a bridge with the firewall rules and veth interfaces.
    ///
    /// The bridge is removed last, because an interrupted removal is detected and repeated as long as the bridge
    /// exists.
    private static String removeScript(String name) {
        return Forwarding.lockScript()
                + """
                case "$(iptables -w 5 -S FORWARD 2>/dev/null)" in
                *BRIDGE*) for way in -i -o; do iptables -w 5 -D FORWARD $way BRIDGE -j ACCEPT 2>/dev/null; done ;;
                esac
                case "$(iptables -w 5 -S INPUT 2>/dev/null)" in
                *BRIDGE*) for protocol in udp tcp; do iptables -w 5 -D INPUT -i BRIDGE -p $protocol --dport 53 -j ACCEPT 2>/dev/null; done ;;
                esac
                nft delete table ip TABLE 2>/dev/null
                # Cables of machines that are down: the kernel takes its time.
                for cable in /sys/class/net/BRIDGE/brif/panal*; do
                    [ ! -e "$cable" ] || ip link delete "${cable##*/}" 2>/dev/null
                done
                ip link delete BRIDGE || exit 1
                """.replace("TABLE", tableName(name)).replace("BRIDGE", name)
                + Forwarding.restoreScript();
    }

    /// Returns the name of the nftables table that belongs to a bridge.
    private static String tableName(String name) {
        return name.replace('-', '_');
    }
}
