#!/bin/bash
# Starts the compose project `shop` in Docker. The override file has what a stack could not run.
set -euo pipefail
mkdir -p www
echo bound >www/index.html
printf 'FROM %s/busybox\nRUN echo built >/version; rm -rf /sbin; mkdir /queue /spool /setup; touch /queue/sample /spool/sample /setup/once; mkdir -p /tree/gone/deep /tree/anew/inner /tree/to-file /tree/later; cd /tree; touch gone/deep/file anew/old anew/inner/old to-file/old to-directory to-link later/old\n' "$REGISTRY" | DOCKER_BUILDKIT=0 docker build -q -t shop-web -
cat >db.env <<'END'
POSTGRES_PASSWORD=pa$word
NAME="shop"
END
cat >compose.yaml <<END
name: shop
services:
  db:
    image: $REGISTRY/library/postgres:15
    restart: always
    env_file: db.env
    volumes: ["db:/var/lib/postgresql/data"]
    networks: {default: {aliases: [database]}}
    healthcheck: {test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 2m, start_interval: 1s}
volumes: {db: {}}
END
cat >compose.override.yaml <<'END'
services:
  web:
    image: shop-web
    container_name: front
    command: sh -c 'echo | nc database 5432 && exec httpd -f -h /www'
    init: true
    depends_on: {db: {condition: service_healthy}}
    environment: {PASSWORD: 'pa$$word "{{.Node.ID}}"'}
    ports: ["8080:80", "127.0.0.1::81"]
    volumes: ["./www:/www:ro", /uploads, "./www/index.html:/settings/page:ro", "disk:/disk", /queue, "spool:/spool", /app/data]
    configs: [{source: inline, target: /settings/inline}]
  sidecar:
    image: shop-web
    command: sleep 100000
    stop_signal: SIGKILL
    read_only: true
    network_mode: service:web
    volumes_from: [web]
  seed:
    image: shop-web
    command: sh -c 'echo seeded >>/www/seeds'
    volumes: ["./www:/www"]
configs: {inline: {content: from-the-file}}
volumes: {spool: {}, disk: {driver_opts: {type: none, o: bind, device: /root/www}}}
END
docker compose up -d --quiet-pull
docker wait shop-seed-1
docker exec front sh -c 'mkdir /state; echo unmounted >/state/file; chown -R 70:71 /state; chmod 640 /state/file'
docker exec front sh -ec 'mkfifo /pipe /state/pipe; rm /queue/sample /spool/sample /setup/once; chown 70 /app /setup'
docker exec -w /tree front sh -ec 'rm -r gone anew to-*; mkdir -p anew/inner to-directory; touch anew/new to-file to-directory/new; ln -s anew to-link'
