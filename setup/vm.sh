#!/bin/sh
# Runs a command on one of Debian's kernels, under cgroup v2, in a virtual machine that has this host's files. As root.
#
#   setup/vm.sh [--kernel 6.1|6.1-cloud|6.12|unstable] COMMAND...     in this tree; ends with the command's status
#   setup/vm.sh [--kernel NAME] --arm64 ROOT COMMAND...               on an arm64 CPU, with the files of ROOT, which has busybox-static
#
# setup/kernel.sh says what these names mean; the default is 6.1. All that the command writes is gone afterwards.
# The machine's /tmp is an empty ext4 disk: put a daemon's data there. VM_MEMORY (3G) sets its memory.
#
# Without KVM the CPU is emulated, and about twenty times slower. The machine's clock then counts instructions while the CPU
# is busy, so that timeouts hold however slow the host is. VM_CLOCK=real gives it the host's clock.
set -eu
PATH=$PATH:/usr/sbin:/sbin

fail() { echo "vm: $1" >&2; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
. "$tree/setup/host.sh"
name=6.1 architecture=amd64 root=''
while [ $# -ge 2 ]; do
    case $1 in
        --kernel) name=$2 ;;
        --arm64) architecture=arm64 root=$(readlink -f "$2") ;;
        *) break ;;
    esac
    shift 2
done
case ${1:--} in -*) sed -n '2,11s/^# \{0,1\}//p' "$0" >&2; exit 2 ;; esac
[ "$(id -u)" -eq 0 ] || fail "it shows all of this host's files to the machine: run it as root"
[ "$(uname -m)" = x86_64 ] || fail "it needs a host for amd64"
panal_needs /usr/share/doc/busybox-static:busybox-static modprobe:kmod mke2fs:e2fsprogs

emulated='-accel tcg -icount shift=0'
[ "${VM_CLOCK:-}" != real ] || emulated='-accel tcg'
if [ "$architecture" = arm64 ]; then
    panal_needs qemu-system-aarch64:qemu-system-arm
    qemu="qemu-system-aarch64 -machine virt $emulated -cpu neoverse-n1" console=ttyAMA0 JAVA_HOME=''
else
    panal_needs qemu-system-x86_64:qemu-system-x86
    panal_jdk
    qemu="qemu-system-x86_64 -machine q35 $emulated -cpu Westmere" console=ttyS0
    # Without hardware virtualization, as in some cloud machines, /dev/kvm runs only specially built kernels.
    if [ -w /dev/kvm ] && grep -q -w -E 'vmx|svm' /proc/cpuinfo; then qemu='qemu-system-x86_64 -machine q35 -accel kvm -cpu host -smp 2'; fi
fi
# The cloud kernel has no 9p. Debian 12's virtiofsd comes with QEMU.
virtiofsd=/usr/lib/qemu/virtiofsd
[ -x "$virtiofsd" ] || { virtiofsd=/usr/libexec/virtiofsd && panal_needs "$virtiofsd:virtiofsd"; }
kernel=$("$tree/setup/kernel.sh" "$name" "$architecture")

run=$(mktemp -d "/var/tmp/panal-it-${PANAL_TEST_RUN:-}vm.XXXXXX")
children=
# shellcheck disable=SC2086 # a list of words
trap 'kill $children 2>/dev/null || :; rm -rf "$run"' EXIT
trap 'exit 130' INT TERM HUP
truncate -s 20G "$run/disk"
mke2fs -q -t ext4 -E assume_storage_prezeroed=1 "$run/disk"

