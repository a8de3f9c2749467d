package io.panal.compose.stack;

/// The table that states for each key of a compose service whether a stack honours, ignores or rejects the key, in
/// the format of [Treatments].
final class ServiceTreatments {
    /// Lists whether a stack honours, ignores or rejects each compose key that configures a task's container.
    private static final String CONTAINER_ROWS = """
            annotations | refused | services have no annotations: use `labels`
            attach | not needed | it only affects the output of `docker compose up`
            blkio_config | refused | services cannot limit disk access: remove it
            cap_add cap_drop | honoured | Linux capabilities
            cgroup | refused but private | tasks always have a private cgroup namespace: remove it
            cgroup_parent | ignored | each node has one parent cgroup for all tasks
            command entrypoint | honoured | replace those of the image; an empty `entrypoint` removes the image's
            container_name | honoured | an additional DNS name of the service; containers have names such as `shop_web.1.x2k9`
            cpu_count cpu_percent | ignored | only Windows containers have it
            cpu_rt_period cpu_rt_runtime | refused | services have no real-time scheduling: set a limit with `cpus`
            cpu_shares | refused | services have no CPU weight: reserve cores with `deploy.resources.reservations.cpus`
            cpus cpu_quota cpu_period | honoured | CPU limit, like `deploy.resources.limits.cpus`
            cpuset | refused | services cannot choose CPUs: set a limit with `cpus`
            credential_spec | refused | only Windows containers have it: remove it
            device_cgroup_rules | honoured | device access; an administrator must allow `devices` for the swarm
            devices: source target permissions | honoured | devices of the node, by path or CDI name; an administrator must allow `devices` for the swarm
            dns dns_opt dns_search | honoured | DNS servers, resolver options and search domains
            environment | honoured | environment variables; values stay as you write them, except [templates](stacks.md#templates)
            extra_hosts | honoured | lines of `/etc/hosts`; `host-gateway` is the node's address
            gpus: capabilities count device_ids driver options | honoured | GPUs of the node; an administrator must allow `devices` for the swarm
            group_add | honoured | additional groups of the user
            hostname domainname | honoured | the container's host name; templates such as `{{.Node.Hostname}}-{{.Task.Slot}}` work
            image | honoured | the image; `panal` asks the registry for its digest at each deployment
            init | honoured | runs an init process that reaps zombie processes
            ipc pid | honoured | `host` uses the node's namespace; an administrator must allow `ipc` or `pid` for the swarm
            isolation | refused but default | only Windows containers have it: remove it
            labels label_file | honoured | labels of the containers; set labels of the service with `deploy.labels`
            logging: driver options | honoured | log driver and its options: `json-file`, `local`, `syslog`, `journald`, `gelf`, `fluentd` or `none`; others are refused
            mac_address | refused | tasks get their addresses from the swarm: remove it
            mem_limit pids_limit | honoured | limits, like those in `deploy.resources.limits`
            mem_reservation | honoured | reserved memory, like `deploy.resources.reservations.memory`
            mounts | refused | use `volumes`
            memswap_limit mem_swappiness | honoured | limit of memory and swap together, and swappiness
            oom_kill_disable | refused | services cannot disable the OOM killer: raise `deploy.resources.limits.memory`
            oom_score_adj | honoured | which containers the kernel kills first when memory runs out
            platform | honoured | operating system and architecture that a node must have
            privileged | honoured | full access to the node; an administrator must allow `privileged` for the swarm
            read_only | honoured | read-only root file system
            runtime | refused but runc | services use the default runtime of each node: remove it, and use `gpus` for GPUs
            security_opt | honoured | `no-new-privileges`, seccomp profiles and `apparmor=unconfined`
            shm_size | honoured | size of `/dev/shm`
            stdin_open tty | honoured | standard input and terminal
            stop_grace_period stop_signal | honoured | how the node stops a container
            storage_opt | refused | services cannot limit the size of their root file system: use a volume
            sysctls | honoured | kernel parameters of the container
            tmpfs | honoured | tmpfs mounts, with the options of mount(8)
            ulimits.*: soft hard | honoured | resource limits of processes
            umask | refused | services have no umask: set it in `command`, for example `sh -c "umask 027 && exec program"`
            use_api_socket | refused | mount `/var/run/docker.sock` with `volumes`, and pass credentials as a secret
            user working_dir | honoured | user and working directory of the first process
            userns_mode | refused but host private | containers use the user namespace of their node: remove it
            uts | refused | containers have their own UTS namespace: to use the node's name, set `hostname: "{{.Node.Hostname}}"`
            """;

