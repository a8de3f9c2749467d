#!/bin/sh
# Runs a command on another kernel than this host's: Debian 12's, in a virtual machine that has this host's files. What it
# writes is gone afterwards. For what this host's kernel lacks, as IPsec. As root. Without the processor's help for virtual
# machines it is emulated: ten times slower and more.
#
#   setup/vm.sh DIRECTORY COMMAND...     in this tree; ends with the command's status
#
# DIRECTORY keeps the kernel for the next time. It is not below /tmp or /run, which the machine has its own of.
set -eu

fail() { echo "vm: $1" >&2; exit 1; }

tree=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
. "$tree/setup/host.sh"
[ $# -ge 2 ] || { sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; }
[ "$(id -u)" -eq 0 ] || fail "it shows all of this host's files to the machine: run it as root"
panal_needs qemu-system-x86_64:qemu-system-x86 busybox:busybox-static depmod:kmod
panal_jdk
mkdir -p "$1"
place=$(cd "$1" && pwd)
shift
case $place in /tmp/* | /run/*) fail "the machine does not see what is in $place: name another directory" ;; esac

if [ ! -e "$place/made" ]; then
    rm -rf "$place/kernel"
    mkdir -p "$place/kernel"
    package=$(apt-cache depends linux-image-amd64 | sed -n 's/.*Depends: \(linux-image-[^ ]*\).*/\1/p' | head -n 1)
    (cd "$place/kernel" && { apt-get download -q "$package" >/dev/null 2>&1 ||
        { apt-get update -q >/dev/null 2>&1 && apt-get download -q "$package" >/dev/null 2>&1; }; } &&
        dpkg -x "$package"_*.deb . && rm -f "$package"_*.deb && depmod -b "$PWD" "${package#linux-image-}") ||
        fail "Debian's kernel could not be had"
    touch "$place/made"
fi
release=$(ls "$place/kernel/lib/modules")
modules=$place/kernel/lib/modules/$release

run=$(mktemp -d "$place/run.XXXXXX")
trap 'rm -rf "$run"' EXIT
# No more than it takes to see this host's files.
mkdir -p "$run/first/bin"
cp "$(command -v busybox)" "$run/first/bin/busybox"
for module in virtio_pci 9pnet_virtio 9p overlay; do
    for file in $(sed -n "s|^\(kernel/.*/$module.ko\):|\1|p" "$modules/modules.dep"); do
        mkdir -p "$run/first/lib/modules/$release/${file%/*}"
        cp "$modules/$file" "$run/first/lib/modules/$release/$file"
    done
done
cp "$modules/modules.dep" "$run/first/lib/modules/$release/"

cat >"$run/first/init" <<'INIT'
#!/bin/busybox sh
export PATH=/bin
/bin/busybox --install -s /bin
modprobe -a virtio_pci 9pnet_virtio 9p overlay
mkdir -p /host /top /root /proc
mount -t proc proc /proc
mount -t 9p -o trans=virtio,version=9p2000.L,msize=512000,cache=loose,ro host /host
mount -t tmpfs -o size=80% tmpfs /top
mkdir /top/upper /top/work
mount -t overlay -o lowerdir="/host",upperdir=/top/upper,workdir=/top/work overlay /root
mount -t devtmpfs devtmpfs /root/dev
run=$(sed 's/.*panal.run=\([^ ]*\).*/\1/' /proc/cmdline)
exec switch_root /root /bin/sh "$run/inside"
INIT
chmod 755 "$run/first/init"
(cd "$run/first" && find . | busybox cpio -o -H newc 2>/dev/null) >"$run/first.cpio"

{
    cat <<INSIDE
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME='$HOME' JAVA_HOME='${JAVA_HOME:-}' LC_ALL=C.UTF-8
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /tmp
mkdir -p /dev/pts /dev/shm /run/netns /lib/modules
mount -t devpts devpts /dev/pts
mount -t tmpfs tmpfs /dev/shm
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mkdir -p /lib/modules/$release && mount --bind '$modules' /lib/modules/$release
printf '#!/bin/sh\nexec busybox modprobe "\$@"\n' >/run/modprobe && chmod 755 /run/modprobe
echo /run/modprobe >/proc/sys/kernel/modprobe
busybox modprobe tun
ip link set lo up
cd '$tree'
INSIDE
    # As it was written, word for word.
    for word in "$@"; do printf "'%s' " "$(printf %s "$word" | sed "s/'/'\\\\''/g")"; done
    printf '</dev/null >/dev/ttyS0 2>&1\n%s\n%s\n' 'echo $? >/dev/ttyS1' 'busybox poweroff -f'
} >"$run/inside"

# A /dev/kvm without the processor's help, as inside some clouds' machines, takes only kernels that are made for it.
if [ -w /dev/kvm ] && grep -q -w -E 'vmx|svm' /proc/cpuinfo; then processor='-accel kvm -cpu host'
else processor='-accel tcg,thread=multi -cpu Westmere'; fi
# shellcheck disable=SC2086 # lists of words
qemu-system-x86_64 -machine q35 $processor -smp "${VM_CPUS:-2}" -m "${VM_MEMORY:-3G}" -nodefaults -display none -no-reboot \
    -kernel "$place/kernel/boot/vmlinuz-$release" -initrd "$run/first.cpio" \
    -append "console=ttyS0 quiet panic=-1 panal.run=$run" \
    -serial stdio -serial "file:$run/status" \
    -fsdev "local,id=host,path=/,security_model=none,readonly=on,multidevs=remap" -device virtio-9p-pci,fsdev=host,mount_tag=host \
    -device virtio-rng-pci | sed -u 's/\r$//'
status=$(tr -d '\r\n' <"$run/status")
[ -n "$status" ] || fail "the machine ended before the command did"
exit "$status"