mkdir "$run/initrd"
cp "$root/bin/busybox" "$kernel"/initrd/* "$run/initrd/"
cat >"$run/initrd/init" <<INIT
#!/busybox sh
/busybox mkdir -p /host /top /root /proc
/busybox mount -t proc proc /proc
for module in /*.ko; do insmod "\$module"; done
set -e
mount -t virtiofs -o ro host /host
mount -t tmpfs -o size=80% tmpfs /top
mkdir /top/upper /top/work
mount -t overlay -o lowerdir='/host$root',upperdir=/top/upper,workdir=/top/work overlay /root
mount -t devtmpfs devtmpfs /root/dev
mount -t proc proc /root/proc
mount -t sysfs sysfs /root/sys
mount -t cgroup2 -o nsdelegate cgroup2 /root/sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs /root/run
mkdir -p /root/dev/pts /root/dev/shm /root/run/netns /root/lib/modules '/root$tree' /tree
ln -s /proc/self/fd /root/dev/fd
ln -s /proc/self/fd/0 /root/dev/stdin
mount -t devpts devpts /root/dev/pts
mount -t tmpfs tmpfs /root/dev/shm
mount --bind '/host$kernel/lib/modules' /root/lib/modules
# The tree may be below /tmp.
mount --bind '/root$tree' /tree
mount -t ext4 /root/dev/vda /root/tmp
chmod 1777 /root/tmp
mkdir -p '/root$tree'
mount --move /tree '/root$tree'
hostname localhost
ip link set lo up
cp /inside /root/run/
exec switch_root /root /bin/sh /run/inside
INIT
chmod 755 "$run/initrd/init"

{
    cat <<INSIDE
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME='$HOME' JAVA_HOME='$JAVA_HOME' LC_ALL=C.UTF-8
modprobe -a tun loop
cd '$tree'
exec </dev/null >/dev/hvc0 2>&1
stty -F /dev/hvc0 raw
INSIDE
    # Quote each argument, so that the command arrives unchanged.
    for word in "$@"; do printf "'%s' " "$(printf %s "$word" | sed "s/'/'\\\\''/g")"; done
    printf '\n%s\n' 'echo $? >/dev/hvc1' 'busybox poweroff -n -f'
} >"$run/initrd/inside"
(cd "$run/initrd" && find . | busybox cpio -o -H newc 2>/dev/null) >"$run/initrd.cpio"

# virtiofsd has no option against writes, so it gets read-only mounts.
# shellcheck disable=SC2016 # for the inner shell
unshare --mount --propagation private sh -ec 'run=$1; shift; mount --bind "$run" "$run"
    findmnt -ln -o TARGET | while read -r path; do [ "$path" = "$run" ] || mount -o remount,bind,ro "$path" || [ "$path" != / ]; done
    mount -t tmpfs tmpfs /run; exec "$@"' sh "$run" \
    "$virtiofsd" --socket-path="$run/files" -o source=/ -o cache=always -o sandbox=chroot >"$run/files.log" 2>&1 &
children=$!
until [ -S "$run/files" ]; do
    kill -0 $! 2>/dev/null || fail "virtiofsd did not start: $(cat "$run/files.log")"
    sleep 0.05
done

# Mitigations and address randomization only slow an emulated CPU down: QEMU translates a program again at each new address.
# QEMU does not see virtiofsd's writes, and would run a page's previous code if the kernel did not clear each page first.
flags='mitigations=off norandmaps init_on_alloc=1 cryptomgr.notests'
# shellcheck disable=SC2086 # a list of words
$qemu -machine memory-backend=memory -nodefaults -display none -no-reboot \
    -m "${VM_MEMORY:=3G}" -object "memory-backend-memfd,id=memory,size=$VM_MEMORY,share=on" \
    -kernel "$kernel/vmlinuz" -initrd "$run/initrd.cpio" -append "console=$console quiet panic=-1 $flags" \
    -serial "file:$run/console" -device virtio-serial-pci -chardev stdio,id=output -device virtconsole,chardev=output \
    -chardev "file,id=status,path=$run/status" -device virtconsole,chardev=status -device virtio-rng-pci \
    -chardev "socket,id=files,path=$run/files" -device vhost-user-fs-pci,chardev=files,tag=host \
    -drive "file=$run/disk,format=raw,if=virtio,cache=unsafe" &
children="$children $!"
wait $! || fail "QEMU failed"
status=$(tr -d '\r\n' <"$run/status")
[ -n "$status" ] || fail "the machine ended before the command did: $(tail -n 40 "$run/console")"
exit "$status"
