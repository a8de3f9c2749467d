package io.panal.node.metrics;

import java.util.List;
import java.util.Locale;

/// Lists every Prometheus metric of the daemon. The manual's page `docs/reference/metrics.md` is generated from
/// this list.
///
/// Source of the names that begin with `engine_` and `swarm_`: observed with dockerd 28.5.
public enum Metric {
    ENGINE_DAEMON_CONTAINER_ACTIONS_SECONDS(
            Type.HISTOGRAM, "action", "How long it took to create, start, commit, compare and remove containers"),
    ENGINE_DAEMON_CONTAINER_STATES_CONTAINERS(Type.GAUGE, "state", "Number of running, paused and stopped containers"),
    ENGINE_DAEMON_ENGINE_CPUS_CPUS(Type.GAUGE, "", "CPUs of the host"),
    ENGINE_DAEMON_ENGINE_INFO(
            Type.GAUGE,
            "version commit architecture graphdriver kernel os os_version os_type daemon_id",
            "The engine and the system that it runs on; always 1"),
    ENGINE_DAEMON_ENGINE_MEMORY_BYTES(Type.GAUGE, "", "Memory of the host"),
    ENGINE_DAEMON_EVENTS_SUBSCRIBERS_TOTAL(Type.GAUGE, "", "Number of clients that follow events"),
    ENGINE_DAEMON_EVENTS_TOTAL(Type.COUNTER, "", "Number of events since the daemon started"),
    ENGINE_DAEMON_HEALTH_CHECKS_FAILED_TOTAL(Type.COUNTER, "", "Health checks that failed"),
    ENGINE_DAEMON_HEALTH_CHECKS_TOTAL(Type.COUNTER, "", "Health checks that were made"),
    PANAL_DATA_FREE_BYTES(Type.GAUGE, "", "Free space on the disk of the data root"),
    PANAL_DATA_SIZE_BYTES(Type.GAUGE, "", "Size of the disk of the data root"),
    PANAL_HEAP_LIMIT_BYTES(Type.GAUGE, "", "Maximum size of the daemon's Java heap"),
    PANAL_HEAP_USED_BYTES(Type.GAUGE, "", "Used Java heap, including garbage"),
    /// The CPU time of the leader's longest turn.
    PANAL_LEADER_LONGEST_TURN_CPU_SECONDS(
            Type.GAUGE, "", "On managers: CPU time of the longest turn since this manager started"),
    /// The CPU time of each turn or other event in the leader's thread.
    PANAL_LEADER_TURN_CPU_SECONDS(
            Type.HISTOGRAM, "", "On managers: CPU time of each turn, or other event, in the leader's thread"),
    PANAL_MEMORY_ACCOUNT_LIMIT_BYTES(
            Type.GAUGE, "", "Heap that the lists and buffers of containers, users and clients may use"),
    /// The number of volume replication passes that wait for heap.
    PANAL_MEMORY_ACCOUNT_QUEUED(Type.GAUGE, "", "Standby rounds that wait for memory"),
    /// Counts the operations rejected because the daemon's heap quota for lists and buffers was exhausted.
    PANAL_MEMORY_ACCOUNT_REFUSALS_TOTAL(
            Type.COUNTER, "", "Work that has failed because the memory account had no room"),
    /// The reserved part of the daemon's heap quota for lists and buffers.
    PANAL_MEMORY_ACCOUNT_USED_BYTES(Type.GAUGE, "", "Heap that is claimed from the memory account"),
    PANAL_NETWORK_PROBLEMS(Type.GAUGE, "", "Number of network problems on this node; panal network doctor lists them"),
    PANAL_NODE_CERTIFICATE_END_SECONDS(
            Type.GAUGE, "", "Expiry of this node's certificate in Unix seconds; the node renews it long before"),
    PANAL_PRESSURE_WAITING_SECONDS_TOTAL(
            Type.COUNTER,
            "resource",
            "Time in which some process of the host waited for cpu, memory or io; missing if the kernel does not count it"),
    PANAL_PROBLEM_SINCE_SECONDS(
            Type.GAUGE,
            "problem kind severity object follows scope",
            "Beginning of a problem in Unix seconds; managers have the whole swarm's problems"),
    PANAL_PROBLEMS(Type.GAUGE, "severity", "Number of problems that this node knows of; panal doctor lists them"),
    PANAL_PROXY_FAILING(Type.GAUGE, "", "1 if this node does not serve all routes; docker info says why"),
    PANAL_ROUTE_CERTIFICATE_END_SECONDS(
            Type.GAUGE,
            "route service",
            "On managers: expiry of a route's certificate in Unix seconds; 0 if there is none"),
    PANAL_ROUTE_ERRORS_TOTAL(
            Type.COUNTER, "route service", "On the leader: a route's requests that got a status of 5xx"),
    PANAL_ROUTE_FAILING(
            Type.GAUGE,
            "route service",
            "On managers: 1 if a route gets no certificate or no new one; panal route ls says why"),
    PANAL_ROUTE_READY_TASKS(Type.GAUGE, "route service", "On managers: number of tasks that get a route's requests"),
    PANAL_ROUTE_REQUESTS_TOTAL(Type.COUNTER, "route service", "On the leader: a route's requests through all nodes"),
    PANAL_ROUTE_TIMEOUTS_TOTAL(
            Type.COUNTER,
            "route service",
            "On the leader: a route's requests whose clients gave up without a response"),
    PANAL_ROUTE_WAIT_SECONDS_TOTAL(
            Type.COUNTER,
            "route service",
            "On the leader: how long a route's requests have waited for their responses to begin"),
    PANAL_SERVICE_CPU_CORES(Type.GAUGE, "service stack", "CPU usage of a service's tasks on this node"),
    PANAL_SERVICE_MEMORY_BYTES(Type.GAUGE, "service stack", "Memory of a service's tasks on this node"),
    PANAL_SERVICE_RESPONSE_SECONDS(
            Type.HISTOGRAM,
            "service",
            "How long the requests to a service's routes through this node have waited for their responses to begin"),
    PANAL_SWARM_HAS_LEADER(
            Type.GAUGE, "", "On managers: 0 if this manager knows no leader, so that nothing can change"),
    PANAL_SWARM_MANAGERS(
            Type.GAUGE,
            "state",
            "On managers: number of managers that respond to the leader with a vote, and of the others"),
    PANAL_SWARM_ROOT_CERTIFICATE_END_SECONDS(
            Type.GAUGE,
            "",
            "Expiry of the swarm's root certificate in Unix seconds; docker swarm ca --rotate replaces it"),
    PANAL_VOLUME_LAST_GOOD_BACKUP_SECONDS(
            Type.GAUGE,
            "volume node",
            "On managers: end of a pinned volume's last good backup in Unix seconds; 0 if there is none"),
    PANAL_VOLUME_SIZE_BYTES(
            Type.GAUGE, "volume node", "On managers: size of a pinned volume when its node last measured it"),
    PANAL_VOLUME_USABLE(Type.GAUGE, "volume node", "On managers: 1 if a pinned volume's node is up and has its data"),
    PROCESS_CPU_SECONDS_TOTAL(Type.COUNTER, "", "CPU time of the daemon"),
    PROCESS_OPEN_FDS(Type.GAUGE, "", "Number of files that the daemon has open"),
    PROCESS_RESIDENT_MEMORY_BYTES(Type.GAUGE, "", "Resident memory of the daemon"),
    PROCESS_START_TIME_SECONDS(Type.GAUGE, "", "Start of the daemon in Unix seconds"),
    PROCESS_VIRTUAL_MEMORY_BYTES(Type.GAUGE, "", "Virtual memory of the daemon"),
    SWARM_MANAGER_CONFIGS_TOTAL(Type.GAUGE, "", "On managers: number of configs"),
    SWARM_MANAGER_LEADER(Type.GAUGE, "", "On managers: 1 on the leader"),
    SWARM_MANAGER_NETWORKS_TOTAL(Type.GAUGE, "", "On managers: number of the swarm's networks"),
    SWARM_MANAGER_NODES(Type.GAUGE, "state", "On managers: number of nodes in each state"),
    SWARM_MANAGER_SECRETS_TOTAL(Type.GAUGE, "", "On managers: number of secrets"),
    SWARM_MANAGER_SERVICES_TOTAL(Type.GAUGE, "", "On managers: number of services"),
    SWARM_MANAGER_TASKS_TOTAL(Type.GAUGE, "state", "On managers: number of tasks in each state"),
    SWARM_NODE_INFO(Type.GAUGE, "node_id swarm_id", "This node in its swarm; always 1"),
    SWARM_NODE_MANAGER(Type.GAUGE, "", "1 on managers"),
    SWARM_RAFT_TRANSACTION_LATENCY_SECONDS(Type.HISTOGRAM, "", "On the leader: how long it took to commit changes");

    /// The Prometheus metric types that the daemon uses.
    private enum Type {
        /// A Prometheus value that can rise and fall.
        GAUGE,
        /// A Prometheus value that only grows.
        COUNTER,
        /// A Prometheus distribution of observations over buckets.
        HISTOGRAM
    }

    /// The Prometheus type: gauge, counter or histogram.
    private final Type type;
    /// The space-separated names of the metric's Prometheus labels.
    private final String labels;
    /// The description for the metric's Prometheus `HELP` line.
    private final String help;

    Metric(Type type, String labels, String help) {
        this.type = type;
        this.labels = labels;
        this.help = help;
    }

    /// Returns the metric's name in Prometheus, such as `process_open_fds`.
    public String prometheusName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the Prometheus type of the metric: `gauge`, `counter` or `histogram`.
    public String type() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /// Returns the names of the labels that each sample of the metric must have.
    public List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(" ", -1));
    }

    /// Returns the description for the metric's `HELP` line.
    public String help() {
        return help;
    }
}
