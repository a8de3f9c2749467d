scope: postgres
# Not `etcd3`: with that, a primary of Patroni 3.0.2 that returns from a network cut can overwrite its successor's lock, and rows are lost.
etcd:
  hosts: [etcd-1:2379, etcd-2:2379, etcd-3:2379]
restapi:
  listen: 0.0.0.0:8008
watchdog:
  mode: "off"

# Read only at the first start. Later, use `patronictl edit-config`.
bootstrap:
  initdb: [data-checksums]
  post_bootstrap: psql -v ON_ERROR_STOP=1 -f /setup.sql
  dcs:
    # The seconds after which a silent primary is replaced. Patroni's manual allows no less.
    ttl: 20
    loop_wait: 2
    retry_timeout: 6
    # A commit waits for a replica, even if there is none, and only that replica may become the primary.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      # Replicas would wait for a new primary to create them, and commits for the replicas.
      use_slots: false
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      parameters:
        # A member that has missed more needs `patronictl reinit`.
        wal_keep_size: 1GB

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/postgresql/data
  pgpass: /tmp/pgpass
  use_unix_socket: true
  # Otherwise the first replica, and so the first commit, waits 90 seconds for a slow checkpoint of PostgreSQL 15.
  basebackup: {checkpoint: fast}
  pg_hba:
    - local all postgres peer
    - host replication replicator all scram-sha-256
    - host all all all scram-sha-256
  parameters:
    unix_socket_directories: /run/postgresql
    # Commits wait this long for a replica that has died.
    wal_sender_timeout: 5s
    wal_receiver_timeout: 5s
    wal_retrieve_retry_interval: 1s
