#!/bin/bash
# On Docker's manager, in a directory with WordPress's files: deploys three stacks behind Traefik.
# REGISTRY stays; GONE is a registry that is closed afterwards. Ports are the hosts', because a kernel may lack IPVS.
set -euo pipefail
docker node update --label-add disk=fast two
docker network create -d overlay --attachable --subnet 10.20.0.0/24 proxy
printf %s "$PASSWORD" | docker secret create blog_database -
printf %s "$PASSWORD" | docker secret create blog_admin -
head -c 400000 /dev/urandom | docker secret create notes_key -

cat >docker.yml <<END
services:
  web:
    image: $REGISTRY/library/wordpress:6
    pre_start: !reset []
    depends_on: !reset {}
    networks: [default, proxy]
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.role==worker]}
      labels: !override
        traefik.enable: "true"
        traefik.http.routers.blog.rule: Host(\`blog.test\`)
        traefik.http.routers.blog.tls: "true"
        traefik.http.services.blog.loadbalancer.server.port: "80"
  db:
    image: $REGISTRY/library/mariadb:10.11
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.labels.disk==fast]}
networks:
  proxy: {external: true}
END
WORDPRESS_CONFIG_EXTRA="define('WP_HTTP_BLOCK_EXTERNAL', true); define('DISABLE_WP_CRON', true);" \
    panal -H unix:///run/docker.sock stack deploy -d -c compose.yaml -c docker.yml blog

docker pull -q "$REGISTRY/busybox"
docker tag "$REGISTRY/busybox" "$GONE/notes:1"
docker push -q "$GONE/notes:1"
cat >notes.cgi <<'END'
#!/bin/sh
[ -z "$QUERY_STRING" ] || echo "$QUERY_STRING" | tee -a /forgotten/rows >>/data/rows
printf 'Content-Type: text/plain\r\n\r\n'
sha256sum /run/secrets/*
cat /data/rows /forgotten/rows
END
cat >notes.yml <<END
services:
  web:
    image: $GONE/notes:1
    command: httpd -f -h /var/www
    init: true
    networks: [proxy]
    ports: [{target: 80, published: 8080, mode: host}]
    secrets: [notes_key, blog_admin, blog_database]
    configs: [{source: page, target: /var/www/cgi-bin/index.cgi, mode: 0555}]
    volumes: ["data:/data", /forgotten]
    deploy:
      endpoint_mode: dnsrr
      update_config: {delay: 1m, failure_action: rollback}
      placement: {constraints: ["node.id==$(docker node inspect -f '{{.ID}}' three)"]}
      labels:
        traefik.enable: "true"
        traefik.http.routers.notes.rule: Host(\`notes.test\`)
        traefik.http.routers.notes.tls: "true"
        traefik.http.routers.notes.middlewares: stamp@file
        traefik.http.services.notes.loadbalancer.server.port: "80"
  agent:
    image: $REGISTRY/busybox
    command: sh -c 'echo started >>/state/log; exec sleep 1000000'
    init: true
    networks: [proxy]
    volumes: ["state:/state", "/var/run/docker.sock:/var/run/docker.sock"]
    deploy: {mode: global, endpoint_mode: dnsrr}
volumes: {data: {}, state: {}}
configs: {page: {file: notes.cgi}}
secrets: {notes_key: {external: true}, blog_admin: {external: true}, blog_database: {external: true}}
networks: {proxy: {external: true}}
END
docker stack deploy -d -c notes.yml notes

# The program is mounted, which saves each swarm a large image.
{ ldd "$TRAEFIK" || :; ldd /bin/true; } | grep -o '/[^ ]*' | sort -u | tar -ch -T - | docker import - "$REGISTRY/traefik:3"
echo 'http: {middlewares: {stamp: {headers: {customResponseHeaders: {X-Stamp: from-the-file}}}}}' >dynamic.yml
cat >edge.yml <<END
services:
  traefik:
    image: $REGISTRY/traefik:3
    entrypoint: /traefik
    command:
      - --global.checkNewVersion=false
      - --entrypoints.websecure.address=:443
      - --providers.swarm.exposedByDefault=false
      - --providers.swarm.network=proxy
      - --providers.swarm.refreshSeconds=1
      - --providers.file.filename=/dynamic.yml
    networks: [proxy]
    ports: [{target: 443, published: 443, mode: host}]
    configs: [{source: dynamic, target: /dynamic.yml}]
    volumes: ["$TRAEFIK:/traefik:ro", "/var/run/docker.sock:/var/run/docker.sock"]
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.hostname==one]}
configs: {dynamic: {file: dynamic.yml}}
networks: {proxy: {external: true}}
END
docker stack deploy -d -c edge.yml edge
