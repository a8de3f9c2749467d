package io.panal.core.model;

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
    KILL_CONTAINERD("on that node, run `kill -9 $(cat %s)`: the daemon starts another, and containers keep running"),
    KILL_SHIM("on that node, run `kill -9 %d`, which ends its containers; services replace theirs"),
    END_SHIM("end its shim on that node"),
    SHIM_KILLED("none is needed: the daemon has killed the shim"),
    UNPAUSE("unless a backup is copying its volume, run on that node: `docker unpause %s`"),
    REPAIR_APPARMOR("on that node, install or repair the package apparmor, then run `systemctl restart panal`"),
    REPLACE_UNCONFINED("create these containers again; `docker service update --force <service>` replaces tasks"),
    COUNT_MEMORY("add cgroup_enable=memory to its command line"),
    COUNT_PROCESSES("use a kernel with the controller pids"),
    ADD_MEMORY("add memory or nodes"),
    LIMIT_CONTAINER_MEMORY(
            "add memory or nodes, or set a limit: `docker stop %2$s && docker update --memory %1$dm --memory-swap %1$dm %2$s && docker start %2$s`"),
    LIMIT_SERVICE_MEMORY("add memory or nodes, or set a limit: `docker service update --limit-memory %dm %s`"),
    LIMIT_CONTAINER_PROCESSES(
            "set a limit: `docker stop %2$s && docker update --pids-limit %1$d %2$s && docker start %2$s`"),
    LIMIT_SERVICE_PROCESSES("set a limit: `docker service update --limit-pids %d %s`"),
    RESERVE_MEMORY("stop other programs of that host, or keep more back for them with reserved-memory in daemon.json"),
    STOP_PROGRAMS("stop other programs of that host"),
    RAISE_LIMIT("raise that limit, or make its program use less"),
    LIMIT_CONTAINER_CPU("add CPUs, or set a limit on that node: `docker update --cpus %s %s`"),
    LIMIT_SERVICE_CPU("add CPUs or nodes, or set a limit: `docker service update --limit-cpu %s %s`"),
    RAISE_SERVICE_CPU("add tasks, or raise the limit: `docker service update --limit-cpu %s %s`"),
    FIND_PROGRAMS("`top` on that node shows its programs; stop them, or add CPUs"),
    ADD_PROCESSORS("give that machine more CPU time, or move tasks to other nodes"),
    REPAIR_NAMES(
            "repair that server or the way to it, or name another in `/etc/resolv.conf` of that node; tasks need no restart"),
    TRACK_MORE("unless it is a flood, run on that node: `sysctl -w net.netfilter.nf_conntrack_max=%d`"),
    CHECK_NETWORK("some pass, so check the network between the hosts, and their load"),
    OPEN_DATA_PATH(
            "%s reaches %s, so open %d/udp between them in both directions; `panal network doctor` checks their kernels"),
    REPAIR_ROUTE("%s does not reach %s at all: repair the route or the firewalls between them"),
    SET_MTU(
            "only large ones are, from %s to %s: give the interfaces of both hosts the MTU of the network between them"),
    FORWARD_PORTS(
            "forward %d/udp and %d/tcp of the gateway to it, and run there, with the token of its role: `docker swarm join --advertise-addr %s --token <token> <manager>:2377`. It stays the same node. Or put the hosts into one VPN"),
    START_LOG_RECEIVER(
            "start that receiver, or correct its address in the log options; the node then sends the lines that wait"),
    MEND_LOG_RECEIVER("keep that receiver running, and fast enough; this warning ends after ten minutes"),
    FREE_PORT("stop the program that has that port"),
    FREE_AUDIT_DISK("free that disk before the daemon restarts; the lines wait in its memory"),
    REMOVE_CAUSE("remove that cause"),
    REMOVE_NETWORK_CAUSE("remove that cause; `panal network doctor` checks again"),
    REMOVE_PROXY_CAUSE("remove that cause; the node tries again by itself"),
    CHECK_LOAD(
            "check that host's load and disks; its log says where the daemon waits. `systemctl restart panal` there keeps the containers running"),
    RESTART_DAEMON("on that node, run `systemctl restart panal`"),
    RESTORE_SHARE("bring its server back; `findmnt --nocanonicalize` on that node names it"),
    REPAIR_DISK("`dmesg` on that node says why; repair the file system"),
    THAW_DISK("unless a snapshot is being taken, run on that node: `fsfreeze --unfreeze %s`"),
    CHECK_DISK("`dmesg` on that node shows the disk's errors; without any, it is overloaded"),
    FREE_SPACE("on that node, remove files or enlarge the disk: `du -xah %s | sort -h | tail` shows the largest"),
    FREE_INODES("on that node, remove small files: `du -x --inodes %s | sort -n | tail` shows where they are"),
    SET_CLOCK("on that node, run `timedatectl set-ntp true`"),
    SEE_INFO("`docker info` on that node says why"),
    CORRECT_PORT("write the container's own port into the label, and let the program listen on 0.0.0.0"),
    CORRECT_TARGET("publish the container's own port as the target, and let the program listen on 0.0.0.0"),
    ASK_NODE("run `panal doctor` on that node");

    private final String format;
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

    /// Returns a worker's remedy text if the text matches an allowed remedy, and otherwise the text of
    /// [#ASK_NODE].
    ///
    /// @param isHosted whether the named service has a task on that worker, which remedies that update a service
    ///     require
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
