# PostgreSQL with two read-only replicas. Clients write to `primary` and read from `copy`.
# Before you deploy it: docker node update --label-add database=primary NODE
name: database

x-postgres: &postgres
  image: postgres:17
  secrets: [password]
  stop_grace_period: 1m
  healthcheck:
    test: [CMD, pg_isready, -U, postgres]
    interval: 5s
    start_period: 5m
    start_interval: 1s

services:
  primary:
    <<: *postgres
    # A replica that falls further behind than this cannot catch up: remove its volume.
    command: [postgres, -c, wal_keep_size=1GB]
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
    configs: [{source: allow-copies, target: /docker-entrypoint-initdb.d/allow-copies.sh}]
    volumes: [primary:/var/lib/postgresql/data]
    deploy:
      # The volume exists only on this node.
      placement: {constraints: [node.labels.database == primary]}
      update_config: {order: stop-first}

  copy:
    <<: *postgres
    user: postgres
    entrypoint: [bash, /follow.sh]
    configs: [{source: follow, target: /follow.sh}]
    volumes: [copies:/var/lib/postgresql/data]
    depends_on: {primary: {condition: service_healthy}}
    deploy:
      replicas: 2
      placement: {max_replicas_per_node: 1}
      update_config: {parallelism: 1, delay: 30s, failure_action: rollback}

configs:
  allow-copies:
    content: |
      echo "host replication postgres all scram-sha-256" >> "$$PGDATA/pg_hba.conf"
  follow:
    content: |
      set -e
      export PGPASSWORD="$$(cat /run/secrets/password)"
      chmod 700 "$$PGDATA"
      if [ ! -s "$$PGDATA/PG_VERSION" ]; then
        pg_basebackup --host=primary --username=postgres --pgdata="$$PGDATA" --write-recovery-conf
      fi
      exec postgres

secrets:
  password: {environment: DATABASE_PASSWORD}

volumes:
  primary:
  # Each replica has its own volume.
  copies: {name: "database_copy_{{.Task.Slot}}"}
