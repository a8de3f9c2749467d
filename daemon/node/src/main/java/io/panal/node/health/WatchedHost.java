package io.panal.node.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.api.text.Durations;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.reserve.HostReserve;
import io.panal.containers.watch.CpuWatch;
import io.panal.containers.watch.DiskWatch;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.health.Problems;
import io.panal.kernel.system.CgroupShares;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.PeerProbes;
import io.panal.node.configuration.DaemonOptions;
import io.panal.node.swarm.NodeOptions;
import io.panal.node.swarm.SwarmNode;
import io.panal.proxy.haproxy.HttpsProxy;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Assembles the health checks of this host's components, and implements the checks that no component provides.
public record WatchedHost(DaemonOptions options, Containers containers, Dataplane dataplane, HttpsProxy proxy) {
    /// The time after which a paused task is reported. A backup pauses a task too, but only for seconds.
    private static final Duration PAUSE_WARNING_DELAY = Duration.ofMinutes(1);

    /// Returns all health checks of this host, in execution order.
    Map<Kind, HostChecks.Check> checks(
            SwarmNode node, Supplier<Surroundings> surroundings, DiskWatch disks, CpuWatch cpus) {
        var reserve = new HostReserve(
                new CgroupShares(), options.directories().cgroupParent(), options.reservedMemoryBytes(), this::tenants);
        Map<Kind, HostChecks.Check> checks = new LinkedHashMap<>();
        // First, because the other checks may wait for a disk that stands still.
        checks.put(Kind.DISK, disks::checkDataRoot);
        checks.put(
                Kind.MEMORY,
                () -> Stream.concat(reserve.reconcileMemoryLimit().stream(), MemoryRefusals.findCondition().stream())
                        .toList());
        checks.put(
                Kind.PROCESSES,
                () -> Stream.concat(reserve.reconcilePidLimit().stream(), cpus.check().stream())
                        .toList());
        HostChecks.Check runtime = containers.runtimeWatch()::check;
        HostChecks.Check substitutes = expectsSubstitutes() ? List::of : new SubstituteCheck(containers.images());
        Map<String, Deadline> pauses = new HashMap<>();
        checks.put(
                Kind.RUNTIME,
                () -> Stream.of(
                                runtime.run(),
                                substitutes.run(),
                                checkPausedTasks(pauses).toList(),
                                containers.fences().conditions(),
                                containers.findAppArmorConditions(),
                                containers.forwarders().conditions())
                        .flatMap(List::stream)
                        .toList());
        checks.put(Kind.VOLUMES, disks::checkMounts);
        checks.put(Kind.CLOCK, () -> checkClockSkew(surroundings.get().clockAhead()));
        checks.put(Kind.CERTIFICATES, () -> checkCertificates(node));
        checks.put(
                Kind.PORTS,
                () -> node.portProblem()
                        .map(reason -> List.of(Condition.warning(Kind.PORTS, reason, Remedy.RESTART_DAEMON.text())))
                        .orElse(List.of()));
        checks.put(
                Kind.NETWORKS,
                () -> Stream.concat(checkNetworks().stream(), dataplane.probes().check())
                        .toList());
        checks.put(Kind.SERVICES, proxy::closedPublishedPorts);
        checks.put(Kind.ROUTES, this::checkRoutes);
        var probes = new PeerProbes();
        checks.put(Kind.PEERS, () -> probes.check(surroundings.get()));
        return checks;
    }

    /// Returns whether images made from Debian's packages are here by choice: in a local machine, or from a mirror
    /// such as the lab's, on a host that has never made one itself.
    private boolean expectsSubstitutes() {
        return NodeOptions.isLocalMachine()
                || (!options.registries().mirrors().isEmpty()
                        && !Files.exists(options.directories().data().resolve("made-images")));
    }

