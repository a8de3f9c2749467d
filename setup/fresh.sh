#!/bin/sh
# Runs commands on a fresh Debian 12 that holds nothing but a JDK (and Maven, unless --bare): does what the README promises
# still hold on a machine that nobody has prepared? As root; needs debootstrap, iproute2 and nftables.
#
#   setup/fresh.sh DIRECTORY ./panal lab             its own root, network and processes, a clone of this tree, then the command
#   setup/fresh.sh --bare DIRECTORY ./panal lab      the same without Maven
#   setup/fresh.sh --no-jdk DIRECTORY ./panal lab    the same with neither Maven nor a JDK
#   setup/fresh.sh --boot DIRECTORY COMMAND...       boots it with systemd first, with neither JDK nor Maven: a server
#   setup/fresh.sh --debian 13 ...                   any of these with Debian 13
#   setup/fresh.sh --rm DIRECTORY                    takes it away
#
# What is in DIRECTORY is used again as it is: a second command finds what the first one left.
set -eu

fail() { echo "fresh: $1" >&2; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
packages=maven
debian=12
boot=
lend=yes
remove=
while :; do
    case ${1:-} in
        --bare) packages=; shift ;;
        --no-jdk) packages='' lend=; shift ;;
        --boot) packages=systemd,systemd-sysv,dbus,kmod,ca-certificates boot=yes lend=; shift ;;
        --debian) debian=${2:-}; shift; [ $# -eq 0 ] || shift ;;
        --rm) remove=yes; shift ;;
        *) break ;;
    esac
done
case $debian in
    12) suite=bookworm ;;
    13) suite=trixie ;;
    *) fail "--debian takes 12 or 13" ;;
