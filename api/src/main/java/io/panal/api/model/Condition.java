package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/// A detected fault, with severity, cause and remedy. Nodes report conditions and are untrusted, so the strings
/// are truncated.
///
/// @param subject the affected item, such as a container's name or a peer's id, which distinguishes conditions of
///     the same kind; may be empty
/// @param cause a single sentence without a full stop
/// @param cure the remedy for the user, with any command between backticks
public record Condition(Kind kind, String subject, Severity severity, Instant since, String cause, String cure) {
    /// Limits the reported faults stored for each node; the most severe are kept.
    public static final int PER_NODE_MAX = 20;

    /// The `subject` value that marks a disk or CPU fault as stalling the whole host, including the daemon.
    public static final String STALL = "stall";

    /// The `subject` value that marks a disk as rejecting all writes despite free space.
    public static final String UNWRITABLE = "unwritable";

    /// The maximum length of `subject`, which names what the reported fault affects. Longer names are truncated.
    private static final int SUBJECT_CHARACTERS_MAX = 200;
    /// The length to which a fault's cause and remedy are truncated.
    private static final int TEXT_CHARACTERS_MAX = 1000;

    /// The category of health check that found a condition. Causes are listed before their typical consequences.
    ///
    /// The comment of each constant is the constant's entry in the manual, `docs/reference/problems.md`, which
    /// `panal doctor` points to; links are relative to that page.
    public enum Kind {
        /// A part of the node's daemon is stuck, or the daemon does not respond at all. New tasks avoid the
        /// node.
        ///
        /// Read `journalctl -u panal` on that node, and run `systemctl restart panal`. Containers keep running
        /// meanwhile.
        ///
        /// Or, as a warning, the process of the [served dashboard](../guides/dashboard.md#serve-the-dashboard)
        /// cannot start on a manager, or has failed three times in a row. The daemon's log has its output.
        DAEMON,
        /// containerd does not respond, a container's shim is stopped or has not reported the container's
        /// exit, or a task has been paused for a minute. While containerd does not respond, no container
        /// starts or stops, and new tasks avoid the node.
        ///
        /// Run the command that the message names. If you kill containerd, the daemon restarts containerd, and
        /// containers keep running.
        ///
        /// Or the [receiver of a log driver](services.md#log-drivers) has accepted no line for 20 seconds, or
        /// has missed lines in the last ten minutes. Start the receiver, or correct its address.
        ///
        /// Or containers run unconfined although the kernel has AppArmor, because `apparmor_parser` has
        /// failed. If the parser is not installed, that is only a note. Repair the parser and restart the
        /// daemon; the problem then names the containers that you must create again.
        ///
        /// Or a release before 0.5.0 has stored an image made from Debian's packages under an official name.
        /// Its services keep that image until you follow the message.
        RUNTIME,
        /// Less than 5 % of the space or of the inodes of the data root are free, or its disk is read-only.
        /// New tasks avoid the node below 64 MiB or 100 inodes. A manager with such a disk cannot vote.
        /// Or the node's test write fails, finds the file system frozen for 10 seconds, or does not reach
        /// the disk in 20.
        ///
        /// Run `docker system df` on that node, and [free some space](nodes.md#disk-space). For a
        /// write that fails or waits, run the command that the message names.
        DISK,
        /// The containers' share of the memory, or the host's memory, is nearly used up; new tasks then avoid
        /// the node. Or the kernel has killed a process of a running container in the last ten minutes, which
        /// is only a note if that container has a limit of its own.
        ///
        /// Find the container with `docker stats`, give its service a memory limit, or add a node.
        ///
        /// Or the daemon has refused work in the last five minutes, because its lists or buffers did not fit
        /// into the heap. Reduce the work that the message names, or raise `PANAL_DAEMON_HEAP`.
        MEMORY,
        /// At most 20 PIDs are left for containers. New tasks avoid the node.
        ///
        /// Find the container with `docker stats`, and give its service a limit with `--limit-pids`.
        ///
        /// Or CPU time has run out: for half a minute, containers have waited for a CPU 90 % of the time, or
        /// the machine has been throttled at its own limit. Busy CPUs alone are no problem. The message names
        /// the service that uses the CPUs: limit that service with `--limit-cpu`, or add CPUs.
        PROCESSES,
        /// The host's clock is not synchronised, or differs from the leader's by 10 seconds. If most nodes
        /// differ, the message names the leader. Certificates and schedules depend on the clock.
        ///
        /// Run `timedatectl set-ntp true` on that node.
        CLOCK,
        /// Another program uses a port that the swarm or a service needs on this node.
        ///
        /// Stop that program, or [give Panal another port](firewalls.md#other-port-numbers). The node takes a
        /// published port within seconds after it becomes free.
        PORTS,
        /// A firewall blocks Panal's packets, a subnet is already in use, or the node forwards packets for
        /// untrusted hosts.
        ///
        /// Run `panal doctor --fix` on that node. `panal network doctor` compares the node's kernel with the
        /// swarm's desired state.
        ///
        /// Or the kernel's conntrack table is 90 % full. Or none of the host's name servers responds, although
        /// a server has responded to a task before, or tasks have been querying external names for 30 seconds.
        /// "No such name" counts as a response. The message names the remedy.
        ///
        /// Or a [moving address](addresses.md#problems) has no holder, several holders, or a single candidate.
        NETWORKS,
        /// The node is locked, a file of its swarm is damaged, or it reaches no leader.
        ///
        /// Run `docker swarm unlock` on a locked manager. Otherwise see [Membership](nodes.md#membership) and
        /// [Repair a damaged node](../guides/recovery.md#repair-a-damaged-node).
        MEMBERSHIP,
        /// A certificate of the swarm has not been renewed in time.
        ///
        /// Check the clocks, and the [external CA](../guides/external-ca.md) if you use one. A node whose
        /// certificate has expired must [join again](nodes.md#membership).
        ///
        /// Or workers hold a route's certificate that also covers the dashboard's name: choose another.
        CERTIFICATES,
        /// Packets through the ingress network are lost between two nodes. Each node tries up to four others.
        /// New tasks avoid a node that reaches none of them.
        ///
        /// Open [UDP port 4789](firewalls.md#ports) between the nodes. If a node is behind
        /// NAT, [connect the nodes by WireGuard](../guides/wireguard.md).
        PEERS,
        /// The swarm has no leader, so nobody can change the swarm and no task is replaced. Or the leader is
        /// slow: a turn of its reconciliation loop takes 3 seconds, or a commit takes 5.
        ///
        /// Start the missing managers, or [restore the quorum](../guides/recovery.md#restore-a-lost-quorum).
        /// If the leader is slow, check its disk and CPU load.
        ///
        /// Or the leader has made no progress for 30 seconds: its changes are not committed, or a service has
        /// got no task. The message names the cause if the leader knows it. Remove that cause, or restart the
        /// leader's daemon; containers keep running meanwhile.
        LEADER,
        /// A node is down. The swarm has moved the node's tasks, except tasks that wait for a volume on that
        /// node. A drained worker that is off is only a note. Or a node [flaps](nodes.md#membership).
        ///
        /// Start the node, or [recover from its loss](../guides/recovery.md#recover-from-a-lost-node).
        NODES,
        /// A manager has not voted for 24 seconds, or a promotion or demotion has taken 25 seconds. Two
        /// managers are a note, because the loss of either stops the swarm.
        ///
        /// Fix the cause that the message names. Until then the swarm survives fewer failures: see
        /// [Managers and quorum](../concepts/how-it-works.md#managers-and-quorum).
        QUORUM,
        /// The node of a pinned volume is down, drained or removed, or has lost the volume's files. Or a move
        /// has failed in the last day, or has made no progress for five minutes.
        ///
        /// Bring the node back, [move the volume](../guides/database.md#move-a-volume), or
        /// [restore it on another node](../guides/recovery.md#recover-from-a-lost-node).
        ///
        /// Or [several replicas](volumes.md#one-volume-for-several-replicas) write to one volume name, and see
        /// different files on each node.
        ///
        /// Or a [standby](standby.md#problems) is missing, late or too costly, or a failover has happened.
        ///
        /// Or a volume's backup has failed, is an hour late, has shrunk to a hundredth of its size, or has
        /// failed its check. Fix the cause that the message names, then run `panal volume backup VOLUME` and
        /// `panal volume verify VOLUME`. A failed check stays a problem until a check succeeds.
        ///
        /// Or a container mounts a file system, other than the data root's, that does not respond. A file
        /// system that the container may write to is also reported when frozen, 95 % full or read-only.
        VOLUMES,
        /// HAProxy does not run on a node, a route has no certificate, or a task does not listen on the
        /// route's port. Or [a lasting share of its requests](routes.md#requests-and-failures) fails.
        ///
        /// Run `panal route ls`, and look its status up in [Route errors](routes.md#route-errors).
        ROUTES,
        /// A service has had no ready task for 30 seconds, which is critical whatever the reason. Or the
        /// service does not run as specified. Its tasks fail twice in a row within an hour each, once for lack
        /// of memory, or permanently; or the tasks exit twice with status 0 within ten minutes each. The first
        /// such exit is a note. A task finds no node for 10 seconds, has not started after five minutes, or
        /// does not stop. A run of a scheduled job lasts beyond the next run's start time. An update is
        /// paused, no node suits a global service, or the load has needed more tasks than the service's
        /// maximum for 20 seconds.
        ///
        /// These checks read ended tasks, so keep `--task-history-limit` at 3 or more. Below 2, each new task
        /// restarts the 30 seconds, and a restart delay above 5 seconds counts as intended, even after a
        /// failure, unless the restart condition is `on-failure`.
        ///
        /// Run `panal service why SERVICE`: see
        /// [Find out why a service does not run](../guides/troubleshoot.md).
        ///
        /// A service is set aside if it makes the leader fail, or if its record does not fit into the log. Its
        /// tasks keep running, but none is started or replaced, and its volumes do not fail over. Other
        /// services are not affected. Update the service or remove it; the leader also tries it each minute.
        ///
        /// A service whose update the swarm has rolled back is a warning until you deploy, update or scale the
        /// service again, or [roll its stack back](releases.md). A rollback that you have requested is
        /// no warning.
        ///
        /// A [fence](standby.md#fences) that a node has not confirmed is a warning. A task that its fence has
        /// stopped is a note for an hour. A share's writer that waits for a lost node is a warning, and so is
        /// a task with a local volume in place of a share.
        ///
        /// Nodes also report a task that has listened on none of its published TCP ports for 30 seconds, and a
        /// task that `--limit-cpu` throttles all the time. That is a note if the task listens on no port.
        SERVICES,
        /// A stored `io.panal.*` label is unknown, misplaced or invalid, or two services give a volume labels
        /// that contradict each other. An earlier release may have accepted the label. The object's other
        /// labels still apply, but a service with an invalid route label has no route, and a service with an
        /// invalid scaling label keeps its replica count.
        ///
        /// Correct [the label](labels.md), and deploy again.
        LABELS,
        /// A scheduled backup of the swarm's state has failed, is an hour late, or has left a warning.
        ///
        /// Fix the cause that the message names, then run `panal swarm backup`.
        BACKUP,
        /// Messages cannot be delivered to an alert receiver.
        ///
        /// Check the receiver's address from each manager. The problem ends with the next message that
        /// arrives, such as that of `panal alert test NAME`.
        ALERTS;