    /// Lists whether a stack honours, ignores or rejects each service key for configs, secrets and volumes.
    private static final String MOUNT_ROWS = """
            configs: source target uid gid mode | honoured | configs as files in the container
            secrets: source target uid gid mode | honoured | secrets as files, in `/run/secrets` unless `target` is a path
            volumes: source target read_only | honoured | what the container mounts, where, and whether it can write there; the files of a relative source are copied to the nodes, or the service is pinned
            volumes: consistency | not needed | it only affects Docker Desktop on macOS
            volumes: type | honoured | `volume`, `bind` or `tmpfs`
            volumes.bind: propagation recursive | honoured | mount propagation and submounts
            volumes.bind: create_host_path | honoured | creates a missing directory on the node; the short form does so only if a constraint names the node and a service can write there
            volumes.bind: selinux | ignored | nodes have no SELinux labels
            volumes.volume: labels nocopy subpath | honoured | labels of the volume, whether it starts with the image's files, and a directory in it
            volumes.tmpfs: size mode | honoured | size and permissions
            volumes.image: subpath | refused | services cannot mount images: copy the files into the service's image
            volumes_from | refused | define a volume in the top-level `volumes`, and mount it in both services
            """;

    /// Lists whether a stack honours, ignores or rejects each service key for networks, links and ports.
    private static final String NETWORK_ROWS = """
            expose | not needed | services on the same network reach each other on all ports
            external_links | refused | connect both services to the same network, and set `aliases` there
            links | honoured | additional DNS names of other services
            network_mode | honoured | `host` or `bridge`; in other cases, connect services with `networks`
            networks.*: aliases use_service_name_alias | honoured | DNS names of the service on this network
            networks.*: gw_priority priority | ignored | tasks use the same default gateway on all networks
            networks.*: driver_opts | refused | services have no driver options for a network: remove it
            networks.*: interface_name | refused | services cannot name network interfaces: remove it
            networks.*: ipv4_address ipv6_address link_local_ips mac_address | refused | tasks get their addresses from the swarm: remove it, and use the service's name
            ports: target published protocol mode name | honoured | published on all nodes, or with `mode: host` on the nodes of the tasks; a range publishes all of its ports
            ports: app_protocol | not needed | it is only information
            ports: host_ip | honoured | the port is published only on this address, by the nodes that have it; with `127.0.0.1` each node reaches the service, and no other host does
            """;

    /// Lists whether a stack honours, ignores or rejects each service key for builds, dependencies, health checks,
    /// hooks and restarts.
    private static final String LIFECYCLE_ROWS = """
            build | honoured | each deployment [builds the image](images.md#images-that-a-stack-builds), unless a registry has its `image`, and the nodes share it
            depends_on.*: condition required restart | honoured | tasks wait for other services, when they first start and in updates
            develop | ignored | only `docker compose watch` uses it
            env_file: path format required | honoured | files with environment variables, read at each deployment
            extends: file service | honoured | copies the keys of another service
            healthcheck: test interval timeout retries start_period start_interval disable | honoured | health check; the swarm replaces unhealthy tasks
            models | refused | a swarm does not run models: run the model as a service, and set its address in `environment`
            post_start: command environment privileged user working_dir | honoured | commands that run in the container after it has started
            pre_start: command environment image per_replica privileged user working_dir | honoured | commands that run in their own containers before the service starts, or with `per_replica` before each task
            pre_start: others | refused | the step uses the service's value: remove it
            pre_stop: command environment privileged user working_dir | honoured | commands that run in the container before it stops
            profiles | honoured | the service is only deployed if `--profile` names one of them
            provider | refused | a swarm has no providers: run the service as a container, or set its address in `environment`
            pull_policy | ignored but always missing if_not_present build never | it decides only whether `build` counts. Each deployment asks the registry for the image's digest, and nodes pull missing images
            pull_refresh_after | ignored | each deployment asks the registry for the image's digest
            restart | honoured | like `deploy.restart_policy`; if both are missing, the swarm always restarts tasks, so a service that is to run once needs `restart: on-failure`
            scale | honoured | like `deploy.replicas`
            """;

    /// Lists how a stack treats each key of a compose service's `deploy` section.
    private static final String DEPLOY_ROWS = """
            deploy: mode replicas | honoured | type of the service and number of tasks; without `mode`, a service with dependents that wait for its completion is a job
            deploy: endpoint_mode | honoured | `vip` or `dnsrr`
            deploy: labels | honoured | labels of the service
            deploy.placement: constraints preferences.spread max_replicas_per_node | honoured | which nodes run the tasks
            deploy.resources.limits: cpus memory pids | honoured | limits of each task
            deploy.resources.reservations: cpus memory | honoured | resources that a node must have free for each task
            deploy.resources.reservations.generic_resources.discrete_resource_spec: kind value | honoured | generic resources of nodes
            deploy.resources.reservations.devices: capabilities count device_ids driver options | honoured | like `gpus`
            deploy.restart_policy: condition delay max_attempts window | honoured | when the swarm restarts a task
            deploy.update_config: parallelism delay failure_action monitor max_failure_ratio order | honoured | how an update replaces tasks
            deploy.rollback_config: parallelism delay failure_action monitor max_failure_ratio order | honoured | how a rollback replaces tasks
            """;

    /// Lists whether a stack honours, ignores or rejects each key of a compose service, with an explanation.
    static final String TABLE = CONTAINER_ROWS + MOUNT_ROWS + NETWORK_ROWS + LIFECYCLE_ROWS + DEPLOY_ROWS;

    private ServiceTreatments() {}
}
