#!/bin/sh
# Unpacks one of Debian's kernels from this host's mirror into a cache, and prints its directory. As root.
#
#   setup/kernel.sh NAME [amd64|arm64]
#
#   6.1          the oldest 6.1 that Debian 12 serves
#   6.1-cloud    the oldest of its kernels for clouds, which have fewer modules
#   6.12         the oldest 6.12 that Debian 12 serves
#   unstable     the newest kernel of Debian unstable; it is looked up again after a day
#
# The directory has `vmlinuz`, `config`, `lib/modules`, the output of `uname -r` in `release`, and the package's version in `version`.
# Its `initrd` has the modules that a virtual machine needs to mount its root, in the order in which insmod takes them.
# shellcheck disable=SC2031 # host.sh has other variables of these names
set -eu
umask 022
PATH=$PATH:/usr/sbin:/sbin

. "$(dirname "$(readlink -f "$0")")/host.sh"
architecture=${2:-amd64}
case ${1:-} in
    6.1) suite=bookworm pattern='6\.1\.0-[0-9]+' pick='head' ;;
    6.1-cloud) suite=bookworm pattern='6\.1\.0-[0-9]+-cloud' pick='head' ;;
    6.12) suite=bookworm-security pattern='6\.12\.[0-9]+[^-]*' pick='head' ;;
    unstable) suite=unstable pattern='[0-9][^-]*(-[0-9]+)?' pick='tail' ;;
    *) sed -n '2,9s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac
export PANAL_NEWER_SUITE="$suite"
kernels=${PANAL_CACHE:-/var/cache/panal}/kernels
link=$kernels/$1-$architecture
draft=$link.draft

apt() { panal_private_apt "$draft/apt" "$@" -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture"; }

unpack() {
    panal_say "unpacking Linux $release into $kernels"
    # Newer kernels have their image and their modules in separate packages.
    parts=$(apt cache depends --important "linux-image-$release" | sed -n "s/.*Depends: \(linux-[a-z]*-$release\)$/\1/p")
    # shellcheck disable=SC2086 # one word a package
    apt get download -q "linux-image-$release" $parts >&2
    for package in ./*.deb; do dpkg -x "$package" files; done
    mkdir -p kernel/lib kernel/initrd
    for file in vmlinuz config; do cp "$(find files -type f \( -name "$file-$release" -o -name "$file" \) -print -quit)" "kernel/$file"; done
    mv "$(find files -type d -path '*/lib/modules' -print -quit)" kernel/lib/
    # depmod would decompress thousands of drivers for hardware that no virtual machine has.
    (cd "kernel/lib/modules/$release/kernel" && rm -rf sound drivers/gpu drivers/media drivers/net/wireless drivers/net/ethernet)
    depmod -b "$PWD/kernel" "$release"
    modprobe -d "$PWD/kernel" -S "$release" -C /dev/null --show-depends -a virtio_pci virtio_blk \
        virtio_net virtio_console virtio_rng virtiofs overlay crc32c ext4 2>/dev/null |
        awk '$1 == "insmod" && !seen[$2]++ { print 100 + NR, $2 }' |
        while read -r number file; do xz -dcf "$file" >"kernel/initrd/$number-$(basename "$file" .xz)"; done
    echo "$release" >kernel/release
    dpkg-deb --field linux-image-*.deb Version >kernel/version
    mv -T kernel "$kernels/$release"
}

mkdir -p "$kernels"
exec 8>"$link.lock"
flock 8
if [ ! -e "$link" ] || { [ "$suite" = unstable ] && [ -z "$(find "$link" -mtime -1)" ]; }; then
    panal_needs depmod:kmod xz:xz-utils
    trap 'rm -rf "$draft"' EXIT
    trap 'exit 130' INT TERM HUP
    rm -rf "$draft"
    mkdir "$draft"
    cd "$draft"
    apt get update -q >&2
    release=$(apt cache search --names-only ^linux-image- | sed -En "s/^linux-image-($pattern-$architecture) .*/\1/p" | sort -V | "$pick" -n 1)
    [ -n "$release" ] || panal_fail "Debian's suite $suite has no kernel $1 for $architecture"
    [ -d "$kernels/$release" ] || unpack
    ln -sfn "$release" "$link"
fi
readlink -f "$link"
