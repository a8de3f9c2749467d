package io.panal.api.model;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The allowlist of remedy messages that a node may report with a [Condition].
///
/// Workers are untrusted, and administrators run the commands in these messages, so the leader accepts no other
/// remedy text from a worker.
public enum Remedy {
    /// Advises killing an unresponsive containerd, which the daemon then restarts.
    KILL_CONTAINERD("on that node, run `kill -9 $(cat %s)`: the daemon starts another, and containers keep running"),
    /// Advises killing a stuck containerd shim by PID.
    KILL_SHIM("on that node, run `kill -9 %d`, which ends its containers; services replace theirs"),
    /// Advises ending a container's containerd shim, without naming a PID.
    END_SHIM("end its shim on that node"),
    /// Reports that no action is needed, because the daemon has already killed the containerd shim.
    SHIM_KILLED("none is needed: the daemon has killed the shim"),
    /// Advises running `docker unpause` for a container that has stayed paused.
    UNPAUSE("unless a backup is copying its volume, run on that node: `docker unpause %s`"),
    /// Advises repairing the `apparmor` package and restarting the daemon.
    REPAIR_APPARMOR("on that node, install or repair the package apparmor, then run `systemctl restart panal`"),
    /// Advises recreating the containers that run without an AppArmor profile.
    REPLACE_UNCONFINED("create these containers again; `docker service update --force <service>` replaces tasks"),
    /// Advises enabling the memory cgroup controller on the kernel command line.
    COUNT_MEMORY("add cgroup_enable=memory to its command line"),
    /// Advises using a kernel with the `pids` cgroup controller.
    COUNT_PROCESSES("use a kernel with the controller pids"),
    /// Advises adding memory or nodes when a node is low on memory.
    ADD_MEMORY("add memory or nodes"),
    /// Advises setting a memory limit on a standalone container.
    LIMIT_CONTAINER_MEMORY(
            "add memory or nodes, or set a limit: `docker stop %2$s && docker update --memory %1$dm --memory-swap"
                    + " %1$dm %2$s && docker start %2$s`"),
    /// Advises setting `--limit-memory` on a service.
    LIMIT_SERVICE_MEMORY("add memory or nodes, or set a limit: `docker service update --limit-memory %dm %s`"),
    /// Advises setting `--pids-limit` on a standalone container.
    LIMIT_CONTAINER_PROCESSES(
            "set a limit: `docker stop %2$s && docker update --pids-limit %1$d %2$s && docker start %2$s`"),
    /// Advises setting `--limit-pids` on a service.
    LIMIT_SERVICE_PROCESSES("set a limit: `docker service update --limit-pids %d %s`"),
    /// Advises stopping programs outside containers, or reserving more memory for these programs in `daemon.json`.
    RESERVE_MEMORY("stop other programs of that host, or keep more back for them with reserved-memory in daemon.json"),
    /// Advises stopping the host's other programs to free resources.
    STOP_PROGRAMS("stop other programs of that host"),
    /// Advises raising a resource limit that a program has reached, or reducing the usage.
    RAISE_LIMIT("raise that limit, or make its program use less"),
    /// Advises adding CPUs, or setting `--cpus` on a standalone container.
    LIMIT_CONTAINER_CPU("add CPUs, or set a limit on that node: `docker update --cpus %s %s`"),
    /// Advises adding CPUs or nodes, or setting `--limit-cpu` on a service.
    LIMIT_SERVICE_CPU("add CPUs or nodes, or set a limit: `docker service update --limit-cpu %s %s`"),
    /// Advises adding tasks or raising `--limit-cpu` for a throttled service.
    RAISE_SERVICE_CPU("add tasks, or raise the limit: `docker service update --limit-cpu %s %s`"),
    /// Advises using `top` to find the programs that use up the node's CPUs.
    FIND_PROGRAMS("`top` on that node shows its programs; stop them, or add CPUs"),
    /// Advises giving a machine more CPU time, or moving tasks to other nodes.
    ADD_PROCESSORS("give that machine more CPU time, or move tasks to other nodes"),
    /// Advises repairing or replacing the node's unresponsive DNS server.
    REPAIR_NAMES(
            "repair that server or the way to it, or name another in `/etc/resolv.conf` of that node; tasks need no"
                    + " restart"),
    /// Advises enlarging the kernel's conntrack table.
    TRACK_MORE("unless it is a flood, run on that node: `sysctl -w net.netfilter.nf_conntrack_max=%d`"),
    /// Advises checking the network and the hosts' load when some packets between nodes are lost.
    CHECK_NETWORK("some pass, so check the network between the hosts, and their load"),
    /// Advises opening the UDP port of WireGuard or VXLAN between two nodes.
    OPEN_DATA_PATH("%s reaches %s, so open %d/udp between them in both directions; `panal network doctor` checks their"
            + " kernels"),
    /// Advises repairing the IP route or firewalls between two nodes that have no connectivity.
    REPAIR_ROUTE("%s does not reach %s at all: repair the route or the firewalls between them"),
    /// Advises correcting the interface MTU when only large packets between two nodes are lost.
    SET_MTU("only large ones are, from %s to %s: give the interfaces of both hosts the MTU of the network between"
            + " them"),
    /// Advises port forwarding and a new advertised address, or a VPN, for a node behind NAT.
    FORWARD_PORTS(
            "forward %d/udp and %d/tcp of the gateway to it, and run there, with the token of its role: `docker swarm"
                    + " join --advertise-addr %s --token <token> <manager>:2377`. It stays the same node. Or put the hosts"
                    + " into one VPN"),
    /// Advises starting a log driver's receiving server, or correcting that server's address.
    START_LOG_RECEIVER(
            "start that receiver, or correct its address in the log options; the node then sends the lines that wait"),
    /// Advises keeping a log driver's receiving server running and fast enough, after lines were lost.
    MEND_LOG_RECEIVER("keep that receiver running, and fast enough; this warning ends after ten minutes"),
    /// Advises stopping the program that occupies a needed port.
    FREE_PORT("stop the program that has that port"),
    /// Advises freeing the audit log's disk before a daemon restart loses the buffered lines.
    FREE_AUDIT_DISK("free that disk before the daemon restarts; the lines wait in its memory"),
    /// Gives the generic advice to fix the cause that the problem's message names.
    REMOVE_CAUSE("remove that cause"),
    /// Advises fixing the named network fault, and checking again with `panal network doctor`.
    REMOVE_NETWORK_CAUSE("remove that cause; `panal network doctor` checks again"),
    /// Advises fixing the named fault of the reverse proxy, after which the node retries automatically.
    REMOVE_PROXY_CAUSE("remove that cause; the node tries again by itself"),
    /// Advises checking the host's load and disks when the daemon is stuck.
    CHECK_LOAD("check that host's load and disks; its log says where the daemon waits. `systemctl restart panal` there"
            + " keeps the containers running"),
    /// Advises running `systemctl restart panal` on the node.
    RESTART_DAEMON("on that node, run `systemctl restart panal`"),
    /// Advises bringing back the server of an unresponsive network file system.
    RESTORE_SHARE("bring its server back; `findmnt --nocanonicalize` on that node names it"),
    /// Advises reading `dmesg` and repairing the node's file system.
    REPAIR_DISK("`dmesg` on that node says why; repair the file system"),
    /// Advises unfreezing a file system with `fsfreeze --unfreeze`.
    THAW_DISK("unless a snapshot is being taken, run on that node: `fsfreeze --unfreeze %s`"),
    /// Advises reading `dmesg` to distinguish a failing disk from an overloaded disk.
    CHECK_DISK("`dmesg` on that node shows the disk's errors; without any, it is overloaded"),
    /// Advises removing large files or enlarging a nearly full disk.
    FREE_SPACE("on that node, remove files or enlarge the disk: `du -xah %s | sort -h | tail` shows the largest"),
    /// Advises removing small files from a file system that is running out of inodes.
    FREE_INODES("on that node, remove small files: `du -x --inodes %s | sort -n | tail` shows where they are"),
    /// Advises replacing an image that an earlier release has made from Debian's packages.
    REPLACE_SUBSTITUTE(
            "back up its services' data, which the official image may refuse. Then run `panal service update --image"
                    + " %1$s <service>` for each, and on that node `docker image rm --force %2$s`. Build images that start"
                    + " from it again"),
    /// Advises enabling NTP on the node.
    SET_CLOCK("on that node, run `timedatectl set-ntp true`"),
    /// Refers the user to `docker info` on the node for the cause.
    SEE_INFO("`docker info` on that node says why"),
    /// Advises correcting the container port in a route's label, and listening on 0.0.0.0.
    CORRECT_PORT("write the container's own port into the label, and let the program listen on 0.0.0.0"),
    /// Advises correcting the target of a published port, and listening on 0.0.0.0.
    CORRECT_TARGET("publish the container's own port as the target, and let the program listen on 0.0.0.0"),
    /// Advises running `panal doctor` on the node. Replaces any advice from a worker that is not on the allowlist.
    ASK_NODE("run `panal doctor` on that node");

