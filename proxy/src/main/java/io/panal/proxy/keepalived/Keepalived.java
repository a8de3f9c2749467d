package io.panal.proxy.keepalived;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.AddressOrder;
import io.panal.core.model.AddressReport;
import io.panal.core.model.AddressReport.BlockedPort;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.CommandLines;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.ProcessStatus;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.HostAddresses;
import io.panal.proxy.keepalived.KeepalivedFiles.StoredOrder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reconciles the keepalived process of a single moving address with the leader's order. Not thread-safe.
///
/// The daemon starts the supervisor script `watch.sh` in a separate session, and the script starts keepalived.
/// Both outlive the daemon.
final class Keepalived {
    private static final System.Logger LOG = System.getLogger(Keepalived.class.getName());
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
    /// The time for which `watch.sh` may be suspended before the process is replaced.
    private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(5);
    private static final int PEERS_MAX = 64;
    private static final int PING_TIMEOUT_MILLIS = 200;
    /// The number of ping replies in a row that prove that this node is not partitioned.
    private static final int PINGS_FOR_CONTACT = 2;

    /// The base VRRP priority of the node that holds the address, to which `watch.sh` adds a bonus.
    /// `docs/decisions/addresses.md` lists all priorities.
    private static final int HOLDER_PRIORITY = 250;

    private static final int HOLDER_PRIORITY_WITHOUT_HTTP = 116;
    private static final int HOLDER_PRIORITY_WITHOUT_HTTPS = 76;

    private final KeepalivedFiles files;
    private final InetAddress address;
    private final FirewallWatch firewall = new FirewallWatch();
    private final ConflictWatch conflicts;
    private List<BlockedPort> blockedPorts = List.of();
    private Optional<String> conflictingMac = Optional.empty();
    private StoredOrder desired;
    private boolean isConfigWritten;
    /// The `watch.sh` process that supervises keepalived.
    private Optional<ProcessHandle> watcher;
    private Deadline retry = Deadline.after(Duration.ZERO);
    private Deadline startDeadline = Deadline.after(START_TIMEOUT);
    private Deadline freezeDeadline = Deadline.after(FREEZE_TIMEOUT);
    private Optional<Instant> heldSince = Optional.empty();
    private String error = "";
    private int consecutivePingReplies;
    private int lostPings;

    /// Creates the controller for an address, and adopts the `watch.sh` process of a previous daemon, if any.
    Keepalived(KeepalivedFiles files, StoredOrder initialState) {
        this.files = files;
        desired = initialState;
        address = InetAddress.ofLiteral(initialState.order().address());
        conflicts = new ConflictWatch(address);
        watcher = ProcessHandle.allProcesses().filter(this::isWatcher).findFirst();
        HostAddresses.setMoving(address, true);
    }

    /// Returns whether the running keepalived can apply an order by a reload: the address, the VRRP source and the
    /// router ID are unchanged.
    boolean canReloadTo(AddressOrder order) {
        AddressOrder present = desired.order();
        return order.address().equals(present.address())
                && order.source().equals(present.source())
                && order.routerId() == present.routerId();
    }

    /// Stores a new order as the desired state, which the next [#reconcile] applies.
    ///
    /// Previous peers keep getting VRRP advertisements: a peer that has not yet learnt of its removal would take
    /// the silence for a failure of the holder.
    void updateOrder(AddressOrder order, boolean hasRoutes) {
        List<String> peers = Stream.concat(order.group().stream(), desired.peers().stream())
                .filter(peer -> !peer.equals(order.source()))
                .distinct()
                .limit(PEERS_MAX)
                .toList();
        var next = new StoredOrder(desired.boot(), order, peers, hasRoutes);
        isConfigWritten &= next.equals(desired);
        desired = next;
    }

    /// Starts keepalived if needed, renews the lease of `watch.sh`, and returns the address's state. A failure
    /// becomes part of that state, and is retried after a delay.
    ///
    /// @param hostAddresses the IP addresses that this host has now
    /// @param witnesses other hosts whose ping replies show that this node is not partitioned
    AddressReport.State reconcile(List<Routes.LinkAddress> hostAddresses, boolean hasLeader, List<String> witnesses)
            throws InterruptedException {
        String name = desired.order().address();
        try {
            recordHolding(hostAddresses.stream().anyMatch(held -> held.address().equals(address)));
            checkReachability();
            if (retry.isOver()) {
                ensureRunning((hasLeader ? 1 : 0) + (probePeers(witnesses) ? 2 : 0));
                error = "";
            }
            return readState();
        } catch (IOException failed) {
            if (!error.equals(failed.getMessage())) {
                LOG.log(
                        WARNING,
                        () -> "cannot run keepalived address=%s reason=%s".formatted(name, failed.getMessage()));
            }
            error = String.valueOf(failed.getMessage());
            retry = Deadline.after(RETRY_DELAY);
            isConfigWritten = false;
            return new AddressReport.State(name, heldSince, false, error);
        }
    }

