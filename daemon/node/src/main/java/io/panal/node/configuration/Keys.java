package io.panal.node.configuration;

import io.panal.images.outside.Proxies;
import io.panal.node.configuration.Key.Treatment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Lists all daemon settings: Docker's settings, and a few that are specific to Panal.
///
/// Source of names, flags and types: dockerd 28.5 as observed (`--help`, `--validate`).
public final class Keys {
    /// The table of supported settings, with the columns name, type and help text. A slash introduces a differing
    /// flag name, and a star marks a setting that SIGHUP reloads.
    private static final String HONOURED = """
            bip | TEXT | Address of the default network's bridge, with its subnet: 10.1.0.1/16
            cdi-spec-dirs/cdi-spec-dir | LIST | Directories where vendors describe devices for docker run --device and --gpus (default "/etc/cdi", "/var/run/cdi")
            cgroup-parent | TEXT | Cgroup below which each container has its own (default "/panal")
            data-root | TEXT | Root directory of persistent state (default "/var/lib/panal")
            debug* | SWITCH | Log what only developers need, as log-level debug does
            default-address-pools/default-address-pool | POOLS | Subnets that networks of this host are given when nobody names one
            default-network-opts/default-network-opt | DRIVER_OPTIONS | Options of new networks of the driver bridge
            default-runtime | TEXT | Runtime of containers that name none (default "crun" if it is as safe, else "runc")
            default-shm-size | SIZE | Size of /dev/shm in containers (default 64MiB)
            default-ulimits/default-ulimit | ULIMITS | Limits of containers that have none of their own
            dns | LIST | Name servers of containers, in place of the host's
            dns-opts/dns-opt | LIST | Resolver options of containers, in place of the host's
            dns-search | LIST | Search domains of containers, in place of the host's
            exec-root | TEXT | Root directory of sockets and of state that a reboot may take (default "/run/panal")
            fixed-cidr | TEXT | Part of the default network's subnet that containers have addresses of
            fixed-cidr-v6 | TEXT | IPv6 subnet of the default network
            group | TEXT | Group that may use the unix socket (default "docker", where there is one)
            hosts/host | LIST | Sockets that the API is served on: unix://PATH, tcp://ADDRESS:PORT, fd:// (default "unix:///run/panal/docker.sock")
            http-proxy | TEXT | Proxy for registries, downloads and backups without TLS
            https-proxy | TEXT | Proxy for registries, downloads and backups with TLS
            icc | SWITCH | Containers on the default network reach each other (default true)
            image-gc-disk-percent* | NUMBER | Panal's own: unused images of tasks are removed while the disk is fuller than this; 100 for never (default 85)
            image-gc-max-unused* | SIZE | Panal's own: unused images of tasks are removed while they take more than this (default 2GiB)
            image-gc-min-age* | TEXT | Panal's own: an image that was used within this time is never removed (default "5m")
            init | SWITCH | Containers run below a small first process that ends orphans
            insecure-registries*/insecure-registry | LIST | Registries that need no valid certificate: HOST[:PORT], or a range of addresses
            ip | TEXT | Address that ports are published on when a container on the default network names none
            ip-forward-no-drop | SWITCH | The host may forward untrusted packets after the daemon has switched forwarding on
            ip-masq | SWITCH | Containers on the default network reach other hosts by this host's address (default true)
            ipv6 | SWITCH | The default network has IPv6 too
            labels*/label | LIST | Labels of this engine, name=value, for docker info and for constraints
            log-driver | TEXT | Log driver of containers that name none (default "json-file")
            log-format | TEXT | The daemon's own log: text or json (default "text")
            log-level* | TEXT | The daemon's own log: debug, info, warn, error or fatal (default "info")
            log-opts/log-opt | MAP | Options of that log driver
            made-images | SWITCH | Panal's own: a local machine makes nginx, postgres and a few more from Debian's packages when no registry responds; a server never does (default true)
            metrics-addr | TEXT | ADDRESS:PORT that serves /metrics for Prometheus and /healthz, without TLS
            mtu | NUMBER | Largest packet on the default network, in bytes (default 1500)
            no-new-privileges | SWITCH | No set-user-id program raises its rights in containers that say nothing of it
            node-generic-resources*/node-generic-resource | LIST | What this node has for services that ask for it: gpu=2, or gpu=UUID for each
            no-proxy | TEXT | Hosts that are asked without a proxy, between commas
            pidfile | TEXT | File that the daemon writes its process id to
            registry-mirrors*/registry-mirror | LIST | Mirrors of the public registry: http://HOST:PORT or https://HOST
            reserved-memory | TEXT | Panal's own: memory that all containers together leave to the daemon and the host; 0 for none (default 256m and 3 percent)
            runtimes/add-runtime | OBJECT | Programs for docker run --runtime beside runc: NAME=PATH, or NAME=SHIM as containerd calls it
            swarm-default-advertise-addr* | TEXT | Address or interface that swarm init and join advertise when they name none
            swarm-transfer-port | NUMBER | Panal's own: port for other nodes of the swarm: TCP for images and volumes, UDP for WireGuard (default 7946)
            tls | SWITCH | TLS on TCP sockets; implied by tlsverify
            tlscacert | TEXT | Certificate of who signs the clients' certificates
            tlscert | TEXT | This server's certificate
            tlskey | TEXT | Its key
            tlsverify | SWITCH | TLS on TCP sockets; clients show a certificate
            """;

