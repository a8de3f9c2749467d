package io.panal.simulator;

import io.panal.core.codec.Release;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.member.NodeFacts;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.TaskSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// A host of the simulated cluster: the state of the power, daemon, clock, disk and certificate.
public final class SimulatedMachine {
    private static final long NANO_CPUS = 4_000_000_000L;
    private static final long MEMORY_BYTES = 8L << 30;

    private final World world;
    private final String name;
    private final String address;
    private final Id<Node> id;
    private final Set<String> missingPaths = new TreeSet<>();
    private Duration skew = Duration.ZERO;
    private Instant driftSince = World.BEGINNING;
    private Duration uptimeAtDriftStart = Duration.ZERO;
    private int driftPerMille;
    private int incarnation = 1;
    private boolean isUp = true;
    private boolean hasPower = true;
    private int slowness = 1;
    private DiskState disk = DiskState.HEALTHY;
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

    NodeFacts.Validity certificate() {
        return certificate;
    }

    void installCertificate(NodeFacts.Validity next) {
        certificate = next;
    }

    /// Returns whether mutual TLS works between two machines: each certificate is valid by the other machine's
    /// clock.
    boolean trusts(SimulatedMachine other) {
        return certificate.includes(other.clock()) && other.certificate.includes(clock());
    }

    Duration skew() {
        return skew;
    }

    void skewClock(Duration offset) {
        skew = offset;
    }

    /// Returns the factor by which the machine's disk is slower than normal; 1 by default.
    int slowness() {
        return slowness;
    }

    DiskState disk() {
        return disk;
    }

    void changeDisk(DiskState next) {
        disk = next;
    }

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

    void createPath(String path) {
        missingPaths.remove(path);
    }

    /// Returns a number that grows with each exit of the daemon, by which callbacks of an earlier daemon process
    /// are ignored.
    int incarnation() {
        return incarnation;
    }

    /// Returns whether the daemon is up, and has not restarted since [#incarnation] returned `number`.
    boolean isRunningIncarnation(int number) {
        return isUp && incarnation == number;
    }

    void onDaemonExit() {
        isUp = false;
        incarnation++;
    }

    boolean hasPower() {
        return hasPower;
    }

    void losePower() {
        hasPower = false;
    }

    void onDaemonStart() {
        hasPower = true;
        isUp = true;
    }

    Node.Description description() {
        return new Node.Description(
                name,
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(NANO_CPUS, MEMORY_BYTES, List.of()),
                new Node.Engine(Release.CURRENT, Map.of(), List.of(new Node.Plugin("Network", "overlay"))),
                new Node.TlsInfo("", "", ""),
                List.of());
    }

    @Override
    public String toString() {
        return name;
    }
}
