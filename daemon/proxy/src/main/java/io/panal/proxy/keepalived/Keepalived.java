package io.panal.proxy.keepalived;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.AddressReport;
import io.panal.api.model.AddressReport.BlockedPort;
import io.panal.core.agent.AddressOrder;
import io.panal.core.agent.Downward.Surroundings;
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

/// Keeps the keepalived process of a single moving address in the state that the leader requests. Not thread-safe.
///
/// The daemon starts the supervisor script `watch.sh` in a separate session, and the script starts keepalived.
/// Both outlive the daemon.
final class Keepalived {
    private static final System.Logger LOG = System.getLogger(Keepalived.class.getName());
    /// The delay after a failure to configure or start keepalived.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    /// The time that keepalived has to reach the `MASTER` or `BACKUP` state before an error is reported.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    /// The time that keepalived has to exit before being killed. Also the pause after a start.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
    /// The time for which keepalived's supervisor script, `watch.sh`, may be suspended before the script is
    /// restarted.
    private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(5);
    /// The maximum number of current and previous peers that get VRRP advertisements.
    private static final int PEERS_MAX = 64;
    /// The index of `lo`, where the address is while keepalived has won but `watch.sh` has not yet agreed.
    private static final int LOOPBACK_LINK = 1;

    private static final int PING_TIMEOUT_MILLIS = 200;
    /// The number of ping replies in a row that prove that this node is not partitioned.
    private static final int PINGS_FOR_CONTACT = 2;

    /// The base VRRP priority of the node that holds the address, to which `watch.sh` adds a bonus.
    /// `design/proxy.md#moving-addresses` lists all priorities.
    private static final int HOLDER_PRIORITY = 250;

    /// The lowered VRRP priority of the master while the host's firewall blocks the HTTP port.
    private static final int HOLDER_PRIORITY_WITHOUT_HTTP = 116;
    /// The lowered VRRP priority of the master while the host's firewall blocks the HTTPS port.
    private static final int HOLDER_PRIORITY_WITHOUT_HTTPS = 76;

    /// The configuration and state files that the daemon shares with keepalived.
    private final KeepalivedFiles files;
    /// The moving address that this keepalived manages.
    private final InetAddress address;
    /// Detects whether the host's firewall blocks HTTP or HTTPS for the moving address.
    private final FirewallWatch firewall = new FirewallWatch();
    /// Detects another host that uses the same IP address.
    private final ConflictWatch conflicts;
    private final Rivals rivals;
    /// Restarts keepalived after its program or a library was replaced.
    private final KeepalivedUpgrades upgrades;
    /// The proxy's ports that the host's firewall blocked at the last check.
    private List<BlockedPort> blockedPorts = List.of();
    /// The MAC of another host that also uses the moving address, if any.
    private Optional<String> conflictingMac = Optional.empty();
    /// The desired VRRP configuration, as last received from the leader.
    private StoredOrder desired;
    /// Records whether keepalived's files match the desired configuration.
    private boolean isConfigWritten;
    /// Records whether the running `watch.sh` is that of this release.
    private boolean hasCurrentScript;
    /// The `watch.sh` process that supervises keepalived.
    private Optional<ProcessHandle> watcher;
    /// The earliest time for the next attempt to configure and start keepalived.
    private Deadline retry = Deadline.after(Duration.ZERO);
    /// The time by which keepalived must be `MASTER` or `BACKUP`, or an error is reported.
    private Deadline startDeadline = Deadline.after(START_TIMEOUT);
    /// The deadline for keepalived's supervisor script to resume after being suspended. Afterwards, the script
    /// counts as dead and is replaced.
    private Deadline freezeDeadline = Deadline.after(FREEZE_TIMEOUT);
    /// The time at which this node acquired the moving address; empty while the node lacks the address.
    private Optional<Instant> heldSince = Optional.empty();
    /// The reason why the last attempt to run keepalived failed; empty after a success.
    private Optional<String> error = Optional.empty();
    /// The number of pings in a row to which a peer replied, as evidence that this node is not partitioned.
    private int consecutivePingReplies;
    /// The number of unanswered or skipped pings, used to rotate to the next peer.
    private int lostPings;

