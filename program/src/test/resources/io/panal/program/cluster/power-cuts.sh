# shellcheck shell=bash
# The functions for the rows of power-cuts.txt. They run in the machine; PowerCutIT sets $N and $IMAGE.
set -exo pipefail
export DOCKER_BUILDKIT=0
cd /root || exit

is() { [ "$("${@:2}")" = "$1" ]; }
has() { [[ $("${@:2}") == *"$1"* ]]; }
lacks() { output=$("${@:2}") && [[ $output != *"$1"* ]]; }
await() { until "$@"; do ((SECONDS < 90)) || return 1; sleep 0.3; done; }
api() { curl -sS --fail-with-body --unix-socket /run/docker.sock -H Content-Type:application/json -X "$1" "http://panal$2" "${@:3}"; }
background() { setsid "$@" </dev/null >/dev/null 2>&1 & }

membership() { is "$1" docker info -f '{{.Swarm.LocalNodeState}}'; }
no_swarm() { membership inactive || docker swarm leave --force; }
swarm() { docker node ls || { no_swarm && docker swarm init; }; }
led() { await docker node ls; }
version() { docker "$1" inspect -f '{{.Version.Index}}' "$N"; }
relabel() { api POST "/$1s/$N/update?version=$(version "$1")" -d "{\"Name\": \"$N\", \"Labels\": {\"a\": \"changed\"}}"; }
service() { docker service create -d --name "$N" --replicas 0 "$@" "$IMAGE" sleep 1000; }
deploy() { echo "services: {s: {image: '$IMAGE', hostname: $1, deploy: {replicas: 0}}}" | panal stack deploy -c - "$N"; }

# A manager opens the session socket when a request starts the page's process.
page() { curl -fsk -m 20 -o /dev/null --resolve "cut.panal.test:443:$(docker info -f '{{.Swarm.NodeAddr}}')" https://cut.panal.test/; }
viewer() { panal dashboard serve -d cut.panal.test && panal user add --view a --link "$N" >"$N.link" && await page; }
browser() { curl -sS --unix-socket /run/panal/dashboard/sockets/session.sock -H X-Forwarded-For:192.0.2.7 -X "$1" "http://panal$2" "${@:3}"; }
redeem() { browser POST /panal/sign-in/link -H Content-Type:application/json -d "{\"Token\": \"${1##*#link=}\"}" "${@:2}"; }
sign_in() { redeem "$(cat "$N.link")" | grep -oP '"Token":"\K[^"]+'; }
session() { browser "$1" /panal/session -H "Authorization: Bearer $2" "${@:3}"; }
responds() { is "$@" -o /dev/null -w '%{http_code}'; }

create() { docker create --name "$N" --stop-timeout 0 "$@" "$IMAGE" sleep 1000; }
run() { create "$@" && docker start "$N"; }
state() { is "$1" docker inspect -f '{{.State.Status}}' "$N"; }
no_container() { lacks "$N" docker ps -a && is "$(docker ps -aq --no-trunc | sort)" ls /var/lib/panal/containers; }

# Each row has its own content, so that it finds no layer of another row.
content() { echo "$N" && seq 20000; }
context() { mkdir "$N" && content >"$N/file" && printf 'FROM %s\nCOPY file /copy\nRUN mkdir /v && cp /copy /v/file\n%s\n' "$IMAGE" "${1:-}" >"$N/Dockerfile"; }
build() { context "$@" && docker build -t "$N" "$N"; }
forget_image() { docker rmi "$@" && api POST '/build/prune?all=1'; }
whole_file() { "$@" | cmp - <(content); }
whole_image() { whole_file docker run --rm --network none "$1" cat /v/file && docker save "$1" | tar t; }

data() { echo "/var/lib/panal/volumes/$N/_data"; }
pinned() { service --replicas 1 --stop-grace-period 0s --mount "src=$N,dst=/v" && await has 1/1 docker service ls -f "name=$N" && content >"$(data)/file"; }
unused() { docker service rm "$N" && await lacks "$N" docker ps -a; }
repository() { printf 'RESTIC_REPOSITORY=/var/lib/panal/backups-%s\nRESTIC_PASSWORD=secret\n' "$N" | tee "$N.env" | docker secret create "$N" -; }
