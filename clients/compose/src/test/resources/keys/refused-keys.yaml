# All keys that a stack refuses.
services:
  a:
    image: example/a
    annotations:
      a: b
    blkio_config:
      weight: 100
    cgroup: host
    cpu_rt_period: 1000
    cpu_rt_runtime: 1000
    cpu_shares: 100
    cpuset: "0"
    credential_spec:
      file: a.json
    external_links:
      - b
    isolation: hyperv
    mac_address: 02:00:00:00:00:01
    models:
      - small
    mounts:
      - type: tmpfs
        target: /c
    networks:
      n:
        driver_opts:
          a: b
        interface_name: eth7
        ipv4_address: 10.1.0.5
        ipv6_address: fd00::5
        link_local_ips:
          - 169.254.8.8
        mac_address: 02:00:00:00:00:01
    oom_kill_disable: true
    pre_start:
      - command:
          - migrate
        hostname: a
    provider:
      type: cloud
    runtime: runsc
    storage_opt:
      size: 1G
    umask: 0027
    use_api_socket: true
    userns_mode: other
    uts: host
    volumes:
      - type: image
        source: example/b
        target: /b
        image:
          subpath: files
    volumes_from:
      - b
  b:
    image: example/b
jobs:
  c:
    image: example/c
    triggers:
      schedule:
        - cron: "@daily"
          concurrency: queue
networks:
  n:
    enable_ipv4: false
models:
  small:
    model: example/small
secrets:
  from-driver:
    driver: vault
    driver_opts:
      path: keys