    /// The format string of the advice shown to the user.
    private final String format;
    /// Checks that a remedy message from an untrusted worker is an instance of this allowed message. The pattern
    /// matches the format string, with only shell-safe values in the placeholders.
    private final Pattern pattern;

    Remedy(String format) {
        this.format = format;
        // A value is a single word that has no shell metacharacters and cannot be read as an option.
        pattern = Pattern.compile(Stream.of(format.split("%(\\d\\$)?[sd]", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining("([\\w/:][\\w/:.@+-]{0,255})")));
    }

    /// Returns the remedy message with `values` inserted into the format's placeholders.
    public String text(Object... values) {
        return format.formatted(values);
    }

    /// Checks the troubleshooting advice from an untrusted worker against an allowlist. Returns the text if
    /// allowed, and otherwise the text of [#ASK_NODE].
    ///
    /// @param isHosted the test whether a named service has a task on that worker; advice to update a service is
    ///     allowed only for such a service
    public static String sanitize(String text, Predicate<String> isHosted) {
        for (Remedy remedy : values()) {
            Matcher values = remedy.pattern.matcher(text);
            boolean changesService = List.of(
                            LIMIT_SERVICE_MEMORY, LIMIT_SERVICE_PROCESSES, LIMIT_SERVICE_CPU, RAISE_SERVICE_CPU)
                    .contains(remedy);
            if (values.matches() && (!changesService || isHosted.test(values.group(2)))) {
                return text;
            }
        }
        return ASK_NODE.text();
    }
}
