#!/bin/sh
# node.sh DIRECTORY NUMBER LAUNCHER
#
# Runs a daemon of the self-test, as the first process of new namespaces. Descriptor 8 is the supervisor's network
# namespace. The node sees the server's programs, but not its /run and its /etc/panal, and has no route to other hosts.
set -eu
directory=$1 number=$2 launcher=$3

nsenter --net=/proc/self/fd/8 ip link set "uplink$number" netns 1
exec 8<&-
ip -batch - <<LINKS
link set lo up
address add 198.51.100.$number/24 dev uplink$number
link set uplink$number up
LINKS
echo "node-$number" >/proc/sys/kernel/hostname

resolver=$(readlink -m /etc/resolv.conf)
mount -n -t tmpfs -o mode=755 tmpfs /run
mkdir /run/sys /run/tmp
[ ! -d /etc/panal ] || mount -n -t tmpfs tmpfs /etc/panal
echo 'nameserver 127.0.0.1' >/run/selftest-resolver
case $resolver in
    /run/*) install -D -m 644 /run/selftest-resolver "$resolver" ;;
    *) [ ! -e "$resolver" ] || mount -n --bind /run/selftest-resolver "$resolver" ;;
esac
# sysfs shows the interfaces of the namespace that has mounted it.
mount -n -t sysfs sysfs /run/sys
for path in class/net devices/virtual/net; do mount -n --bind "/run/sys/$path" "/sys/$path"; done
mount -n --make-rshared /

# The server's services come first: the OOM killer takes these processes, and the daemon cannot raise its priority.
echo 1000 >/proc/self/oom_score_adj
TMPDIR=/run/tmp JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=/run/tmp setpriv --bounding-set -sys_nice \
    "$launcher" daemon --config-file /dev/null --made-images=false \
    --data-root "$directory/node-$number/data" --exec-root /run/selftest --host unix:///run/selftest/docker.sock \
    --cgroup-parent "/${directory##*/}/node-$number" || :
: >/run/daemon-ended
# Containers outlive their daemon, and this shell collects orphans while it waits.
sleep infinity &
wait