        /// Returns the kind's lower-case name, as used in JSON.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The urgency of a condition, ordered from most to least severe.
    public enum Severity {
        /// A part of the swarm or a service does not work now.
        CRITICAL,
        /// The condition needs an operator's attention soon.
        WARNING,
        /// The condition may be intended, or cannot be observed. A note raises no alert.
        NOTE;

        /// Returns the severity's lower-case name, as used in JSON.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Condition {
        Objects.requireNonNull(kind, "a condition needs a kind");
        Objects.requireNonNull(severity, "a condition needs a severity");
        Objects.requireNonNull(since, "a condition needs a time");
        subject = Printable.line(subject, SUBJECT_CHARACTERS_MAX);
        cause = limit(cause);
        cure = limit(cure);
    }

    /// Cuts a cause or a remedy to one line of limited length.
    static String limit(String sentence) {
        return Printable.line(sentence, TEXT_CHARACTERS_MAX);
    }

    /// Creates a critical condition, with no subject or start time yet.
    public static Condition critical(Kind kind, String cause, String remedy) {
        return new Condition(kind, "", Severity.CRITICAL, Instant.EPOCH, cause, remedy);
    }

    /// Creates a condition of severity warning, with no subject or start time yet.
    public static Condition warning(Kind kind, String cause, String remedy) {
        return new Condition(kind, "", Severity.WARNING, Instant.EPOCH, cause, remedy);
    }

