# Three PostgreSQL servers, of which two have each committed row. Clients in the network postgres_default connect to `primary`.
# Build the images first, as the Dockerfile says.
#
#   openssl rand -hex 16 | docker secret create postgres_admin -
#   openssl rand -hex 16 | docker secret create postgres_shop -
#   panal stack deploy postgres
services:
  # Knows which server is the primary.
  etcd:
    image: etcd
    hostname: "etcd-{{.Task.Slot}}"
    environment:
      ETCD_NAME: "etcd-{{.Task.Slot}}"
      ETCD_DATA_DIR: /data/etcd
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: "http://etcd-{{.Task.Slot}}:2380"
      ETCD_ADVERTISE_CLIENT_URLS: "http://etcd-{{.Task.Slot}}:2379"
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      # patroni.yaml says why.
      ETCD_ENABLE_V2: "true"
      # A member that returns forces no election.
      ETCD_PRE_VOTE: "true"
    healthcheck:
      test: [CMD, etcdctl, endpoint, health]
      interval: 10s
      retries: 12
      start_period: 1h
      start_interval: 2s
    networks: [members]
    volumes: ["etcd:/data"]
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      labels:
        io.panal.max-unavailable: "1"

  db:
    image: patroni
    hostname: "db-{{.Task.Slot}}"
    user: postgres
    # Patroni reads no password from a file.
    command:
      - bash
      - -c
      - export PATRONI_{SUPERUSER,REPLICATION}_PASSWORD="$$(cat /run/secrets/postgres_admin)"; exec patroni /patroni.yaml
    environment:
      PATRONI_NAME: "db-{{.Task.Slot}}"
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: "db-{{.Task.Slot}}:5432"
      PATRONI_RESTAPI_CONNECT_ADDRESS: "db-{{.Task.Slot}}:8008"
      PATRONI_SUPERUSER_USERNAME: postgres
      PATRONI_REPLICATION_USERNAME: replicator
    configs:
      - {source: patroni, target: /patroni.yaml}
      - {source: setup, target: /setup.sql}
    secrets: [postgres_admin, postgres_shop]
    # A replica is ready when it follows the primary.
    healthcheck:
      test: psql -Atc "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver where status = 'streaming')" | grep -x t
      interval: 10s
      retries: 30
      # A new member first gets a copy of all data.
      start_period: 1h
      start_interval: 2s
    networks: [members]
    volumes: ["data:/var/lib/postgresql"]
    stop_grace_period: 1m
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      labels:
        io.panal.max-unavailable: "1"
        # The primary hands its role over. For a replica, Patroni refuses this request.
        io.panal.pre-stop: >-
          curl -sS -d "{\"leader\": \"$$PATRONI_NAME\"}" 127.0.0.1:8008/switchover

  # Leads each connection to the server that says it is the primary.
  primary:
    image: patroni
    user: nobody
    command: [haproxy, -f, /haproxy.cfg]
    configs:
      - {source: haproxy, target: /haproxy.cfg}
    healthcheck:
      test: [CMD, curl, -sSf, "127.0.0.1:8008/ready"]
      interval: 10s
      retries: 30
      start_period: 1h
      start_interval: 2s
    networks: [default, members]
    # Lets open transactions finish. The connections of a pool never end by themselves.
    stop_signal: SIGUSR1
    deploy:
      mode: global

configs:
  patroni: {file: patroni.yaml}
  setup: {file: setup.sql}
  haproxy: {file: haproxy.cfg}

volumes:
  etcd:
    name: "postgres_etcd_{{.Task.Slot}}"
  data:
    name: "postgres_data_{{.Task.Slot}}"

networks:
  default: {attachable: true}
  # etcd and Patroni ask for no password, so clients stay out of their network.
  members: {internal: true}

secrets:
  postgres_admin: {external: true}
  postgres_shop: {external: true}
