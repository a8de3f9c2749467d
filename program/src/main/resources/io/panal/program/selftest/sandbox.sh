#!/bin/sh
# sandbox.sh PARENT NODE-SCRIPT LAUNCHER NODES
#
# Supervises the self-test's nodes, in a session and a network namespace of its own. It prints "ready PID... DIRECTORY",
# with its own process id first, and waits for the end of its input. Then it removes everything, so a killed self-test
# leaves nothing behind either.
set -eu
parent=$1 node_script=$2 launcher=$3 count=$4
directory='' nodes=''

# Prints the cgroups of a run, the deepest first.
list_cgroups() {
    find /sys/fs/cgroup/"${1##*/}" /sys/fs/cgroup/*/"${1##*/}" -depth -type d 2>/dev/null || :
}

# Under cgroup v1, a frozen process survives SIGKILL until it is thawed.
thaw() {
    for cgroup in $(list_cgroups "$1"); do
        [ ! -e "$cgroup/freezer.state" ] || { echo THAWED >"$cgroup/freezer.state"; } 2>/dev/null || :
    done
}

remove_run() {
    tries=100
    while cgroups=$(list_cgroups "$1") && [ -n "$cgroups" ]; do
        [ "$((tries -= 1))" -gt 0 ] || { echo "the cgroup ${1##*/} is still in use"; return 1; }
        thaw "$1"
        # shellcheck disable=SC2086 # a list of paths without blanks
        rmdir $cgroups 2>/dev/null || sleep 0.1
    done
    # A read-only snapshot of btrfs resists rm. The nodes' mounts were never visible here.
    [ "$(stat -f -c %T "$1" 2>/dev/null)" != btrfs ] || find "$1" -depth -type d -inum 256 -exec btrfs -q subvolume delete {} + || :
    rm -rf "$1"
}

clean_up() {
    set +e
    trap '' INT TERM HUP
    [ -n "$directory" ] || return
    # The end of a PID namespace's first process ends all others, and with them the mounts and the networks.
    for node in $nodes; do pkill -KILL -P "$node" || kill -KILL "$node"; done 2>/dev/null
    remove_run "$directory" >/dev/null 2>&1
    wait
    remove_run "$directory" || exit 1
}

# A power cut leaves a directory whose lock nobody holds.
for previous in "$parent"/panal-selftest-??????; do
    if [ "$(stat -c '%u %f' "$previous" 2>/dev/null)" = '0 41c0' ] && [ -f "$previous/lock" ]; then
        (flock -n 8 && remove_run "$previous") 2>/dev/null 8<"$previous/lock" >&2 || :
    fi
done

trap clean_up EXIT
trap 'exit 1' INT TERM HUP PIPE
directory=$(mktemp -d "$parent/panal-selftest-XXXXXX")
exec 9>"$directory/lock.new"
flock 9
mv "$directory/lock.new" "$directory/lock"

ip link set lo up
ip link add switch type bridge
ip address add 198.51.100.254/24 dev switch
ip link set switch up
for number in $(seq "$count"); do
    ip link add "port$number" up master switch type veth peer name "uplink$number"
    mkdir "$directory/node-$number"
    setpriv --pdeathsig KILL unshare --pid --kill-child --mount-proc --propagation slave --net --uts --ipc -- \
        sh -c "$node_script" node "$directory" "$number" "$launcher" \
        8</proc/self/ns/net 9>&- </dev/null >"$directory/node-$number/log" 2>&1 &
    nodes="$nodes $!"
done
echo "ready $$$nodes $directory"
read -r _ || :
