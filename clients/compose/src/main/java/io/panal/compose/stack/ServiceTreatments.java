package io.panal.compose.stack;

/// The table that states for each key of a compose service whether a stack honours, ignores or rejects the key, in
/// the format of [Treatments].
final class ServiceTreatments {
    /// Lists whether a stack honours, ignores or rejects each compose key that configures a task's container.
    private static final String CONTAINER_ROWS = """
            annotations | refused | NO_ANNOTATIONS
            attach | not needed | it only affects the output of `docker compose up`
            blkio_config | refused | NO_DISK_LIMITS
            cap_add cap_drop | honoured | Linux capabilities
            cgroup | refused but private | PRIVATE_CGROUP_NAMESPACE
            cgroup_parent | ignored | ONE_PARENT_CGROUP
            command entrypoint | honoured | replace those of the image; an empty `entrypoint` removes the image's
            container_name | honoured | an additional DNS name of the service; containers have names such as `shop_web.1.x2k9`
            cpu_count cpu_percent | ignored | WINDOWS_ONLY
            cpu_rt_period cpu_rt_runtime | refused | NO_REAL_TIME
            cpu_shares | refused | NO_CPU_WEIGHT
            cpus cpu_quota cpu_period | honoured | CPU limit, like `deploy.resources.limits.cpus`
            cpuset | refused | NO_CPU_SET
            credential_spec | refused | REMOVE_WINDOWS_KEY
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
            isolation | refused but default | REMOVE_WINDOWS_KEY
            labels label_file | honoured | labels of the containers; set labels of the service with `deploy.labels`
            logging: driver options | honoured | log driver and its options: `json-file`, `local`, `syslog`, `journald`, `gelf`, `fluentd` or `none`; others are refused
            mac_address | refused | NO_MAC_ADDRESS
            mem_limit pids_limit | honoured | limits, like those in `deploy.resources.limits`
            mem_reservation | honoured | reserved memory, like `deploy.resources.reservations.memory`
            mounts | refused | USE_VOLUMES_KEY
            memswap_limit mem_swappiness | honoured | limit of memory and swap together, and swappiness
            oom_kill_disable | refused | OOM_KILLER_STAYS
            oom_score_adj | honoured | which containers the kernel kills first when memory runs out
            platform | honoured | operating system and architecture that a node must have
            privileged | honoured | full access to the node; an administrator must allow `privileged` for the swarm
            read_only | honoured | read-only root file system
            runtime | refused but runc | DEFAULT_RUNTIME_ONLY
            security_opt | honoured | `no-new-privileges`, seccomp profiles and `apparmor=unconfined`
            shm_size | honoured | size of `/dev/shm`
            stdin_open tty | honoured | standard input and terminal
            stop_grace_period stop_signal | honoured | how the node stops a container
            storage_opt | refused | NO_ROOT_SIZE_LIMIT
            sysctls | honoured | kernel parameters of the container
            tmpfs | honoured | tmpfs mounts, with the options of mount(8)
            ulimits.*: soft hard | honoured | resource limits of processes
            umask | refused | NO_UMASK
            use_api_socket | refused | MOUNT_API_SOCKET
            user working_dir | honoured | user and working directory of the first process
            userns_mode | refused but host private | USER_NAMESPACE_OF_NODE
            uts | refused | OWN_UTS_NAMESPACE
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
            volumes.bind: selinux | ignored | NO_SELINUX_LABELS
            volumes.volume: labels nocopy subpath | honoured | labels of the volume, whether it starts with the image's files, and a directory in it
            volumes.tmpfs: size mode | honoured | size and permissions
            volumes.image: subpath | refused | NO_IMAGE_MOUNTS
            volumes_from | refused | SHARE_A_VOLUME
            """;

    /// Lists whether a stack honours, ignores or rejects each service key for networks, links and ports.
    private static final String NETWORK_ROWS = """
            expose | not needed | services on the same network reach each other on all ports
            external_links | refused | SHARE_A_NETWORK
            links | honoured | additional DNS names of other services
            network_mode | honoured | `host` or `bridge`; in other cases, connect services with `networks`
            networks.*: aliases use_service_name_alias | honoured | DNS names of the service on this network
            networks.*: gw_priority priority | ignored | ONE_DEFAULT_GATEWAY
            networks.*: driver_opts | refused | NO_ATTACHMENT_OPTIONS
            networks.*: interface_name | refused | NO_INTERFACE_NAMES
            networks.*: ipv4_address ipv6_address link_local_ips mac_address | refused | NO_FIXED_ADDRESSES
            ports: target published protocol mode name | honoured | published on all nodes, or with `mode: host` on the nodes of the tasks; a range publishes all of its ports
            ports: app_protocol | not needed | it is only information
            ports: host_ip | honoured | the port is published only on this address, by the nodes that have it; with `127.0.0.1` each node reaches the service, and no other host does
            """;

    /// Lists whether a stack honours, ignores or rejects each service key for builds, dependencies, health checks,
    /// hooks and restarts.
    private static final String LIFECYCLE_ROWS = """
            build | honoured | each deployment [builds the image](images.md#images-that-a-stack-builds), unless a registry has its `image`, and the nodes share it
            depends_on.*: condition required restart | honoured | tasks wait for other services, when they first start and in updates
            develop | ignored | WATCH_ONLY
            env_file: path format required | honoured | files with environment variables, read at each deployment
            extends: file service | honoured | copies the keys of another service
            healthcheck: test interval timeout retries start_period start_interval disable | honoured | health check; the swarm replaces unhealthy tasks
            models | refused | RUN_MODEL_AS_SERVICE
            post_start: command environment privileged user working_dir | honoured | commands that run in the container after it has started
            pre_start: command environment image per_replica privileged user working_dir | honoured | commands that run in their own containers before the service starts, or with `per_replica` before each task
            pre_start: others | refused | STEP_USES_SERVICE_VALUE
            pre_stop: command environment privileged user working_dir | honoured | commands that run in the container before it stops
            profiles | honoured | the service is only deployed if `--profile` names one of them
            provider | refused | NO_PROVIDERS
            pull_policy | ignored but always missing if_not_present build never | PULL_POLICY_DECIDES_BUILD
            pull_refresh_after | ignored | DIGEST_AT_EACH_DEPLOYMENT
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