esac
[ $# -ge 1 ] || { sed -n '2,12s/^# \{0,1\}//p' "$0" >&2; exit 2; }
[ "$(id -u)" -eq 0 ] || fail "it mounts and makes networks: run it as root"
[ -n "$remove" ] || command -v debootstrap >/dev/null 2>&1 || fail "debootstrap is missing: apt-get install debootstrap"
mkdir -p "$1"
place=$(cd "$1" && pwd)
shift
name=fresh-$(printf %s "$place" | cksum | cut -d ' ' -f 1 | xargs printf %08x)
root=$place/root
# The prefix of the two addresses that link this host and the fresh host. Set FRESH_NETWORK if the default is taken. Several fresh hosts
# reach each other by these addresses.
net=${FRESH_NETWORK:-10.107.$((0x$(printf %s "$name" | tail -c 2) % 250)).}

clear_kernel() {
    for processes in /sys/fs/cgroup/*/"$name"/cgroup.procs /sys/fs/cgroup/"$name"/cgroup.procs; do
        [ ! -e "$processes" ] || while read -r process; do kill -9 "$process" 2>/dev/null || :; done <"$processes"
    done
    ip netns delete "$name" 2>/dev/null || :
    ip link delete "${name#fresh-}-h" 2>/dev/null || :
    nft delete table ip "$(echo "$name" | tr - _)" 2>/dev/null || :
    for group in /sys/fs/cgroup/*/"$name" /sys/fs/cgroup/"$name"; do
        [ ! -d "$group" ] || find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || :
    done
}

if [ -n "$remove" ]; then
    clear_kernel
    rm -rf --one-file-system "$place"
    exit 0
fi
[ $# -gt 0 ] || fail "which command?"

jdk=
for candidate in "${JAVA_HOME:-}" /usr/lib/jvm/*25*; do
    [ -z "$candidate" ] || [ ! -x "$candidate/bin/javac" ] || { jdk=$(readlink -f "$candidate"); break; }
done
[ -n "$jdk" ] || [ -z "$lend" ] || fail "no JDK 25 here to lend: set JAVA_HOME"

if [ ! -e "$place/made" ]; then
    began=$(date +%s)
    rm -rf --one-file-system "$root"
    debootstrap --variant=minbase ${packages:+--include=$packages} "$suite" "$root" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} >"$place/debootstrap.log" 2>&1 ||
        fail "debootstrap failed: see $place/debootstrap.log"
    mkdir -p "$root/usr/lib/jvm" "$root/root/panal"
    if [ -n "$lend" ]; then
        # Copy the JDK with its trust store, which may be a symlink into /etc.
        cp -a "$jdk" "$root/usr/lib/jvm/jdk-25"
        cp -L --remove-destination "$jdk/lib/security/cacerts" "$root/usr/lib/jvm/jdk-25/lib/security/cacerts"
    fi
    # Copy the CAs that this host's administrator has added, such as a proxy's, for npm and for the JDK that the fresh host installs.
    if [ -d /usr/local/share/ca-certificates ] && [ -z "$boot" ]; then
        cp -RL /usr/local/share/ca-certificates "$root/usr/local/share/"
        [ ! -x "$root/usr/sbin/update-ca-certificates" ] || chroot "$root" /usr/sbin/update-ca-certificates --hooksdir /none >/dev/null
    fi
    # This host's Maven settings may name a mirror.
    [ ! -e "$HOME/.m2/settings.xml" ] || { mkdir -p "$root/root/.m2"; cp "$HOME/.m2/settings.xml" "$root/root/.m2/"; }
    git clone -q --no-hardlinks "$tree" "$root/root/panal"
    touch "$place/made"
    echo "fresh: a Debian $debian in $place after $(($(date +%s) - began)) s" >&2
fi
cp -L /etc/resolv.conf "$root/etc/resolv.conf"

clear_kernel
trap clear_kernel EXIT
trap 'exit 130' INT TERM
ip netns add "$name"
ip link add "${name#fresh-}-h" type veth peer name eth0 netns "$name"
ip addr add "${net}1/24" dev "${name#fresh-}-h"
ip link set "${name#fresh-}-h" up
ip -n "$name" link set lo up
ip -n "$name" addr add "${net}2/24" dev eth0
ip -n "$name" link set eth0 up
ip -n "$name" route add default via "${net}1"
nft -f - <<RULES
table ip $(echo "$name" | tr - _) {
    chain postrouting { type nat hook postrouting priority srcnat; ip saddr ${net}0/24 ip daddr != ${net}0/24 ip daddr != 10.107.0.0/16 masquerade; }
}
RULES
[ "$(cat /proc/sys/net/ipv4/ip_forward)" = 1 ] || echo 1 >/proc/sys/net/ipv4/ip_forward

# One cgroup of this host becomes the root cgroup of the fresh host.
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/*; do
    [ -e "$hierarchy/cgroup.procs" ] && [ ! -L "$hierarchy" ] || continue
    mkdir -p "$hierarchy/$name" 2>/dev/null || continue
    [ ! -e "$hierarchy/cpuset.cpus" ] || {
        cat "$hierarchy/cpuset.cpus" >"$hierarchy/$name/cpuset.cpus"
        cat "$hierarchy/cpuset.mems" >"$hierarchy/$name/cpuset.mems"
    } 2>/dev/null || :
done

cat >"$place/enter" <<ENTER
set -e
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/*; do
    [ ! -e "\$hierarchy/$name/cgroup.procs" ] || echo \$\$ >"\$hierarchy/$name/cgroup.procs" 2>/dev/null || :
done
exec nsenter --net="/run/netns/$name" unshare --mount --pid --fork --kill-child --uts --ipc --cgroup --propagation private \
    /bin/sh "$place/inside" "\$@"
ENTER

cat >"$place/inside" <<INSIDE
set -e
hostname fresh
# As after a Debian installation, the host can resolve its own name.
grep -q fresh "$root/etc/hosts" 2>/dev/null || printf "127.0.0.1 localhost\\n127.0.1.1 fresh\\n" >"$root/etc/hosts"
root=$root
mount --bind "\$root" "\$root"
mount -t proc proc "\$root/proc"
mount -t sysfs sysfs "\$root/sys"
if [ -z "$boot" ]; then mount --rbind /dev "\$root/dev"
else
    # systemd changes the owners and modes of devices, so the fresh host gets copies.
    mount -t tmpfs -o mode=755 tmpfs "\$root/dev"
    for device in null zero full random urandom tty fuse net/tun; do
        [ ! -e "/dev/\$device" ] || { mkdir -p "\$(dirname "\$root/dev/\$device")"; cp -a "/dev/\$device" "\$root/dev/\$device"; }
    done
    mkdir "\$root/dev/pts" "\$root/dev/shm"
    mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts "\$root/dev/pts"
    ln -s pts/ptmx "\$root/dev/ptmx"
    ln -s /proc/self/fd "\$root/dev/fd"
    ln -s /proc/self/fd/0 "\$root/dev/stdin"
    mount -t tmpfs -o mode=1777 tmpfs "\$root/dev/shm"
fi
mount -t tmpfs tmpfs "\$root/run"
mount -t tmpfs tmpfs "\$root/tmp"
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mount -t cgroup2 cgroup2 "\$root/sys/fs/cgroup"
else
    mount -t tmpfs tmpfs "\$root/sys/fs/cgroup"
    for hierarchy in /sys/fs/cgroup/*; do
        [ -e "\$hierarchy/cgroup.procs" ] && [ ! -L "\$hierarchy" ] || continue
        there="\$root\$hierarchy"
        mkdir "\$there"
        options=\$(grep " \$hierarchy cgroup " /proc/self/mounts | head -n 1 | cut -d ' ' -f 4 | sed 's/^rw,\\(relatime,\\)\\{0,1\\}//')
        if [ -e "\$hierarchy/cgroup.controllers" ]; then mount -t cgroup2 cgroup2 "\$there"
        else mount -t cgroup -o "\$options" cgroup "\$there"; fi
    done
fi
# The shell stays as PID 1, to reap orphaned processes.
cd "\$root"
mkdir -p .before
pivot_root . .before
umount -l /.before
[ -z "$boot" ] || exec chroot / env -i container=fresh PATH=/usr/sbin:/usr/bin:/sbin:/bin /sbin/init --log-target=null </dev/null >/dev/null 2>&1
exec chroot / env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root TERM="\${TERM:-dumb}" \
    ${FRESH_ENVIRONMENT:-} /bin/sh -c 'cd /root/panal; "\$@"; exit \$?' sh "\$@"
INSIDE
began=$(date +%s)
status=0
if [ -z "$boot" ]; then /bin/sh "$place/enter" "$@" || status=$?
else
    /bin/sh "$place/enter" 2>/dev/null &
    outer=$!
    # The fresh host's PID 1 is the child of the outer process, once the outer process has executed unshare.
    inner=
    until [ -n "$inner" ] && [ "$(cat "/proc/$inner/comm" 2>/dev/null)" = systemd ]; do
        kill -0 "$outer" 2>/dev/null || fail "it did not boot"
        sleep 0.1
        inner=$(pgrep -P "$outer" | head -n 1)
    done
    within() {
        # shellcheck disable=SC2086 # a list of words
        nsenter --target "$inner" --all env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \
            TERM="${TERM:-dumb}" ${FRESH_ENVIRONMENT:-} "$@"
    }
    # Accept the state "degraded", which a unit causes that needs hardware.
    until case $(within systemctl is-system-running 2>/dev/null) in running | degraded) true ;; *) false ;; esac; do
        [ -d "/proc/$inner" ] && [ $(($(date +%s) - began)) -lt 120 ] || fail "it did not boot"
        sleep 0.1
    done
    echo "fresh: booted after $(($(date +%s) - began)) s" >&2
    within /bin/sh -c 'cd /root; "$@"; exit $?' sh "$@" || status=$?
    kill -KILL "$inner"
    wait "$outer" 2>/dev/null || :
fi
echo "fresh: $* ended with $status after $(($(date +%s) - began)) s" >&2
exit "$status"