    /// Creates an informational condition, with no subject or start time yet.
    public static Condition note(Kind kind, String cause, String remedy) {
        return new Condition(kind, "", Severity.NOTE, Instant.EPOCH, cause, remedy);
    }

    /// Returns a copy that names the affected item, such as a container or a peer.
    public Condition withSubject(String next) {
        return new Condition(kind, next, severity, since, cause, cure);
    }

    /// Returns a copy attributed to a service, for a fault that a node observes in the service's tasks. The leader
    /// lists the condition as that service's problem.
    ///
    /// @param aspect a key that distinguishes the conditions of the same service
    public Condition aboutService(String name, String aspect) {
        return new Condition(Kind.SERVICES, name + "/" + aspect, severity, since, cause, cure);
    }

    /// Returns the name of the service that this fault affects, as set by [#aboutService]; empty if the fault is
    /// not about a service.
    public Optional<String> service() {
        int slash = subject.indexOf('/');
        return kind == Kind.SERVICES && slash > 0 ? Optional.of(subject.substring(0, slash)) : Optional.empty();
    }

    /// Returns a copy with the time at which the condition began.
    public Condition withSince(Instant next) {
        return new Condition(kind, subject, severity, next, cause, cure);
    }

    /// Returns a copy with another description of the fault.
    public Condition withCause(String next) {
        return new Condition(kind, subject, severity, since, next, cure);
    }

    /// Returns `kind/subject`, which identifies the condition over time even if the texts change.
    public String key() {
        return kind.word() + (subject.isEmpty() ? "" : "/" + subject);
    }

    /// Returns whether a new task would probably not work on a node with this condition.
    public boolean hindersTasks() {
        return severity == Severity.CRITICAL
                && List.of(Kind.DAEMON, Kind.RUNTIME, Kind.DISK, Kind.MEMORY, Kind.PROCESSES, Kind.PEERS)
                        .contains(kind);
    }
}
