#!/bin/sh
# sandbox.sh DIRECTORY UID PROGRAM JAVA ARGUMENT...
#
# Runs the dashboard's process in a root directory that has only the system's programs, Panal, Java, and
# DIRECTORY/sockets as /sockets. The daemon starts this script in new mount, PID, network, IPC and UTS namespaces.
set -eu
directory=$1 uid=$2 program=$3 java=$4 root=$1/root
shift 4
umask 022

# A listing, because the overlay of a local machine would remember that the file was missing.
if [ -z "$(find -H "$program/page" -maxdepth 1 -name index.html 2>/dev/null)" ]; then
    echo "the page is missing in $program/page: in the source tree, run ./panal build --page"
    exit 1
fi

# A directory keeps its path, which the class cache needs, but not the modes of its parents, such as /root.
share() {
    mkdir -p "$root$1"
    mount -n --bind -o ro,nosuid,nodev "$1" "$root$1"
}

mount -n -t tmpfs -o size=4m,nr_inodes=256,mode=755,nosuid,nodev dashboard "$root"
mkdir "$root/dev" "$root/etc" "$root/proc" "$root/sockets"
# Netty unpacks its native library here.
mkdir -m 1777 "$root/tmp"
# Debian's JDK has its settings in /etc.
for path in /usr /bin /lib /lib64 /etc/java-25-*; do
    if [ -L "$path" ]; then cp -P "$path" "$root$path"; elif [ -d "$path" ]; then share "$path"; fi
done
share "$program"
share "$java"
for device in null random urandom; do
    true >"$root/dev/$device"
    mount -n --bind "/dev/$device" "$root/dev/$device"
done
mount -n -t proc -o ro,nosuid,nodev,noexec proc "$root/proc"
mount -n --bind -o nosuid,nodev,noexec "$directory/sockets" "$root/sockets"
echo "panal-dashboard:x:$uid:$uid::/:/bin/false" >"$root/etc/passwd"
echo "panal-dashboard:x:$uid:" >"$root/etc/group"

# Netty warns if there is no interface at all.
ip link set lo up
# The process must not inherit the daemon's protection from the OOM killer. A core dump would contain tokens.
echo 100 >/proc/self/oom_score_adj
# The kernel refuses new user namespaces inside a chroot. A change of the user clears the parent-death signal.
JAVA_HOME=$java exec prlimit --core=0 --nproc=1024 chroot "$root" setpriv --reuid "$uid" --regid "$uid" --clear-groups \
    --inh-caps -all --bounding-set -all --no-new-privs --pdeathsig KILL "$program/panal" dashboard-page "$@"
