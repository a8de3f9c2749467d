package io.panal.cli.doctor;

import java.util.Locale;

/// The local checks that only `panal doctor` runs, and that the daemon's list of problems lacks.
///
/// The comment of each constant is an entry in the manual, `docs/reference/problems.md`; links are relative to
/// that file.
enum HostCheck {
    /// A required program (containerd, runc, nft, ip or rsync) is missing, or the runtime has a known container escape
    /// vulnerability. The runc of Debian 12 and of Debian 13 has such vulnerabilities.
    ///
    /// Install the package that the message names. For runc, install version 1.2.8, 1.3.3, 1.4.0 or a later
    /// version of these series, or crun 1.32 or later, before you run untrusted images.
    PROGRAMS,
    /// The kernel is older than Linux 5.10.
    ///
    /// Upgrade the host's system.
    KERNEL,
    /// The kernel lacks overlayfs, or devices of the kinds VXLAN, bridge or veth. Images or networks do not
    /// work.
    ///
    /// Load the module with `modprobe`. If it does not exist, install your distribution's package with all
    /// modules.
    MODULES,
    /// The kernel lacks nf_tables, so the node cannot publish ports.
    ///
    /// Run `modprobe nf_tables`.
    NFTABLES,
    /// The kernel has no cgroups for CPU, memory or processes, so containers cannot be limited.
    ///
    /// Add `cgroup_enable=memory` to the kernel's command line, and reboot.
    CONTROL_GROUPS,
    /// A port of another node accepts no connections from this manager, or packets of full size do not reach
    /// that node. In the second case, small requests between tasks work and large ones hang.
    ///
    /// Open [the swarm's ports](firewalls.md#ports) in the firewalls between the nodes. If
    /// the path carries only smaller packets, create networks with
    /// `--opt com.docker.network.driver.mtu=BYTES`.
    CONNECTIONS_TO_OTHER_NODES;

    /// Returns the check's name in the output of `panal doctor`.
    String displayName() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
