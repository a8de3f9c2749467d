# A shop that survives the loss of any one of three servers. Deploy ../patroni as `postgres` first.
#
#   panal address add 192.0.2.10
#   panal route settings --accept-terms --email admin@example.com
#   SITE=shop.example.com panal stack deploy shop
services:
  web:
    # It has Python, gunicorn and PostgreSQL's driver. Your application's image goes here.
    image: patroni
    user: nobody
    command: [gunicorn, --bind, ":8000", --threads, "32", --keep-alive, "0", "shop:application"]
    environment:
      # Without these time-outs, requests wait minutes for a server that has lost its power.
      DATABASE: host=primary user=shop dbname=shop connect_timeout=2 tcp_user_timeout=3000 keepalives_idle=1 keepalives_interval=1
    configs:
      - {source: code, target: /shop.py}
    secrets: [postgres_shop]
    # It does not ask the database, so pages without it stay while the primary changes.
    healthcheck:
      test: [CMD, curl, -sSf, "127.0.0.1:8000"]
      interval: 10s
      start_period: 1m
      start_interval: 1s
    networks: [postgres_default]
    deploy:
      replicas: 2
      placement: {max_replicas_per_node: 1}
      labels:
        io.panal.https: ${SITE:-shop.test}:8000
        io.panal.max-unavailable: "1"

configs:
  code: {file: shop.py}

networks:
  postgres_default: {external: true}

secrets:
  postgres_shop: {external: true}