    /// Creates the controller for an address, and adopts the `watch.sh` process of a previous daemon, if any.
    Keepalived(KeepalivedFiles files, StoredOrder initialState) {
        this.files = files;
        desired = initialState;
        address = InetAddress.ofLiteral(initialState.order().address());
        upgrades = new KeepalivedUpgrades(files);
        rivals = new Rivals(files);
        conflicts = new ConflictWatch(address);
        watcher = ProcessHandle.allProcesses().filter(this::isWatcher).findFirst();
        HostAddresses.setMoving(address, true);
    }

    /// Returns whether keepalived can switch to a new configuration by a reload, without a restart. The moving
    /// address, the VRRP source address and the router ID must be unchanged.
    boolean canReloadTo(AddressOrder order) {
        AddressOrder present = desired.order();
        return order.address().equals(present.address())
                && order.source().equals(present.source())
                && order.routerId() == present.routerId();
    }

    /// Stores the leader's new VRRP configuration, which the next [#reconcile] applies.
    ///
    /// Previous peers keep getting VRRP advertisements. Otherwise a peer that is unaware of being removed would
    /// assume that the master has failed.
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

    /// Keeps keepalived running for a moving address, and returns the address's status. Also renews the lease that
    /// the script `watch.sh` checks. A failure is reported in the status, and is retried after a delay.
    ///
    /// @param hostAddresses the IP addresses that this host has now
    /// @param surroundings the other nodes, whose responses show that this node is not partitioned
    AddressReport.State reconcile(List<Routes.LinkAddress> hostAddresses, boolean hasLeader, Surroundings surroundings)
            throws InterruptedException {
        String name = desired.order().address();
        try {
            recordHolding(hostAddresses.stream()
                    .anyMatch(held -> held.address().equals(address) && held.link() != LOOPBACK_LINK));
            checkReachability();
            if (retry.isOver()) {
                ensureRunning((hasLeader ? 1 : 0) + (probePeers(surroundings) ? 2 : 0), surroundings);
                error = Optional.empty();
                upgrades.applyIfDue(desired.order(), this::isKeepalived);
            }
            return readState();
        } catch (IOException failed) {
            String reason = String.valueOf(failed.getMessage());
            if (!error.equals(Optional.of(reason))) {
                LOG.log(
                        WARNING,
                        () -> "cannot run keepalived address=%s reason=%s".formatted(name, failed.getMessage()));
            }
            error = Optional.of(reason);
            retry = Deadline.after(RETRY_DELAY);
            isConfigWritten = false;
            return new AddressReport.State(name, heldSince, false, reason);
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

    /// Sends a heartbeat and this node's VRRP priorities to keepalived's supervisor `watch.sh`, by rewriting the
    /// file `lease`. The file has the priority as a backup, and the priority bonus as the master.
    ///
    /// A port that the firewall blocks lowers both priorities to nearly the same value, so the moving address does
    /// not move if all candidates are blocked alike.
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

    /// Keeps keepalived running for this moving address. Writes a changed configuration, renews the lease, and
    /// starts the supervising script `watch.sh` if needed.
    ///
    /// @param bonus the amount to add to the VRRP priority while this node holds the address
    private void ensureRunning(int bonus, Surroundings surroundings) throws IOException, InterruptedException {
        if (!isConfigWritten) {
            Programs.require("keepalived");
            if (desired.order().hook().isPresent()) {
                Programs.require("curl");
            }
            files.store(desired, findSourceInterface());
            hasCurrentScript = files.read("watch.sh")
                    .equals(KeepalivedFiles.resource("watch.sh").strip());
            isConfigWritten = true;
        }
        renewLease(bonus);
        rivals.update(desired, surroundings, conflictingMac);
        files.limitLog();
        // A new script would interrupt a holder's connections, so a holder keeps its own until it is contested.
        boolean isReplaceable = !hasCurrentScript && (heldSince.isEmpty() || conflictingMac.isPresent());
        if (!isRunning() || isReplaceable) {
            kill();
            files.write("state", "");
            files.write("watch.sh", KeepalivedFiles.resource("watch.sh"));
            files.write("rival.sh", KeepalivedFiles.resource("rival.sh"));
            hasCurrentScript = true;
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

    /// Returns whether this node can reach other hosts while holding the moving address. Each call pings one peer,
    /// and two consecutive replies are required.
    ///
    /// During a partition, both sides claim the address. A holder that reaches peers gets a higher VRRP priority,
    /// and so keeps the address when the partition heals.
    private boolean probePeers(Surroundings surroundings) {
        List<String> peers = Stream.concat(
                        desired.peers().stream(), surroundings.peers().stream().map(Surroundings.Peer::address))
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

    /// Returns the name of the network interface that has this node's VRRP source address.
    private String findSourceInterface() throws IOException {
        String source = desired.order().source();
        // An address with a label has an interface such as eth0:1.
        return Optional.ofNullable(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(source)))
                .map(device -> device.getName().replaceFirst(":.*", ""))
                .orElseThrow(() -> new IOException("no interface has the address " + source));
    }

    /// Builds the moving address's status for the leader, from keepalived's VRRP state and the latest errors.
    private AddressReport.State readState() throws IOException {
        String state = files.read("state");
        String hook = files.read("hook-error");
        boolean isWorking = state.equals(heldSince.isPresent() ? "MASTER" : "BACKUP");
        if (isWorking || error.isPresent()) {
            startDeadline = Deadline.after(START_TIMEOUT);
        }
        Optional<String> reason = error;
        Optional<String> rivalry = rivals.describe(heldSince.isPresent());
        if (hook.contains(" ")) {
            reason = Optional.of(describeHookError(hook.split(" ", 2)));
        } else if (rivalry.isPresent()) {
            reason = rivalry;
            startDeadline = Deadline.after(START_TIMEOUT);
        } else if (startDeadline.isOver()) {
            reason = Optional.of(
                    state.equals("FAULT")
                            ? "its interface is down"
                            : "keepalived does not work: see " + files.path("log"));
        }
        return new AddressReport.State(
                desired.order().address(),
                heldSince,
                isWorking && hook.isEmpty() && reason.isEmpty(),
                reason.orElse(""),
                blockedPorts,
                rivals.isForeign() ? conflictingMac : Optional.empty());
    }

    /// Returns the error message for a failed webhook that asks the cloud provider to reroute the moving address.
    /// curl's own message is not used, because that message would quote the secret.
    ///
    /// @param result the output of `hook.sh`: curl's exit status and the HTTP status, or `action` and its outcome
    static String describeHookError(String[] result) {
        if (result[0].equals("action")) {
            return result[1].equals("failed")
                    ? "the hook is accepted, but the provider's action has failed"
                    : "the hook is accepted, but the provider's action has not finished within two minutes";
        }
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

    /// Returns whether keepalived's supervisor script is alive, and has not been suspended for [#FREEZE_TIMEOUT].
    private boolean isRunning() {
        Optional<ProcessStatus> status =
                watcher.filter(this::isWatcher).flatMap(process -> ProcessStatus.of((int) process.pid()));
        if (status.filter(ProcessStatus::isHeld).isEmpty()) {
            freezeDeadline = Deadline.after(FREEZE_TIMEOUT);
        }
        return status.isPresent() && !freezeDeadline.isOver();
    }

    /// Returns whether a process is `watch.sh`, the supervisor script of this keepalived.
    private boolean isWatcher(ProcessHandle process) {
        return matchesCommandLine(process, "bash", "watch.sh");
    }

    private boolean isKeepalived(ProcessHandle process) {
        return matchesCommandLine(process, "--use-file", "vrrp.conf");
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
                .filter(process -> isWatcher(process) || isKeepalived(process))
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