    /// Returns a warning for each task that has been paused for too long. A paused task counts as running and gets
    /// no health checks.
    ///
    /// @param deadlines the time at which each pause becomes a problem, by container name; updated by this method
    private Stream<Condition> checkPausedTasks(Map<String, Deadline> deadlines) {
        List<String> names = containers.list().stream()
                .filter(container -> container.isOfTask()
                        && container.state() instanceof ContainerState.Running running
                        && running.paused())
                .map(container -> container.plan().name())
                .toList();
        deadlines.keySet().retainAll(names);
        return names.stream()
                .filter(name -> deadlines
                        .computeIfAbsent(name, _ -> Deadline.after(PAUSE_WARNING_DELAY))
                        .isOver())
                .map(name -> Condition.warning(
                                Kind.RUNTIME, RuntimeText.TASK_PAUSED.format(name), Remedy.UNPAUSE.text(name))
                        .withSubject("paused " + name));
    }

    /// Returns the running containers with service and cgroup, for the checks of memory and processes.
    private List<HostReserve.RunningContainer> tenants() {
        return containers.list().stream()
                .filter(container -> container.state().isRunning())
                .map(container -> new HostReserve.RunningContainer(
                        container.plan().name(),
                        container.isOfTask()
                                ? container.plan().labels().getOrDefault("com.docker.swarm.service.name", "")
                                : "",
                        containers.cgroup(container)))
                .toList();
    }

    /// Returns a warning if this node's clock differs from the leader's.
    ///
    /// @param ahead the offset; negative if this node is behind
    private static List<Condition> checkClockSkew(Duration ahead) {
        return ahead.isZero()
                ? List.of()
                : List.of(Condition.warning(
                        Kind.CLOCK,
                        (ahead.isPositive() ? RuntimeText.CLOCK_AHEAD : RuntimeText.CLOCK_BEHIND)
                                .format(Durations.human(ahead.abs().toSeconds()).toLowerCase(Locale.ROOT)),
                        Remedy.SET_CLOCK.text()));
    }

    /// Warns if the node's certificate expires within ten minutes; the leader also checks the root CA's expiry.
    ///
    /// A certificate lasts at least an hour and is renewed after at most four fifths of that lifetime, so the
    /// warning means that renewal has failed.
    private static List<Condition> checkCertificates(SwarmNode node) {
        List<Condition> found = new ArrayList<>();
        Instant now = Instant.now();
        node.metrics().ifPresent(measures -> {
            if (measures.certificateEnd().isBefore(now.plus(Duration.ofMinutes(10)))
                    && measures.certificateEnd().isAfter(now)) {
                found.add(Condition.warning(
                        Kind.CERTIFICATES,
                        RuntimeText.NODE_CERTIFICATE_EXPIRES.format(measures.certificateEnd()),
                        Remedy.SEE_INFO.text()));
            }
            node.manager()
                    .filter(role -> role.term() > 0)
                    .flatMap(_ -> Problems.checkRootExpiry(measures.rootEnd(), now))
                    .ifPresent(found::add);
        });
        return found;
    }

    /// Returns a health warning for each failure in this host's network data plane.
    private List<Condition> checkNetworks() {
        return dataplane.problems().stream()
                .map(reason -> Condition.warning(Kind.NETWORKS, reason, Remedy.REMOVE_NETWORK_CAUSE.text())
                        .withSubject(Integer.toHexString(reason.hashCode())))
                .toList();
    }

    /// Reports a failure of the HTTPS reverse proxy, and routes whose backend port is closed.
    private List<Condition> checkRoutes() {
        List<Condition> found = new ArrayList<>();
        proxy.problem()
                .ifPresent(
                        reason -> found.add(Condition.critical(Kind.ROUTES, reason, Remedy.REMOVE_PROXY_CAUSE.text())));
        proxy.dashboard()
                .problem()
                .ifPresent(reason -> found.add(Condition.warning(Kind.DAEMON, reason, Remedy.REMOVE_PROXY_CAUSE.text())
                        .withSubject("dashboard")));
        proxy.closedPorts()
                .forEach((route, reason) ->
                        found.add(Condition.warning(Kind.ROUTES, route + ": " + reason, Remedy.CORRECT_PORT.text())
                                .withSubject(route)));
        return found;
    }
}
