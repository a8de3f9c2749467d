package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/// Something that is wrong, with what to do about it. A node reports those that it observes; it may be hostile, so
/// the texts are cut.
///
/// @param subject tells conditions of one kind apart, such as a container's name or a peer's id; may be empty
/// @param cause one sentence without a full stop
/// @param cure advice; a command in it stands between backticks
public record Condition(Kind kind, String subject, Severity severity, Instant since, String cause, String cure) {
    /// So many of one node are stored, the most severe ones first.
    public static final int PER_NODE_MAX = 20;

    /// The subject of a disk or of processors for which the whole host waits, and so its daemon too.
    public static final String STALL = "stall";

    /// The subject of a disk that refuses all writes, although it has room.
    public static final String UNWRITABLE = "unwritable";

    private static final int SUBJECT_CHARACTERS_MAX = 200;
    private static final int TEXT_CHARACTERS_MAX = 1000;

    /// What was checked. Causes come before what usually follows from them.
    ///
    /// The comment of each constant is its entry in the manual, `docs/reference/problems.md`, which
    /// `panal doctor` points to; links are relative to that page.
    public enum Kind {
        /// A part of the node's daemon stands still, or the daemon does not answer at all. New tasks avoid
        /// the node.
        ///
        /// Read `journalctl -u panal` on that node, and run `systemctl restart panal`. Containers keep
        /// running meanwhile.
        DAEMON,
        /// containerd does not answer, a container's shim is stopped or has not reported the container's end,
        /// or a task has been paused for a minute. While containerd does not answer, no container starts or
        /// stops, and new tasks avoid the node.
        ///
        /// Run the command that the message names. If you kill containerd, the daemon starts another one, and
        /// containers keep running.
        ///
        /// Or the [receiver of a log driver](services.md#log-drivers) has taken no line for 20 seconds, or
        /// has missed lines in the last ten minutes. Start it, or correct its address.
        ///
        /// Or containers run unconfined although the kernel has AppArmor, because `apparmor_parser` has failed.
        /// If it is not installed, that is only a note. Repair it and restart the daemon; the problem then
        /// names the containers that you must create again.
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
        /// At most 20 processes are left for containers. New tasks avoid the node.
        ///
        /// Find the container with `docker stats`, and give its service a limit with `--limit-pids`.
        ///
        /// Or processor time has run out: for half a minute, containers have waited for a processor 90 % of
        /// the time, or the machine has been held at its own limit. Busy processors alone are no problem.
        /// The message names who uses them: limit that service with `--limit-cpu`, or add processors.
        PROCESSES,
        /// The host's clock is not synchronised, or differs from the leader's by 10 seconds. If most nodes
        /// differ, the message names the leader. Certificates and schedules depend on the clock.
        ///
        /// Run `timedatectl set-ntp true` on that node.
        CLOCK,
        /// Another program uses a port that the swarm or a service needs on this node.
        ///
        /// Stop that program, or [give Panal another port](joining.md#ports-in-use). The node takes a
        /// published port within seconds after it becomes free.
        PORTS,
        /// A firewall blocks Panal's packets, a subnet is taken, or the node forwards packets for strangers.
        ///
        /// Run `panal doctor --fix` on that node. `panal network doctor` compares its kernel with what the
        /// swarm wants.
        ///
        /// Or the kernel's table of connections is 90 % full. Or none of the host's name servers answers,
        /// although one has answered a task before, or tasks have been asking for outside names for 30
        /// seconds. "No such name" is an answer. The message has the cure.
        ///
        /// Or a [moving address](addresses.md#problems) has no holder, several, or a single candidate.
        NETWORKS,
        /// The node is locked, a file of its swarm is damaged, or it reaches no leader.
        ///
        /// Run `docker swarm unlock` on a locked manager. Otherwise see [Membership](nodes.md#membership) and
        /// [Repair a damaged node](../guides/damaged-files.md).
        MEMBERSHIP,
        /// A certificate of the swarm has not been renewed in time.
        ///
        /// Check the clocks, and the [external CA](../guides/external-ca.md) if you use one. A node whose
        /// certificate has expired must [join again](nodes.md#membership).
        CERTIFICATES,
        /// Packets through the ingress network are lost between two nodes. Each node tries up to four others.
        /// New tasks avoid a node that reaches none of them.
        ///
        /// Open [UDP port 4789](firewalls.md#ports-between-servers) between the nodes. If a node is behind
        /// NAT, [connect the nodes by WireGuard](../guides/wireguard.md).
        PEERS,
        /// The swarm has no leader, so nobody can change it and no task is replaced. Or the leader is slow:
        /// one of its turns takes 3 seconds, or a commit takes 5.
        ///
        /// Start the missing managers, or [restore the quorum](../guides/lost-quorum.md). If the leader is
        /// slow, check its disk and its processor load.
        LEADER,
        /// A node is down. The swarm has moved its tasks, except those that wait for a volume on it. A
        /// drained worker that is off is only a note.
        ///
        /// Start the node, or [recover from its loss](../guides/lost-node.md).
        NODES,
        /// A manager has not voted for 24 seconds, or a promotion or demotion has taken 25 seconds. Two
        /// managers are a note, because the loss of either stops the swarm.
        ///
        /// Mend the cause that the message names. Until then the swarm survives fewer failures: see
        /// [Managers and quorum](../concepts/swarm.md#managers-and-quorum).
        QUORUM,
        /// The node of a pinned volume is down, drained or removed, or has lost the volume's files. Or a move
        /// has failed in the last day, or has stood still for five minutes.
        ///
        /// Bring the node back, [move the volume](../guides/move-a-volume.md), or
        /// [restore it on another node](../guides/lost-node.md).
        ///
        /// Or a [standby](standby.md#problems) is missing, late or too costly, or has taken over.
        ///
        /// Or another file system than the data root's, which a container mounts, does not answer. If the
        /// container may write to it, it is also named when it is frozen, 95 % full or read-only.
        VOLUMES,
        /// HAProxy does not run on a node, a route has no certificate, or a task does not listen on the
        /// route's port. Or [a lasting share of its requests](routes.md#requests-and-failures) fails.
        ///
        /// Run `panal route ls`, and look its status up in [Route errors](routes.md#route-errors).
        ROUTES,
        /// A service has had no ready task for 30 seconds, which is critical whatever the reason. Or it does
        /// not run as you have ordered. Its tasks fail twice in a row within an hour each, once for lack of
        /// memory, or for good; or they end twice with status 0 within ten minutes each. The first such end
        /// is a note. A task finds no node for 10 seconds, has not started after five minutes, or does not
        /// stop. A run of a scheduled job lasts beyond the next one's time. An update is paused, no node
        /// suits a global service, or the load has needed more tasks than the service's maximum for 20
        /// seconds.
        ///
        /// These checks read ended tasks, so keep `--task-history-limit` at 3 or more. Below 2, each new task
        /// begins the 30 seconds anew, and a restart delay above 5 seconds counts as meant, even after a
        /// failure, unless the condition is `on-failure`.
        ///
        /// Run `panal service why SERVICE`: see
        /// [Find out why a service does not run](../guides/troubleshoot.md).
        ///
        /// A service whose update the swarm has rolled back is a warning until you deploy, update or scale
        /// it again, or [return its stack](stacks.md#releases). A rollback that you have asked for is none.
        ///
        /// A [fence](fence.md) that a node has not confirmed is a warning. A task that its fence has ended
        /// is a note for an hour, and so is a single writer to shared storage while it has no fence.
        ///
        /// Nodes also name a task that has listened on none of its published TCP ports for 30 seconds, and
        /// one that its `--limit-cpu` holds back all the time. That is a note if it listens on no port.
        SERVICES,
        /// A stored `io.panal.*` label is unknown, misplaced or wrong, or two services give a volume labels that
        /// contradict each other. An earlier release may have accepted it. The object's other labels still
        /// count, but a service with a wrong label of routes has no route, and one with a wrong label of
        /// scaling keeps its count.
        ///
        /// Correct [the label](labels.md), and deploy again.
        LABELS,
        /// A backup has failed, is an hour late, has shrunk to a hundredth of its size, or has failed its
        /// check.
        ///
        /// Mend the cause that the message names, then run `panal volume backup VOLUME` and
        /// `panal volume verify VOLUME`. A failed check stays a problem until a check succeeds.
        BACKUP,
        /// A receiver of alerts does not get its messages.
        ///
        /// Check its address from each manager. The problem ends with the next message that arrives, such as
        /// that of `panal alert test NAME`.
        ALERTS;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The worst first.
    public enum Severity {
        /// Something does not work now.
        CRITICAL,
        /// Somebody must look soon.
        WARNING,
        /// It may be meant so, or cannot be observed. It raises no alert.
        NOTE;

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
        cause = Printable.line(cause, TEXT_CHARACTERS_MAX);
        cure = Printable.line(cure, TEXT_CHARACTERS_MAX);
    }

