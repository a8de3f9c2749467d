package io.panal.program.selftest;

import java.util.List;
import java.util.Locale;

/// The checks of the self-test, in the order of the report. Prerequisites come before the checks that need these.
enum Check {
    /// Tests that the daemon and containerd start.
    DAEMON("the daemon and its containerd start"),
    /// Tests importing an image and running a container.
    RUN("an image is imported, and a container runs"),
    /// Tests `docker exec`, including output and exit code.
    EXEC("a command runs in a container"),
    /// Tests building a Dockerfile with `COPY` and `RUN`.
    BUILD("a Dockerfile with COPY and RUN is built"),
    /// Tests that containers and build steps reach a DNS server that listens only on the host's loopback.
    DNS("containers and builds use the host's resolver"),
    /// Tests that a new volume is populated from the image.
    VOLUME("a new volume is filled from the image"),
    /// Tests `docker cp` in both directions, and `docker export`.
    COPY("files are copied in and out, and exported"),
    /// Tests that the kernel kills a container at the memory limit.
    MEMORY("the kernel kills at the memory limit"),
    /// Tests pausing and resuming a container.
    PAUSE("a container is paused and resumed"),
    /// Tests that a worker can join a manager.
    SWARM("a worker joins a manager"),
    /// Tests DNS and connectivity between nodes on an overlay network.
    OVERLAY("a name leads to a task on the other node"),
    /// Tests that a published port responds on both nodes.
    PORT("a published port responds on both nodes"),
    /// Tests the replication of a volume to another node.
    STANDBY("a volume is copied to its standby"),
    /// Tests a volume backup and restore with restic.
    RESTIC("a volume is backed up and restored"),
    /// Tests that HAProxy serves a service over HTTPS.
    HAPROXY("a route serves HTTPS with its certificate"),
    /// Tests that a moving address responds.
    KEEPALIVED("a moving address responds"),
    /// Tests the split-brain protection: a task is cut off and killed when the leader's lease expires.
    FENCE("an expired lease cuts off and kills its task");

    /// The format of the advice for loading missing kernel modules.
    private static final String MISSING_MODULES_REMEDY =
            "load the kernel's modules: modprobe -a %s; on Ubuntu, install linux-modules-extra-$(uname -r) first";

    /// The sentence that the self-test prints when the check passes.
    private final String description;

    Check(String description) {
        this.description = description;
    }

    /// Returns the check's name on the command line and in the report.
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the sentence for the report that describes a successful check.
    String description() {
        return description;
    }

    /// Returns the checks that must pass before this check can run.
    List<Check> prerequisites() {
        return switch (this) {
            case DAEMON -> List.of();
            case RUN, SWARM -> List.of(DAEMON);
            case EXEC, BUILD, VOLUME, MEMORY, PAUSE -> List.of(RUN);
            case COPY, DNS -> List.of(EXEC);
            case OVERLAY -> List.of(EXEC, SWARM);
            case PORT, HAPROXY -> List.of(RUN, SWARM);
            case STANDBY, RESTIC -> List.of(VOLUME, SWARM);
            case KEEPALIVED -> List.of(SWARM);
            case FENCE -> List.of(PORT);
        };
    }

    /// Returns whether this self-test check needs an external program: restic, HAProxy or keepalived. The check is
    /// skipped on a server without the program.
    boolean needsProgram() {
        return this == RESTIC || this == HAPROXY || this == KEEPALIVED;
    }

    /// Returns the advice for an administrator in case the check fails.
    String remedy() {
        return switch (this) {
            case DAEMON ->
                "run `panal doctor`, which names missing programs and kernel modules; inside a container, Panal needs all privileges";
            case RUN ->
                "run `panal doctor`, which checks runc, cgroups, overlayfs and nf_tables; the data root must be on ext4, XFS or btrfs";
            case EXEC -> "upgrade runc and containerd, and look for denials of AppArmor or SELinux in `journalctl -k`";
            case BUILD, VOLUME, COPY ->
                "put the data root on ext4, XFS or btrfs with free space; if it is there already, upgrade Panal and the kernel";
            case DNS -> MISSING_MODULES_REMEDY.formatted("nf_conntrack nft_chain_nat nft_nat");
            case MEMORY -> "add cgroup_enable=memory to the kernel's command line, and reboot";
            case PAUSE -> "boot with cgroup v2, or mount the freezer of cgroup v1";
            case SWARM ->
                "make sure that the clock is right, and that the disk takes writes; `panal doctor` checks both";
            case OVERLAY -> MISSING_MODULES_REMEDY.formatted("vxlan bridge veth nft_nat nft_numgen");
            case PORT ->
                MISSING_MODULES_REMEDY.formatted("vxlan nf_conntrack nft_ct nft_nat nft_masq nft_fib_inet nft_numgen");
            case STANDBY -> "put the data root on ext4, XFS or btrfs, and free some space there";
            case RESTIC -> "install restic 0.14 or later: apt-get install --reinstall restic";
            case HAPROXY -> "install HAProxy 2.6 or later, with Lua and OpenSSL: apt-get install --reinstall haproxy";
            case KEEPALIVED -> "install keepalived 2.2 or later: apt-get install --reinstall keepalived";
            case FENCE ->
                "boot a kernel with cgroup v2 and nf_tables; until this check passes, keep fenced services and automatic failover off this server";
        };
    }
}