    /// The table of Docker settings that are accepted without effect, with the columns name, type and reason.
    private static final String IGNORED = """
            api-cors-header | TEXT | Docker has removed this option
            builder | OBJECT | docker builder prune empties the build cache
            containerd | TEXT | the daemon runs a containerd of its own
            containerd-namespace | TEXT | the daemon runs a containerd of its own
            containerd-plugins-namespace | TEXT | the daemon runs a containerd of its own
            deprecated-key-path | TEXT | Docker has removed this option
            exec-opts/exec-opt | LIST | the daemon makes cgroups itself; their limits are the same
            experimental | SWITCH | it switches nothing on
            features/feature | SWITCHES | it switches nothing on
            init-path | TEXT | the first process of docker run --init is tini
            live-restore | SWITCH | containers always go on when the daemon stops
            max-concurrent-downloads | NUMBER | three layers at once
            max-concurrent-uploads | NUMBER | five layers at once
            max-download-attempts | NUMBER | a download goes on where it broke off
            network-control-plane-mtu | NUMBER | nodes talk by TCP
            raw-logs | SWITCH | the log has no colours
            shutdown-timeout | NUMBER | when the host goes down, each container has its own stop timeout
            userland-proxy | SWITCH | published ports need no proxy
            userland-proxy-path | TEXT | published ports need no proxy
            """;

    /// The table of Docker settings that are rejected, with the columns name, type, tolerated values and remedy.
    private static final String REFUSED = """
            allow-direct-routing | SWITCH | false | a container's own address is for this host; publish its port
            authorization-plugins/authorization-plugin | LIST | | there are no plugins, and requests would go unchecked; use TLS with tlsverify
            bip6 | TEXT | "" | name the subnet: fixed-cidr-v6
            bridge | TEXT | "" "panal0" | make a network: docker network create -o com.docker.network.bridge.name=NAME
            cpu-rt-period | NUMBER | 0 | say how much of the CPUs a container has: docker run --cpus
            cpu-rt-runtime | NUMBER | 0 | say how much of the CPUs a container has: docker run --cpus
            cri-containerd | SWITCH | false | the daemon's containerd is its own; run another one for Kubernetes
            default-cgroupns-mode | TEXT | "" | say it for a container: docker run --cgroupns
            default-gateway | TEXT | "" | the default network's gateway is its bridge: bip
            default-gateway-v6 | TEXT | "" | the default network's gateway is its bridge
            default-ipc-mode | TEXT | "" "private" | say it for a container: docker run --ipc shareable
            host-gateway-ips/host-gateway-ip | LIST | | host-gateway is the host's address on the container's network
            ip-forward | SWITCH | true | networks of containers need it
            ip6tables | SWITCH | true | networks and published ports are made of nf_tables, in a table of their own
            iptables | SWITCH | true | networks and published ports are made of nf_tables, in a table of their own
            network-diagnostic-port | NUMBER | 0 | use panal network doctor
            rootless | SWITCH | false | the daemon needs root
            seccomp-profile | TEXT | "" "builtin" | say it for a container: docker run --security-opt seccomp=FILE
            selinux-enabled | SWITCH | false | containers have no SELinux labels here
            storage-driver | TEXT | "" "overlay2" "overlayfs" "overlay" | images lie in containerd's overlayfs
            storage-opts/storage-opt | LIST | | images lie in containerd's overlayfs, which takes none
            userns-remap | TEXT | "" | containers have the host's users; run them with docker run --user
            """;

    /// The definitions of all daemon settings, sorted by name.
    public static final List<Key> ALL = parseTables();

    private Keys() {}

    /// Builds the sorted definitions of all daemon settings from the tables of supported, ignored and rejected
    /// settings.
    private static List<Key> parseTables() {
        List<Key> keys = new ArrayList<>();
        HONOURED.lines().forEach(line -> keys.add(parseRow(line, Treatment.HONOURED)));
        IGNORED.lines().forEach(line -> keys.add(parseRow(line, Treatment.IGNORED)));
        REFUSED.lines().forEach(line -> keys.add(parseRow(line, Treatment.REFUSED)));
        keys.sort(Comparator.comparing(Key::name));
        return List.copyOf(keys);
    }

    /// Parses one line of a settings table into the definition of a daemon setting.
    private static Key parseRow(String line, Treatment treatment) {
        String[] cells = line.split("\\s*\\|\\s*", -1);
        String[] names = cells[0].split("/", -1);
        String name = names[0].replace("*", "");
        String harmless = treatment == Treatment.REFUSED ? cells[2] : "";
        return new Key(
                name,
                names.length > 1 ? names[1] : name,
                SettingType.valueOf(cells[1]),
                names[0].endsWith("*") ? Treatment.RELOADED : treatment,
                cells[cells.length - 1],
                harmless.isBlank() ? List.of() : List.of(harmless.split(" ", -1)));
    }

    /// Finds a setting by the name used in `daemon.json`.
    public static Optional<Key> find(String name) {
        return ALL.stream().filter(key -> key.name().equals(name)).findFirst();
    }

    /// Returns all keys that are known in `daemon.json`.
    static List<String> names() {
        return ALL.stream().map(Key::name).toList();
    }

    /// Formats a setting's value for a message, masking any password in a proxy URL.
    static String formatValue(String key, JsonNode value) {
        return key.endsWith("-proxy") ? Proxies.maskCredentials(value.toString()) : value.toString();
    }
}
