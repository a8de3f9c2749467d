#!/usr/bin/env bash
# Times an image of 150 MB on its way from one node to five others, without a registry; and the same image from docker-registry to five
# dockerds, all on this host: DOCKER=DIR bench/images.sh, where DIR/bin has the programs of Docker, containerd and its shim.
# Also times a task's log on another node.
# A swarm of its own, taken away at the end. Needs root, a built tree, busybox (static), and docker-registry for the second part.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."

export MACHINE_STORAGE_PATH=${STORAGE:-/var/lib/panal-bench-images}
panal=${PANAL_PROGRAM:-.}/panal
CIDR=${CIDR:-192.168.178.1/24}
ROUNDS=${ROUNDS:-3}
PORT=${PORT:-5178}
work=$(mktemp -d)
others='bench-2 bench-3 bench-4 bench-5 bench-6'
processes=''

[ "$(id -u)" -eq 0 ] || { echo "bench/images.sh: run it as root" >&2; exit 1; }

clean() {
    "$panal" machine rm -f -y bench-1 $others >/dev/null 2>&1 || true
    for process in $processes; do
        kill "$process" 2>/dev/null || true
        while kill -0 "$process" 2>/dev/null; do sleep 0.1; done
    done
    awk -v work="$work" 'index($2, work) == 1 { print $2 }' /proc/self/mounts | sort -r | xargs -r umount -l
    rm -rf "$work"
}
trap clean EXIT

now() { echo "${EPOCHREALTIME/[.,]/}"; }
since() { awk -v micros="$(($(now) - $1))" 'BEGIN { printf "%.2f\n", micros / 1000000 }'; }
median() { sort -n | awk '{ all[NR] = $1 } END { print NR % 2 ? all[(NR + 1) / 2] : (all[NR / 2] + all[NR / 2 + 1]) / 2 }'; }

# A directory to build an image of: five layers of 30 MB that no program can make smaller, others in each round.
context() {
    mkdir -p "$work/context"
    cp "$(command -v busybox)" "$work/context/busybox"
    { echo 'FROM scratch'; echo 'COPY busybox /bin/busybox'; } >"$work/context/Dockerfile"
    for piece in 1 2 3 4 5; do
        head -c 30000000 /dev/urandom >"$work/context/piece-$piece"
        echo "COPY piece-$piece /piece-$piece" >>"$work/context/Dockerfile"
    done
    echo 'CMD ["/bin/busybox", "sleep", "1000"]' >>"$work/context/Dockerfile"
}

on() { (eval "$("$panal" machine env "$1")" && shift && docker "$@"); }

panal_round() {
    local image=shared:$1
    context
    DOCKER_BUILDKIT=0 on bench-1 build -q -t "$image" "$work/context" >/dev/null
    # Once: to ask for the way each time would cost as much as what is measured.
    (
        eval "$("$panal" machine env bench-1)"
        begin=$(now)
        docker service create -d --name shared --mode global "$image" >/dev/null
        until [ "$(docker service ps shared --format '{{.CurrentState}}' | grep -c ^Running)" = 6 ]; do sleep 0.1; done
        since "$begin"
    )
    on bench-1 service rm shared >/dev/null
}

# 100,000 lines of a task on another node, as a service's log and as its container's.
logs() {
    local task command round begin
    eval "$("$panal" machine env bench-1)"
    docker service create -q --name lines --constraint node.hostname==bench-2 "shared:$ROUNDS" /bin/busybox sh -c '/bin/busybox seq 100000; /bin/busybox sleep 1000' >/dev/null
    task=lines.1.$(docker service ps -q --no-trunc lines)
    for command in "service logs lines" "logs $task"; do
        for round in 1 2 3 4 5; do
            begin=$(now)
            # shellcheck disable=SC2086 # words
            [ "$(docker $command | wc -l)" = 100000 ]
            since "$begin"
        done >"$work/logs"
        echo "docker ${command% *} of 100,000 lines on another node: $(median <"$work/logs") s ($(xargs <"$work/logs"))"
    done
}

docker_at() { DOCKER_CONFIG=$work "$DOCKER/bin/docker" -H "unix://$work/$1/docker.sock" "${@:2}"; }

dockerds() {
    printf 'version: 0.1\nstorage:\n  filesystem:\n    rootdirectory: %s\nhttp:\n  addr: 127.0.0.1:%s\n' "$work/registry" "$PORT" >"$work/registry.yml"
    docker-registry serve "$work/registry.yml" >"$work/registry.log" 2>&1 &
    processes=$!
    for number in 1 2 3 4 5 6; do
        mkdir -p "$work/$number"
        PATH="$DOCKER/bin:$PATH" dockerd --data-root "$work/$number/data" --exec-root "$work/$number/exec" --pidfile "$work/$number/pid" \
            -H "unix://$work/$number/docker.sock" --bridge none --iptables=false --ip6tables=false >"$work/$number/log" 2>&1 &
        processes="$! $processes"
        until docker_at "$number" version >/dev/null 2>&1; do kill -0 "${processes%% *}"; sleep 0.1; done
    done
}

docker_round() {
    local begin image=127.0.0.1:$PORT/shared:$1 pulls=''
    context
    DOCKER_BUILDKIT=0 docker_at 1 build -q -t "$image" "$work/context" >/dev/null 2>&1
    docker_at 1 push -q "$image" >/dev/null
    begin=$(now)
    for number in 2 3 4 5 6; do
        docker_at "$number" pull -q "$image" >/dev/null &
        pulls="$pulls $!"
    done
    # shellcheck disable=SC2086 # a list
    wait $pulls
    since "$begin"
}

"$panal" machine create --cidr "$CIDR" bench-1 $others >/dev/null
address=$("$panal" machine ip bench-1)
on bench-1 swarm init --advertise-addr "$address" >/dev/null
token=$(on bench-1 swarm join-token -q worker)
for machine in $others; do on "$machine" swarm join --token "$token" "$address:2377" >/dev/null; done
for round in $(seq "$ROUNDS"); do panal_round "$round"; done >"$work/panal"
echo "Panal, from service create to all tasks running: $(median <"$work/panal") s ($(xargs <"$work/panal"))"
(logs)
"$panal" machine rm -f -y bench-1 $others >/dev/null

if [ -n "${DOCKER:-}" ]; then
    dockerds
    for round in $(seq "$ROUNDS"); do docker_round "$round"; done >"$work/dockers"
    echo "five dockerds, docker pull from docker-registry: $(median <"$work/dockers") s ($(xargs <"$work/dockers"))"
fi
echo "$(nproc) cores, $(uname -r), load $(cut -d' ' -f1 /proc/loadavg)"
