#!/usr/bin/env bash
# Times a stack of 20 services with 40 tasks: from `panal stack deploy` to its end, when all of them run, and the same again with nothing to change.
# Beside it `docker stack deploy --detach=false` on Docker: DOCKER=DIR bench/stacks.sh, where DIR/bin has its programs, containerd and its shim.
# Both have one node, the same image, and no published port. Needs root, a built tree, busybox (static), and a docker client.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."

ROUNDS=${ROUNDS:-3}
work=$(mktemp -d)
daemon=''

[ "$(id -u)" -eq 0 ] || { echo "bench/stacks.sh: run it as root" >&2; exit 1; }

stop() {
    [ -z "$daemon" ] || { kill -KILL "$daemon" 2>/dev/null || true; wait "$daemon" 2>/dev/null || true; }
    daemon=''
}
clean() {
    stop
    awk -v work="$work" 'index($2, work) == 1 { print $2 }' /proc/self/mounts | sort -r | xargs -r umount -l
    rm -rf "$work"
}
trap clean EXIT

now() { echo "${EPOCHREALTIME/[.,]/}"; }
timed() {
    local begin
    begin=$(now)
    "$@" >"$work/said" 2>&1 || { cat "$work/said" >&2; return 1; }
    awk -v micros="$(($(now) - begin))" 'BEGIN { printf "%.2f\n", micros / 1000000 }'
}
median() { sort -n | awk '{ all[NR] = $1 } END { print NR % 2 ? all[(NR + 1) / 2] : (all[NR / 2] + all[NR / 2 + 1]) / 2 }'; }

{
    echo 'version: "3.8"'
    echo 'services:'
    for number in $(seq 20); do
        echo "  s$number: {image: 'bench:1', command: ['/bin/busybox', sleep, '100000'], stop_grace_period: 0s, deploy: {replicas: 2}}"
    done
} >"$work/compose.yaml"
mkdir "$work/context"
cp "$(command -v busybox)" "$work/context/busybox"
printf 'FROM scratch\nCOPY busybox /bin/busybox\n' >"$work/context/Dockerfile"

# Rounds of a client: the deployment, the same again, and all of it gone.
rounds() {
    for _ in $(seq "$ROUNDS"); do
        # shellcheck disable=SC2086 # options
        timed "$1" stack deploy $3 -c "$work/compose.yaml" bench >>"$work/$2-first"
        # shellcheck disable=SC2086 # options
        timed "$1" stack deploy $3 -c "$work/compose.yaml" bench >>"$work/$2-again"
        "$1" stack rm bench >/dev/null
        until [ -z "$("$4" ps -q)" ]; do sleep 0.2; done
    done
    echo "$2: $(median <"$work/$2-first") s until all runs ($(xargs <"$work/$2-first")), again $(median <"$work/$2-again") s ($(xargs <"$work/$2-again"))"
}

panal_at() { DOCKER_HOST=unix://$work/panal.sock ./panal "$@"; }
docker_at() { DOCKER_CONFIG=$work "${DOCKER:+$DOCKER/bin/}docker" -H "unix://$work/$engine.sock" "$@"; }

# A daemon on a network of its own, with the image, in a swarm of one node.
start() {
    engine=$1
    unshare --net --mount --pid --mount-proc --fork --kill-child sh -c 'ip link set lo up; ip link add here type bridge; ip address add 10.99.0.1/24 dev here
        ip link set here up; exec "$@"' sh "${@:2}" >"$work/$engine.log" 2>&1 &
    daemon=$!
    until docker_at version >/dev/null 2>&1; do kill -0 "$daemon"; sleep 0.1; done
    DOCKER_BUILDKIT=0 docker_at build -q -t bench:1 "$work/context" >/dev/null 2>&1
    docker_at swarm init --advertise-addr 10.99.0.1 >/dev/null
}

start panal ./panal daemon --host "unix://$work/panal.sock" --data-root "$work/panal" --exec-root "$work/panal-run"
rounds panal_at panal '--resolve-image never' docker_at
stop
if [ -n "${DOCKER:-}" ]; then
    start docker env "PATH=$DOCKER/bin:$PATH" dockerd --data-root "$work/docker" --exec-root "$work/docker-run" --pidfile "$work/pid" -H "unix://$work/docker.sock"
    rounds docker_at docker '--detach=false --resolve-image never' docker_at
fi
echo "$(nproc) cores, $(uname -r), load $(cut -d' ' -f1 /proc/loadavg)"
