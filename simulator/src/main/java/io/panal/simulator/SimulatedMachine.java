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

/// A host of the simulated cluster, with its daemon.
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

    public String name() {
        return name;
    }

    String address() {
        return address;
    }

    public Id<Node> id() {
        return id;
    }

    public boolean isUp() {
        return isUp;
    }

    /// The time on its clock.
    Instant clock() {
        return World.BEGINNING.plus(uptime()).plus(skew);
    }

    /// Its monotonic clock.
    Duration uptime() {
        return uptimeAtDriftStart.plus(measure(Duration.between(driftSince, world.now())));
    }

    /// Returns the length that its drifting clock gives a period.
    Duration measure(Duration period) {
        return period.plusNanos(period.toMillis() * 1000 * driftPerMille);
    }

    /// From now on its clocks run so much too fast, or too slowly if negative. A fence tolerates 50.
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

    /// Whether each of the two finds the other's certificate valid.
    boolean trusts(SimulatedMachine other) {
        return certificate.includes(other.clock()) && other.certificate.includes(clock());
    }

    Duration skew() {
        return skew;
    }

    void skewClock(Duration offset) {
        skew = offset;
    }

    /// How many times slower than normal its disk is.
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

    /// Returns whether the host has a path. It has all that were not removed.
    boolean hasPath(String path) {
        return !missingPaths.contains(path);
    }

    /// From now on the host rejects tasks that bind the path. Its agent notices that by its next heartbeat.
    void removePath(String path) {
        missingPaths.add(path);
    }

    void createPath(String path) {
        missingPaths.remove(path);
    }

    /// Counts the daemon's starts. Callbacks of an earlier one are ignored.
    int incarnation() {
        return incarnation;
    }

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
