#!/usr/bin/env bash
# Times an image of 150 MB on its way from one node to five others, without a registry; and the same image from docker-registry to five
# dockerds, all on this host: DOCKER=DIR bench/images.sh, where DIR/bin has the programs of Docker, containerd and its shim.
# Both sides begin with a flushed disk, and end when a container runs on each of six nodes, in its host's network. Docker's push before
# that, and the flush after it, which Panal's time includes, are shown apart. PANAL_PROGRAM=DIR measures another build.
# CONTAINERD=DIR/bin gives Panal's machines Docker's containerd in place of this host's.
# Also times a task's log on another node.
# A swarm of its own, taken away at the end. Needs root, a built tree, python3, busybox (static), and docker-registry for the second part.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."

export MACHINE_STORAGE_PATH=${STORAGE:-/var/lib/panal-bench-images}
panal=${PANAL_PROGRAM:-.}/panal
CIDR=${CIDR:-192.168.178.1/24}
ROUNDS=${ROUNDS:-3}
PORT=${PORT:-5178}
work=$(mktemp -d)
others=(bench-{2..6})
processes=''

[ "$(id -u)" -eq 0 ] || { echo "bench/images.sh: run it as root" >&2; exit 1; }

clean() {
    "$panal" machine rm -f -y bench-1 "${others[@]}" >/dev/null 2>&1 || true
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

# figure FILE COLUMN TITLE: the median of the rounds, and each of them.
figure() { echo "$3: $(cut -d ' ' -f "$2" "$1" | median) s ($(cut -d ' ' -f "$2" "$1" | xargs))"; }

# The CPU time of the machines' processes of this name, in hundredths of a second: in their own code, and in the kernel.
ticks() {
    for process in $(pgrep -x "$1"); do
        ! grep -qs '/bench-[1-6]' "/proc/$process/cgroup" || cat "/proc/$process/stat"
    done | awk '{ user += $14; kernel += $15 } END { print user, kernel }'
}

# Asks on one connection, because a new client for each question would take a third of a core.
await_tasks() {
    python3 - <<'PYTHON'
import http.client, json, os, ssl, time
keys = os.environ["DOCKER_CERT_PATH"]
context = ssl.create_default_context(cafile=keys + "/ca.pem")
context.load_cert_chain(keys + "/cert.pem", keys + "/key.pem")
manager = http.client.HTTPSConnection(os.environ["DOCKER_HOST"].removeprefix("tcp://"), context=context)
for _ in range(1200):
    manager.request("GET", "/services?status=true")
    if json.load(manager.getresponse())[0]["ServiceStatus"]["RunningTasks"] == 6:
        break
    time.sleep(0.1)
else:
    raise SystemExit("bench/images.sh: not all tasks run after two minutes")
PYTHON
}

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
        sync
        before="$(ticks java) $(ticks containerd)"
        begin=$(now)
        docker service create -d --name shared --mode global --network host --stop-signal KILL "$image" >/dev/null
        await_tasks
        echo "$(since "$begin") $before $(ticks java) $(ticks containerd)" |
            awk '{ print $1, ($6 + $7 - $2 - $3) / 100, ($6 - $2) / 100, ($8 + $9 - $4 - $5) / 100 }'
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
        figure "$work/logs" 1 "docker ${command% *} of 100,000 lines on another node"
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
    local begin pushed ran image=127.0.0.1:$PORT/shared:$1 runs=()
    context
    DOCKER_BUILDKIT=0 docker_at 1 build -q -t "$image" "$work/context" >/dev/null 2>&1
    begin=$(now)
    docker_at 1 push -q "$image" >/dev/null
    pushed=$(since "$begin")
    sync
    begin=$(now)
    for number in 1 2 3 4 5 6; do
        docker_at "$number" run -d -q --name shared --network host "$image" >/dev/null &
        runs+=($!)
    done
    for run in "${runs[@]}"; do wait "$run"; done
    ran=$(since "$begin")
    begin=$(now)
    sync
    echo "$pushed $ran $(since "$begin")"
    for number in 1 2 3 4 5 6; do docker_at "$number" rm -f shared >/dev/null; done
}

"$panal" machine create --cidr "$CIDR" bench-1 "${others[@]}" >/dev/null
if [ -n "${CONTAINERD:-}" ]; then
    for machine in bench-1 "${others[@]}"; do
        tar -c -h -C "$CONTAINERD" containerd containerd-shim-runc-v2 | "$panal" machine ssh "$machine" tar -x -C /usr/local/bin
    done
    "$panal" machine restart bench-1 "${others[@]}" >/dev/null
fi
"$panal" machine ssh bench-2 containerd --version
address=$("$panal" machine ip bench-1)
on bench-1 swarm init --advertise-addr "$address" >/dev/null
token=$(on bench-1 swarm join-token -q worker)
for machine in "${others[@]}"; do on "$machine" swarm join --token "$token" "$address:2377" >/dev/null; done
for round in $(seq "$ROUNDS"); do panal_round "$round"; done >"$work/panal"
figure "$work/panal" 1 "Panal, from service create to all tasks running"
figure "$work/panal" 2 "  the daemons' CPU time"
figure "$work/panal" 3 "    of that, user time"
figure "$work/panal" 4 "  containerd's CPU time"
(logs)
"$panal" machine rm -f -y bench-1 "${others[@]}" >/dev/null

if [ -n "${DOCKER:-}" ]; then
    dockerds
    for round in $(seq "$ROUNDS"); do docker_round "$round"; done >"$work/dockers"
    figure "$work/dockers" 2 "five dockerds, from docker-registry to all containers running"
    figure "$work/dockers" 1 "  the push before"
    figure "$work/dockers" 3 "  the flush afterwards"
fi
echo "$(nproc) cores, $(uname -r), load $(cut -d' ' -f1 /proc/loadavg)"