    /// Updates and logs the obstacles for clients of the address: ports that the firewall blocks, and another host
    /// with the same address.
    private void checkReachability() {
        AddressOrder order = desired.order();
        List<BlockedPort> blocked = desired.hasRoutes() ? firewall.poll(order) : List.of();
        for (BlockedPort port : blocked) {
            if (!blockedPorts.contains(port)) {
                LOG.log(
                        WARNING,
                        () -> "port blocked address=%s port=%d by=\"%s\""
                                .formatted(order.address(), port.port(), port.chain()));
            }
        }
        blockedPorts = blocked;
        // A cloud's network may respond to ARP for every address.
        Optional<String> mac =
                conflicts.poll(heldSince.isPresent() && order.hook().isEmpty());
        if (mac.isPresent() && conflictingMac.isEmpty()) {
            LOG.log(WARNING, () -> "address conflict address=%s mac=%s".formatted(order.address(), mac.get()));
        }
        conflictingMac = mac;
    }

    /// Writes the lease file, from which `watch.sh` reads this node's VRRP priority as a backup and the bonus as
    /// the holder.
    ///
    /// A blocked port lowers both priorities into the same band, so the address does not move if all candidates
    /// are blocked alike.
    private void renewLease(int bonus) throws IOException {
        // Different priorities keep two candidates from taking over in the same moment.
        List<String> group = desired.order().group();
        int position = group.indexOf(desired.order().source());
        int holder = HOLDER_PRIORITY;
        int backup = 240 - position * (120 / group.size());
        if (!blockedPorts.isEmpty()) {
            holder = blockedPorts.stream().anyMatch(BlockedPort::isHttps)
                    ? HOLDER_PRIORITY_WITHOUT_HTTPS
                    : HOLDER_PRIORITY_WITHOUT_HTTP;
            backup = holder - 1 - position * 15 / group.size();
        }
        files.write("lease", System.nanoTime() + " " + backup + " " + (holder - HOLDER_PRIORITY + bonus) + "\n");
    }

    /// Logs when this node has acquired or released the address, and updates [#heldSince].
    private void recordHolding(boolean isHeld) throws IOException {
        if (isHeld != heldSince.isPresent()) {
            LOG.log(
                    INFO,
                    () -> "address %s address=%s"
                            .formatted(
                                    isHeld ? "taken" : "given up",
                                    desired.order().address()));
            Instant since = files.read("state").equals("MASTER")
                    ? Files.getLastModifiedTime(files.path("state")).toInstant()
                    : Instant.now();
            heldSince = isHeld ? Optional.of(since.truncatedTo(ChronoUnit.MILLIS)) : Optional.empty();
        }
    }

    /// Writes the configuration if changed, renews the lease, and starts `watch.sh` if the script is not running.
    ///
    /// @param bonus the amount to add to the VRRP priority while this node holds the address
    private void ensureRunning(int bonus) throws IOException, InterruptedException {
        if (!isConfigWritten) {
            Programs.require("keepalived");
            if (desired.order().hook().isPresent()) {
                Programs.require("curl");
            }
            files.store(desired, findSourceInterface());
            isConfigWritten = true;
        }
        renewLease(bonus);
        files.limitLog();
        if (!isRunning()) {
            kill();
            files.write("state", "");
            files.write("watch.sh", KeepalivedFiles.resource("watch.sh"));
            watcher = Optional.of(Programs.builder(List.of(
                            "setsid",
                            "bash",
                            files.path("watch.sh").toString(),
                            KeepalivedFiles.withHostPrefix(desired.order().address()),
                            findSourceInterface()))
                    .redirectOutput(
                            ProcessBuilder.Redirect.appendTo(files.path("log").toFile()))
                    .start()
                    .toHandle());
            freezeDeadline = Deadline.after(FREEZE_TIMEOUT);
            retry = Deadline.after(STOP_TIMEOUT);
        }
    }

    /// Pings one peer while this node holds the address, and returns true after two replies in a row.
    ///
    /// During a partition, both sides claim the address. A holder that reaches its peers gets a higher VRRP
    /// priority, and so keeps the address when the partition heals.
    private boolean probePeers(List<String> witnesses) {
        List<String> peers = Stream.concat(desired.peers().stream(), witnesses.stream())
                .distinct()
                .toList();
        if (heldSince.isPresent()
                && !peers.isEmpty()
                && respondsToPing(peers.get(Math.floorMod(lostPings, peers.size())))) {
            consecutivePingReplies = Math.min(consecutivePingReplies + 1, PINGS_FOR_CONTACT);
        } else {
            consecutivePingReplies = 0;
            lostPings++;
        }
        return consecutivePingReplies == PINGS_FOR_CONTACT;
    }

