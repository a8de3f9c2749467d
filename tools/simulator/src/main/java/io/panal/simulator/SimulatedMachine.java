package io.panal.simulator;

import io.panal.api.codec.Release;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.member.NodeFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// A host of the simulated cluster: the state of the power, daemon, clock, disk and certificate.
public final class SimulatedMachine {
    /// The release that the daemon reports. The simulated code is always the current one.
    private String release = Release.CURRENT;
    /// The CPU capacity of every simulated machine, in billionths of a CPU.
    private static final long NANO_CPUS = 4_000_000_000L;
    /// The memory capacity of every simulated machine.
    private static final long MEMORY_BYTES = 8L << 30;

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The host name, such as `docker-swarm-manager-1`.
    private final String name;
    /// The machine's IP address.
    private final String address;
    private final Id<Node> id;
    /// The host paths that a test has removed, to make bind mounts fail. All other paths exist.
    private final Set<String> missingPaths = new TreeSet<>();
    /// The injected offset of this machine's wall clock.
    private Duration skew = Duration.ZERO;
    /// The simulation time at which the current clock drift rate was set.
    private Instant driftSince = World.BEGINNING;
    /// The reading of the machine's monotonic clock when the current drift rate was set.
    private Duration uptimeAtDriftStart = Duration.ZERO;
    /// The rate by which the machine's clocks run too fast, in thousandths; negative for too slow.
    private int driftPerMille;
    /// Grows with each exit of the daemon, so that callbacks of an earlier process can be ignored.
    private int incarnation = 1;
    /// Records whether the machine's daemon is running.
    private boolean isUp = true;
    /// Records whether the host is powered on, with or without a running daemon.
    private boolean hasPower = true;
    /// The factor by which the machine's disk is slower than normal.
    private int slowness = 1;
    /// The health of the disk with the containers and volumes.
    private DiskState disk = DiskState.HEALTHY;
    /// The validity period of the node's TLS certificate.
    private NodeFacts.Validity certificate = new NodeFacts.Validity(Instant.MIN, Instant.MAX, Instant.MAX);

    SimulatedMachine(World world, String name, String address) {
        this.world = world;
        this.name = name;
        this.address = address;
        this.id = new IdGenerator(name.hashCode()).next();
    }

    /// Returns the host name, such as `docker-swarm-manager-1`.
    public String name() {
        return name;
    }

    /// Returns the machine's IP address.
    String address() {
        return address;
    }

    /// Returns the machine's node ID, which is derived from the host name and so is the same in each run.
    public Id<Node> id() {
        return id;
    }

    /// Returns whether the machine's daemon is running.
    public boolean isUp() {
        return isUp;
    }

    /// Returns the machine's wall-clock time, including drift and skew.
    Instant clock() {
        return World.BEGINNING.plus(uptime()).plus(skew);
    }

    /// Returns the machine's monotonic time since the start of the simulation, including drift.
    Duration uptime() {
        return uptimeAtDriftStart.plus(measure(Duration.between(driftSince, world.now())));
    }

    /// Returns the length of a period of true time as this machine's drifting clock measures it.
    Duration measure(Duration period) {
        return period.plusNanos(period.toMillis() * 1000 * driftPerMille);
    }

    /// Makes the machine's clocks run too fast by `perMille` thousandths from now on, or too slowly if negative.
    /// Fencing tolerates 50.
    void drift(int perMille) {
        uptimeAtDriftStart = uptime();
        driftSince = world.now();
        driftPerMille = perMille;
    }

    /// Returns the validity period of the node's TLS certificate.
    NodeFacts.Validity certificate() {
        return certificate;
    }

    /// Replaces the node's simulated TLS certificate, which consists only of a validity period.
    void installCertificate(NodeFacts.Validity next) {
        certificate = next;
    }

    /// Returns whether mutual TLS works between two machines: each certificate is valid by the other machine's
    /// clock.
    boolean trusts(SimulatedMachine other) {
        return certificate.includes(other.clock()) && other.certificate.includes(clock());
    }

    /// Returns the injected offset of this machine's wall clock.
    Duration skew() {
        return skew;
    }

    /// Sets the offset of the machine's wall clock, replacing any previous offset.
    void skewClock(Duration offset) {
        skew = offset;
    }

    /// Returns the factor by which the machine's disk is slower than normal; 1 by default.
    int slowness() {
        return slowness;
    }

    /// Returns the health of the disk with the containers and volumes.
    DiskState disk() {
        return disk;
    }

    /// Injects or ends a fault of the disk with the containers and volumes.
    void changeDisk(DiskState next) {
        disk = next;
    }

    /// Makes disk and container operations take `factor` times as long as normal.
    void slowDown(int factor) {
        slowness = factor;
    }

    /// Returns whether a path exists on the host. Every path exists unless removed with [#removePath].
    boolean hasPath(String path) {
        return !missingPaths.contains(path);
    }

    /// Removes a host path, so that tasks with a bind mount of the path are rejected. The agent notices the change
    /// by the next heartbeat.
    void removePath(String path) {
        missingPaths.add(path);
    }

    /// Restores a host path that [#removePath] has removed.
    void createPath(String path) {
        missingPaths.remove(path);
    }

    /// Identifies the current run of the daemon, so that callbacks from an earlier run can be ignored. The number
    /// grows each time the daemon exits.
    int incarnation() {
        return incarnation;
    }

    /// Returns whether the daemon is up, and has not restarted since [#incarnation] returned `number`.
    boolean isRunningIncarnation(int number) {
        return isUp && incarnation == number;
    }

    /// Marks the daemon as stopped, and invalidates the daemon's pending callbacks.
    void onDaemonExit() {
        isUp = false;
        incarnation++;
    }

    /// Returns whether the host is powered on, with or without a running daemon.
    boolean hasPower() {
        return hasPower;
    }

    void losePower() {
        hasPower = false;
    }

    /// Marks the host as powered on and the daemon as running.
    void onDaemonStart() {
        hasPower = true;
        isUp = true;
    }

    /// Returns the host name, platform and resources that the node reports to the leader.
    Node.Description description() {
        return new Node.Description(
                name,
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(NANO_CPUS, MEMORY_BYTES, List.of()),
                new Node.Engine(release, Map.of(), List.of(new Node.Plugin("Network", "overlay"))),
                new Node.TlsInfo("", "", ""),
                List.of());
    }

    @Override
    public String toString() {
        return name;
    }

    /// Sets the release that the daemon reports from its next session on.
    void setRelease(String next) {
        release = next;
    }
}
