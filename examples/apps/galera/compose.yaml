# Three MariaDB servers that all take writes, and go on when one of them is lost. Clients in the network galera_default connect to `db`.
#
#   openssl rand -hex 16 | docker secret create galera_password -
#   panal stack deploy galera
x-members: &members 3

services:
  db:
    image: mariadb:10.11
    hostname: "db-{{.Task.Slot}}"
    entrypoint: [bash, /member.sh]
    environment:
      MEMBERS: *members
      MARIADB_RANDOM_ROOT_PASSWORD: "yes"
      MARIADB_DATABASE: shop
      MARIADB_USER: shop
      MARIADB_PASSWORD_FILE: /run/secrets/galera_password
    secrets: [galera_password]
    healthcheck:
      test: mariadb -h 127.0.0.1 -u shop -p"$$(cat /run/secrets/galera_password)" -e "show status like 'wsrep_ready'" | grep -w ON
      # A new member first gets a copy of all data.
      start_period: 1h
      start_interval: 2s
    volumes:
      - data:/var/lib/mysql
      - ./member.sh:/member.sh:ro
    stop_grace_period: 1m
    deploy:
      replicas: *members
      placement: {max_replicas_per_node: 1}
      labels:
        io.panal.max-unavailable: "1"

volumes:
  data:
    name: "galera_data_{{.Task.Slot}}"

networks:
  default: {attachable: true}

secrets:
  galera_password: {external: true}
