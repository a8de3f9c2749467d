package io.panal.program;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Flag;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.node.Daemon;
import io.panal.node.configuration.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `panal daemon`, which runs this node until a signal stops the process.
final class DaemonCommand implements Subcommand.Action {
    /// The help text that declares a flag for each configuration key. Kept as text, so that other commands do not
    /// load the configuration's classes.
    static final String OPTIONS = """
            --add-runtime map   Programs for docker run --runtime beside runc: NAME=PATH, or NAME=SHIM as containerd calls it
            --allow-direct-routing   Not supported: a container's own address is for this host; publish its port
            --api-cors-header string   Ignored: Docker has removed this option
            --authorization-plugin list   Not supported: there are no plugins, and requests would go unchecked; use TLS with tlsverify
            --bip string   Address of the default network's bridge, with its subnet: 10.1.0.1/16
            --bip6 string   Not supported: name the subnet: fixed-cidr-v6
            -b, --bridge string   Not supported: make a network: docker network create -o com.docker.network.bridge.name=NAME
            --builder map   Ignored: docker builder prune empties the build cache
            --cdi-spec-dir list   Directories where vendors describe devices for docker run --device and --gpus (default "/etc/cdi", "/var/run/cdi")
            --cgroup-parent string   Cgroup below which each container has its own (default "/panal")
            --config-file string   Daemon configuration file (default "/etc/panal/daemon.json")
            --containerd string   Ignored: the daemon runs a containerd of its own
            --containerd-namespace string   Ignored: the daemon runs a containerd of its own
            --containerd-plugins-namespace string   Ignored: the daemon runs a containerd of its own
            --cpu-rt-period int   Not supported: say how much of the CPUs a container has: docker run --cpus
            --cpu-rt-runtime int   Not supported: say how much of the CPUs a container has: docker run --cpus
            --cri-containerd   Not supported: the daemon's containerd is its own; run another one for Kubernetes
            --data-root string   Root directory of persistent state (default "/var/lib/panal")
            -D, --debug   Log what only developers need, as log-level debug does
            --default-address-pool pool-options   Subnets that networks of this host are given when nobody names one
            --default-cgroupns-mode string   Not supported: say it for a container: docker run --cgroupns
            --default-gateway string   Not supported: the default network's gateway is its bridge: bip
            --default-gateway-v6 string   Not supported: the default network's gateway is its bridge
            --default-ipc-mode string   Not supported: say it for a container: docker run --ipc shareable
            --default-network-opt mapmap   Options of new networks of the driver bridge
            --default-runtime string   Runtime of containers that name none (default "crun" if it is as safe, else "runc")
            --default-shm-size bytes   Size of /dev/shm in containers (default 64MiB)
            --default-ulimit ulimit   Limits of containers that have none of their own
            --deprecated-key-path string   Ignored: Docker has removed this option
            --dns list   Name servers of containers, in place of the host's
            --dns-opt list   Resolver options of containers, in place of the host's
            --dns-search list   Search domains of containers, in place of the host's
            --exec-opt list   Ignored: the daemon makes cgroups itself; their limits are the same
            --exec-root string   Root directory of sockets and of state that a reboot may take (default "/run/panal")
            --experimental   Ignored: it switches nothing on
            --feature map   Ignored: it switches nothing on
            --fixed-cidr string   Part of the default network's subnet that containers have addresses of
            --fixed-cidr-v6 string   IPv6 subnet of the default network
            -G, --group string   Group that may use the unix socket (default "docker", where there is one)
            -H, --host list   Sockets that the API is served on: unix://PATH, tcp://ADDRESS:PORT, fd:// (default "unix:///run/panal/docker.sock")
            --host-gateway-ip list   Not supported: host-gateway is the host's address on the container's network
            --http-proxy string   Proxy for registries, downloads and backups without TLS
            --https-proxy string   Proxy for registries, downloads and backups with TLS
            --icc   Containers on the default network reach each other (default true)
            --image-gc-disk-percent int   Panal's own: unused images of tasks are removed while the disk is fuller than this; 100 for never (default 85)
            --image-gc-max-unused bytes   Panal's own: unused images of tasks are removed while they take more than this (default 2GiB)
            --image-gc-min-age string   Panal's own: an image that was used within this time is never removed (default "5m")
            --init   Containers run below a small first process that ends orphans
            --init-path string   Ignored: the first process of docker run --init is tini
            --insecure-registry list   Registries that need no valid certificate: HOST[:PORT], or a range of addresses
            --ip string   Address that ports are published on when a container on the default network names none
            --ip-forward   Not supported: networks of containers need it
            --ip-forward-no-drop   The host may forward untrusted packets after the daemon has switched forwarding on
            --ip-masq   Containers on the default network reach other hosts by this host's address (default true)
            --ip6tables   Not supported: networks and published ports are made of nf_tables, in a table of their own
            --iptables   Not supported: networks and published ports are made of nf_tables, in a table of their own
            --ipv6   The default network has IPv6 too
            --label list   Labels of this engine, name=value, for docker info and for constraints
            --live-restore   Ignored: containers always go on when the daemon stops
            --log-driver string   Log driver of containers that name none (default "json-file")
            --log-format string   The daemon's own log: text or json (default "text")
            -l, --log-level string   The daemon's own log: debug, info, warn, error or fatal (default "info")
            --log-opt map   Options of that log driver
            --made-images   Panal's own: a local machine makes nginx, postgres and a few more from Debian's packages when no registry responds; a server never does (default true)
            --max-concurrent-downloads int   Ignored: three layers at once
            --max-concurrent-uploads int   Ignored: five layers at once
            --max-download-attempts int   Ignored: a download goes on where it broke off
            --metrics-addr string   ADDRESS:PORT that serves /metrics for Prometheus and /healthz, without TLS
            --mtu int   Largest packet on the default network, in bytes (default 1500)
            --network-control-plane-mtu int   Ignored: nodes talk by TCP
            --network-diagnostic-port int   Not supported: use panal network doctor
            --no-new-privileges   No set-user-id program raises its rights in containers that say nothing of it
            --no-proxy string   Hosts that are asked without a proxy, between commas
            --node-generic-resource list   What this node has for services that ask for it: gpu=2, or gpu=UUID for each
            -p, --pidfile string   File that the daemon writes its process id to
            --raw-logs   Ignored: the log has no colours
            --registry-mirror list   Mirrors of the public registry: http://HOST:PORT or https://HOST
            --reserved-memory string   Panal's own: memory that all containers together leave to the daemon and the host; 0 for none (default 256m and 3 percent)
            --rootless   Not supported: the daemon needs root
            --seccomp-profile string   Not supported: say it for a container: docker run --security-opt seccomp=FILE
            --selinux-enabled   Not supported: containers have no SELinux labels here
            --shutdown-timeout int   Ignored: when the host goes down, each container has its own stop timeout
            -s, --storage-driver string   Not supported: images lie in containerd's overlayfs
            --storage-opt list   Not supported: images lie in containerd's overlayfs, which takes none
            --swarm-default-advertise-addr string   Address or interface that swarm init and join advertise when they name none
            --swarm-transfer-port int   Panal's own: port for other nodes of the swarm: TCP for images and volumes, UDP for WireGuard (default 7946)
            --tls   TLS on TCP sockets; implied by tlsverify
            --tlscacert string   Certificate of who signs the clients' certificates
            --tlscert string   This server's certificate
            --tlskey string   Its key
            --tlsverify   TLS on TCP sockets; clients show a certificate
            --userland-proxy   Ignored: published ports need no proxy
            --userland-proxy-path string   Ignored: published ports need no proxy
            --userns-remap string   Not supported: containers have the host's users; run them with docker run --user
            --validate   Check the flags and the configuration file, and exit
            """;

    private DaemonCommand() {}

    /// Returns the definition of `panal daemon` for the command line.
    static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal daemon", "[OPTIONS]", "Run this node's daemon", OPTIONS, CommandUsage.Arity.NONE),
                new DaemonCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Configuration.CommandLine options = parseOptions(arguments);
        if (arguments.isOn("validate")) {
            Daemon.check(options);
            session.out().println("configuration OK");
            return 0;
        }
        try {
            return Daemon.run(options);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    /// Collects the explicitly set daemon flags and the path of the configuration file.
    private static Configuration.CommandLine parseOptions(Arguments arguments) {
        Map<String, List<String>> flags = new HashMap<>();
        for (Flag flag : arguments.usage().flags()) {
            if (arguments.has(flag.name())) {
                flags.put(flag.name(), arguments.all(flag.name()));
            }
        }
        return new Configuration.CommandLine(
                flags,
                Optional.of(arguments.text("config-file"))
                        .filter(file -> !file.isEmpty())
                        .map(Path::of));
    }
}