    /// Without subject and time, as are the next two.
    public static Condition critical(Kind kind, String cause, String remedy) {
        return new Condition(kind, "", Severity.CRITICAL, Instant.EPOCH, cause, remedy);
    }

    public static Condition warning(Kind kind, String cause, String remedy) {
        return new Condition(kind, "", Severity.WARNING, Instant.EPOCH, cause, remedy);
    }

    public static Condition note(Kind kind, String cause, String remedy) {
        return new Condition(kind, "", Severity.NOTE, Instant.EPOCH, cause, remedy);
    }

    public Condition withSubject(String next) {
        return new Condition(kind, next, severity, since, cause, cure);
    }

    /// For what a node observes of a service's tasks. The leader lists it as that service's problem.
    ///
    /// @param aspect tells the conditions of one service apart
    public Condition aboutService(String name, String aspect) {
        return new Condition(Kind.SERVICES, name + "/" + aspect, severity, since, cause, cure);
    }

    /// The name that [#aboutService] has set.
    public Optional<String> service() {
        int slash = subject.indexOf('/');
        return kind == Kind.SERVICES && slash > 0 ? Optional.of(subject.substring(0, slash)) : Optional.empty();
    }

    public Condition withSince(Instant next) {
        return new Condition(kind, subject, severity, next, cause, cure);
    }

    public Condition withCause(String next) {
        return new Condition(kind, subject, severity, since, next, cure);
    }

    /// A key that stays the same as long as the condition lasts, although its texts may change.
    public String key() {
        return kind.word() + (subject.isEmpty() ? "" : "/" + subject);
    }

    /// Whether a new task would probably not work on a node with this condition.
    public boolean hindersTasks() {
        return severity == Severity.CRITICAL
                && List.of(Kind.DAEMON, Kind.RUNTIME, Kind.DISK, Kind.MEMORY, Kind.PROCESSES, Kind.PEERS)
                        .contains(kind);
    }
}
