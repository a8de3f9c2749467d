# All keys that a stack accepts. The test removes them one by one and compares the plans.
version: "3.13"
name: all
include:
  - path: included.yaml
    project_directory: below
    env_file: included.env

services:
  web:
    image: example/web:2
    build:
      context: .
    attach: false
    cap_add:
      - NET_ADMIN
    cap_drop:
      - CHOWN
    cgroup: private
    cgroup_parent: /web
    command:
      - serve
    configs:
      - source: settings
        target: /etc/web.conf
        uid: "33"
        gid: "34"
        mode: 0440
    container_name: front
    cpu_count: 2
    cpu_percent: 50
    cpus: 1.5
    depends_on:
      db:
        condition: service_healthy
        required: false
        restart: true
    develop:
      watch:
        - path: ./src
          action: rebuild
    device_cgroup_rules:
      - c 13:* rmw
    devices:
      - source: /dev/ttyUSB0
        target: /dev/ttyS0
        permissions: rw
    dns:
      - 9.9.9.9
    dns_opt:
      - use-vc
    dns_search:
      - example.org
    domainname: example.org
    entrypoint:
      - /start
    env_file:
      - path: raw.env
        format: raw
      - path: missing.env
        required: false
    environment:
      COLOUR: red
    expose:
      - "80"
    extends:
      file: base.yaml
      service: base
    extra_hosts:
      - printer=10.0.0.9
    gpus:
      - driver: nvidia
        count: 2
        capabilities:
          - compute
        options:
          virtual: "1"
      - device_ids:
          - "3"
    group_add:
      - video
    healthcheck:
      test:
        - CMD
        - "true"
      interval: 10s
      timeout: 3s
      retries: 5
      start_period: 1m
      start_interval: 2s
    hostname: web
    init: true
    ipc: host
    isolation: default
    label_file: web.labels
    labels:
      tier: front
    links:
      - db:database
    logging:
      driver: local
      options:
        max-size: 10m
    mem_limit: 64m
    mem_reservation: 32m
    mem_swappiness: 10
    memswap_limit: 96m
    networks:
      front:
        aliases:
          - www
        use_service_name_alias: false
        gw_priority: 1
        priority: 2
    oom_score_adj: 100
    pid: host
    pids_limit: 50
    platform: linux/amd64
    ports:
      - target: 80
        published: "8080"
        protocol: udp
        mode: host
        name: page
        app_protocol: http
        host_ip: 127.0.0.1
    post_start:
      - command:
          - warm
        environment:
          A: "1"
        privileged: true
        user: root
        working_dir: /warm
    pre_start:
      - command:
          - migrate
        environment:
          A: "1"
        image: example/migrations:2
        per_replica: true
        privileged: true
        user: root
        working_dir: /migrations
    pre_stop:
      - command:
          - flush
        environment:
          A: "1"
        privileged: true
        user: root
        working_dir: /flush
    privileged: true
    pull_policy: daily
    pull_refresh_after: 24h
    read_only: true
    restart: on-failure:3
    runtime: runc
    secrets:
      - source: key
        target: web.key
        uid: "33"
        gid: "34"
        mode: 0440
    security_opt:
      - no-new-privileges
    shm_size: 128m
    stdin_open: true
    stop_grace_period: 1m
    stop_signal: SIGQUIT
    sysctls:
      net.core.somaxconn: 1024
    tmpfs:
      - /run:size=8m,mode=700,uid=33
    tty: true
    ulimits:
      nofile:
        soft: 1024
        hard: 2048
    user: "33"
    userns_mode: host
    volumes:
      - type: volume
        source: data
        target: /data
        read_only: true
        volume:
          labels:
            what: pages
          nocopy: true
          subpath: pages
      - type: bind
        source: /srv
        target: /srv
        consistency: cached
        bind:
          propagation: rslave
          create_host_path: true
          recursive: disabled
          selinux: z
      - type: tmpfs
        target: /tmp
        tmpfs:
          size: 16m
          mode: 0700
    working_dir: /web

  db:
    image: example/db
    cpu_period: 50000
    cpu_quota: 25000
    healthcheck:
      disable: true
    deploy:
      mode: replicated-job
      replicas: 2
      endpoint_mode: dnsrr
      labels:
        tier: back
      placement:
        constraints:
          - node.role == worker
        preferences:
          - spread: node.labels.room
        max_replicas_per_node: 1
      resources:
        limits:
          memory: 1g
          pids: 100
        reservations:
          cpus: 0.5
          memory: 512m
          generic_resources:
            - discrete_resource_spec:
                kind: disk
                value: 2
          devices:
            - driver: nvidia
              count: 1
              capabilities:
                - gpu
              options:
                virtual: "1"
            - capabilities:
                - gpu
              device_ids:
                - "3"
      restart_policy:
        condition: on-failure
        delay: 1s
        max_attempts: 3
        window: 1m

  host:
    image: example/host
    scale: 3
    network_mode: host
    configs:
      - source: from-file
      - source: from-variable
      - source: there
    secrets:
      - source: from-file
      - source: there
    volumes:
      - type: volume
        source: there
        target: /there
    deploy:
      resources:
        limits:
          cpus: 0.25
      update_config:
        parallelism: 2
        delay: 10s
        failure_action: rollback
        monitor: 20s
        max_failure_ratio: 0.1
        order: start-first
      rollback_config:
        parallelism: 2
        delay: 10s
        failure_action: continue
        monitor: 20s
        max_failure_ratio: 0.1
        order: start-first

  hidden:
    image: example/hidden
    profiles:
      - never-asked-for

jobs:
  nightly:
    image: example/nightly
    triggers:
      schedule:
        - cron: 0 3 * * *
          timezone: Europe/Madrid
          missed_fires: skip

  by-hand:
    image: example/by-hand
    triggers:
      manual: true

models:
  small:
    model: example/small

networks:
  front:
    driver: bridge
    driver_opts:
      com.docker.network.driver.mtu: "1400"
    attachable: true
    internal: true
    enable_ipv4: true
    enable_ipv6: true
    labels:
      tier: front
    ipam:
      driver: default
      options:
        a: b
      config:
        - subnet: 10.20.0.0/16
          ip_range: 10.20.1.0/24
          gateway: 10.20.0.1
          aux_addresses:
            printer: 10.20.0.9
  default:
    name: shared
    external: true

volumes:
  data:
    name: pages
    driver: local
    driver_opts:
      type: nfs
    labels:
      tier: front
  there:
    external: true

configs:
  from-file:
    file: raw.env
  from-variable:
    environment: KEY
  there:
    external: true
  settings:
    name: settings-2
    content: colour=red
    labels:
      tier: front
    template_driver: golang

secrets:
  from-file:
    file: raw.env
  there:
    external: true
  key:
    name: key-2
    environment: KEY
    labels:
      tier: front
    template_driver: golang
