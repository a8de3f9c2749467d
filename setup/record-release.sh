#!/bin/sh
# Records what a release stores, for PreviousReleaseTest: the data roots of a manager and of a worker after a reboot's shutdown,
# and the fields of all stored records. Run it as root, on the last build before the release, and commit its file.
#
#   setup/record-release.sh [PANAL]      writes program/src/test/resources/data-of-VERSION.tar.xz; PANAL is ./panal
#
# The swarm keys in the archive are generated for this purpose and protect nothing.
set -eu

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
panal=$(readlink -f "${1:-$tree/panal}")
. "$tree/setup/host.sh"

if [ $$ -ne 1 ]; then
    [ "$(id -u)" -eq 0 ] || panal_fail "it runs daemons: run it as root"
    # shellcheck disable=SC2086
    panal_needs $PANAL_NEEDS xz:xz-utils busybox:busybox-static
    panal_docker_client recent >/dev/null
    "$panal" --version
    work=$(mktemp -d /var/tmp/panal-record.XXXXXX)
    trap 'rm -rf --one-file-system "$work"' EXIT
    trap 'exit 130' INT TERM
    # In a PID namespace, all child processes exit with this process.
    unshare --net --pid --fork --kill-child --mount-proc --uts sh "$0" "$panal" "$work" || { tail -n 20 "$work"/*.log >&2; exit 1; }
    exit 0
fi

cd "$2"
hostname recorded
panal_jdk
client=$(panal_docker_client recent)
manager() { DOCKER_HOST=unix://$PWD/manager/run/docker.sock "$client" "$@"; }
worker() { DOCKER_HOST=unix://$PWD/worker/run/docker.sock "$client" "$@"; }
holds() {
    end=$(($(date +%s) + 180))
    until "$@" >/dev/null 2>&1; do
        [ "$(date +%s)" -lt "$end" ] || panal_fail "does not come true: $*"
        sleep 0.2
    done
}

# Containers' records name the daemon's directories, so the test mounts them at the same place.
start() {
    mkdir "$1"
    # shellcheck disable=SC2016 # for the inner shell
    unshare --net --mount sh -c 'ip link set lo up && mount --bind "$1" /mnt &&
        exec "$0" daemon --data-root /mnt/data --exec-root /mnt/run --config-file /dev/null' "$panal" "$1" >"$1.log" 2>&1 &
    holds "$1" version
}
start manager
first=$!
start worker
second=$!
ip link add cable netns "$first" type veth peer name cable netns "$second"
nsenter -t "$first" -n sh -c 'ip address add 10.254.254.1/24 dev cable && ip link set cable up'
nsenter -t "$second" -n sh -c 'ip address add 10.254.254.2/24 dev cable && ip link set cable up'

{
    manager swarm init --advertise-addr 10.254.254.1 --cert-expiry 175000h
    worker swarm join --advertise-addr 10.254.254.2 --token "$(manager swarm join-token -q worker)" 10.254.254.1

    # The image has no program, so that the record stays small: containers mount the host's.
    echo image >layer
    tar -cf - layer | worker import - small:1
    shell='--mount type=bind,source=/bin/busybox,target=/busybox,readonly'
    # PID 1 exits on a signal only if it has a handler.
    waits='trap exit TERM; /busybox sleep 3600 & wait'

    worker network create --subnet 10.31.0.0/24 --label team=red own
    worker volume create --label team=red notes
    # shellcheck disable=SC2086
    # shellcheck disable=SC2016 # for the container's shell
    worker run --name ended $shell --volume notes:/notes --network own --env B=2 --memory 64m --tmpfs /scratch small:1 /busybox sh -c \
        'echo written >>/own; echo noted >>/notes/file; echo $B $(/busybox cat /layer /own /notes/file); exit 3' || [ $? -eq 3 ]
    # shellcheck disable=SC2086
    worker run --detach --name always $shell --restart always --network own --ip 10.31.0.9 --publish 8081:80 --health-cmd true small:1 \
        /busybox sh -c "$waits"

    label() { manager node update --label-add rack=7 "$(manager info --format '{{.Swarm.NodeID}}')"; }
    label
    printf hidden | manager secret create password -
    printf a=1 | manager config create settings -
    manager network create --driver overlay --attachable --subnet 10.30.0.0/24 inner
    service() { manager service create --detach --no-resolve-image --constraint node.role==worker "$@"; }
    # shellcheck disable=SC2086
    service --name web $shell --publish 8080:80 --network inner --secret password --config settings --env A=1 --limit-memory 64m \
        --mount type=volume,source=pinned,target=/pinned --restart-delay 100ms small:1 /busybox sh -c \
        "echo start >>/pinned/file; echo \$(/busybox cat /run/secrets/password /settings /pinned/file); $waits"
    runs() { manager service logs --raw web | grep -q start; }
    holds runs
    # Put the changes so far into a Raft snapshot. Later changes stay in the log.
    manager swarm update --snapshot-interval 5
    has_snapshot() { label && find manager/data/swarm -path '*/sm/*' -type f | grep -q .; }
    holds has_snapshot
    manager swarm update --snapshot-interval 10000
    manager service update --detach --no-resolve-image --label-add team=blue web
    service --name each --mode global --constraint node.labels.rack==8 small:1 /none
    service --name once --mode replicated-job --constraint node.labels.rack==8 small:1 /none
} >steps.log

kill "$first"
wait "$first"
touch worker/run/host-stopping
kill "$second"
wait "$second"
kill "$(cat manager/run/containerd/containerd.pid)" "$(cat worker/run/containerd/containerd.pid)"
has_ended() { ! pgrep -x -r R,S,D containerd; }
holds has_ended

lib=${panal%/*}/lib
[ -d "$lib" ] || lib=${panal%/*}/program/target/panal/lib
"$JAVA_HOME/bin/java" -cp "$lib/*" "$tree/program/src/test/java/io/panal/program/StoredForms.java" >forms.txt
version=$("$panal" --version | grep -o -E '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1)
tar --sort=name --numeric-owner --sparse --xattrs --xattrs-include='trusted.*' -cJf data.tar.xz forms.txt manager/data worker/data
mv data.tar.xz "$tree/program/src/test/resources/data-of-$version.tar.xz"
echo "$tree/program/src/test/resources/data-of-$version.tar.xz"
