#!/usr/bin/env bash
# Linux 6.1.170 and 6.12.100 (Debian 12): after `mount -o remount,abort`, ext4 is listed as `rw` by both, and 6.12 refuses reads too.
#
# With `errors=remount-ro`, one would guess that an aborted file system is listed as `ro`, and that its files can be rescued. But a monitor that
# reads the mount table sees a writable disk on both kernels. And the same drill means two faults: a read-only disk on 6.1, a dead one on 6.12.
#
# Seen:
#   6.1.0-47: listed as rw; write: Read-only file system; read: rows
#   6.12.100+deb12: listed as rw; write: Input/output error; read: Input/output error
#
# Needs: apt-get (Debian 12, amd64, with its security updates), dpkg, xz, mke2fs, qemu-system-x86_64. Nothing is installed.
set -euo pipefail
PATH=$PATH:/usr/sbin
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq 'busybox-static=1:1.35.0*' linux-image-6.1.0-47-cloud-amd64=6.1.170-3 \
    linux-image-6.12.100+deb12-cloud-amd64=6.12.100-1~deb12u1 2>/dev/null
for package in *.deb; do dpkg -x "$package" files; done
mkdir -p root/{dev,proc,disk} content
cp files/bin/busybox root/
echo rows >content/table
mke2fs -q -t ext4 -d content root/disk.img 8M >/dev/null
cat >root/init <<'SH'
#!/busybox sh
/busybox mount -t proc proc /proc
mount -t devtmpfs dev /dev
insmod /loop.ko
mount -t ext4 -o loop,errors=remount-ro /disk.img /disk
echo "in use" >/disk/other
mount -o remount,abort /disk
result() { "$@" 2>&1 | sed 's/.*: //'; }
echo
echo "listed as $(awk '$2 == "/disk" { print substr($4, 1, 2) }' /proc/mounts); write: $(result mkdir /disk/new); read: $(result cat /disk/table)"
poweroff -f
SH
chmod +x root/init

for release in 6.1.0-47 6.12.100+deb12; do
    xz -dcf "$(find files -path "*/$release-cloud-amd64/*" -name 'loop.ko*')" >root/loop.ko
    (cd root && find . | ./busybox cpio -o -H newc 2>/dev/null) >initrd
    qemu-system-x86_64 -m 256 -nographic -nic none -no-reboot -kernel "files/boot/vmlinuz-$release-cloud-amd64" -initrd initrd \
        -append 'console=ttyS0 loglevel=0 panic=-1' </dev/null | tr -d '\r' | sed -n "s/^listed/$release: &/p"
done | tee seen
diff seen - <<'SEEN' || { echo "this has changed"; exit 1; }
6.1.0-47: listed as rw; write: Read-only file system; read: rows
6.12.100+deb12: listed as rw; write: Input/output error; read: Input/output error
SEEN