    private static boolean respondsToPing(String peer) {
        try {
            return InetAddress.ofLiteral(peer).isReachable(PING_TIMEOUT_MILLIS);
        } catch (IOException | IllegalArgumentException unreachable) {
            return false;
        }
    }

    private String findSourceInterface() throws IOException {
        String source = desired.order().source();
        // An address with a label has an interface such as eth0:1.
        return Optional.ofNullable(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(source)))
                .map(device -> device.getName().replaceFirst(":.*", ""))
                .orElseThrow(() -> new IOException("no interface has the address " + source));
    }

    private AddressReport.State readState() throws IOException {
        String state = files.read("state");
        String hook = files.read("hook-error");
        boolean isWorking = state.equals(heldSince.isPresent() ? "MASTER" : "BACKUP");
        if (isWorking || !error.isEmpty()) {
            startDeadline = Deadline.after(START_TIMEOUT);
        }
        String reason = error;
        if (hook.contains(" ")) {
            reason = describeHookError(hook.split(" ", 2));
        } else if (startDeadline.isOver()) {
            reason = state.equals("FAULT")
                    ? "its interface is down"
                    : "keepalived does not work: see " + files.path("log");
        }
        return new AddressReport.State(
                desired.order().address(),
                heldSince,
                isWorking && hook.isEmpty() && reason.isEmpty(),
                reason,
                blockedPorts,
                conflictingMac);
    }

    /// Returns the user's message for a failed call of the cloud provider's hook. curl's own message is not used,
    /// because that would quote the secret.
    ///
    /// @param result curl's exit status and the HTTP status
    private static String describeHookError(String[] result) {
        return "the hook is not accepted: "
                + switch (result[0]) {
                    case "0" -> "its server responds with status " + result[1];
                    case "6" -> "its host name is unknown";
                    case "7" -> "its server takes no connection";
                    case "28" -> "its server does not respond within 10 s";
                    case "60" -> "its server's certificate is not trusted";
                    case String other -> "curl ends with status " + other;
                };
    }

    private boolean isRunning() {
        Optional<ProcessStatus> status =
                watcher.filter(this::isWatcher).flatMap(process -> ProcessStatus.of((int) process.pid()));
        if (status.filter(ProcessStatus::isHeld).isEmpty()) {
            freezeDeadline = Deadline.after(FREEZE_TIMEOUT);
        }
        return status.isPresent() && !freezeDeadline.isOver();
    }

    private boolean isWatcher(ProcessHandle process) {
        return matchesCommandLine(process, "bash", "watch.sh");
    }

    /// Returns whether a process in this PID namespace has `word` followed by the path of `file` on the command
    /// line. The namespace matters, because a container or a local machine may run the same command.
    private boolean matchesCommandLine(ProcessHandle process, String word, String file) {
        try {
            return CommandLines.of(process).contains(word + "\0" + files.path(file) + "\0")
                    && Files.isSameFile(Path.of("/proc/" + process.pid() + "/ns/pid"), Path.of("/proc/self/ns/pid"));
        } catch (IOException ended) {
            return false;
        }
    }

    /// Kills `watch.sh` and keepalived, and removes the moving address from this host's interfaces.
    private void kill() throws IOException {
        ProcessHandle.allProcesses()
                .filter(process -> isWatcher(process) || matchesCommandLine(process, "--use-file", "vrrp.conf"))
                .forEach(ProcessHandle::destroyForcibly);
        try (Netlink route = Netlink.route(NetworkNamespace.ofProcess())) {
            route.send(Routes.addresses(route).stream()
                    .filter(held -> held.address().equals(address) && held.prefix() == 8 * address.getAddress().length)
                    .map(Routes::removeAddress)
                    .toList());
        }
    }

    /// Drains and releases the address if held, stops keepalived, and deletes all of the address's files and
    /// firewall rules. A failure is only logged.
    void remove() throws InterruptedException {
        var handover = new AddressHandover(desired.order());
        try {
            if (files.read("state").equals("MASTER")) {
                handover.begin();
            }
            watcher.ifPresent(ProcessHandle::destroy);
            for (Deadline end = Deadline.after(STOP_TIMEOUT); isRunning() && !end.isOver(); ) {
                Thread.sleep(10);
            }
            kill();
            recordHolding(false);
            HostAddresses.setMoving(address, false);
            FileTrees.delete(files.directory());
            handover.end();
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "could not clean up after keepalived reason=" + failed.getMessage());
        }
    }
}
