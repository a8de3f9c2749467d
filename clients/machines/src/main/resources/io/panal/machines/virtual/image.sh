#!/bin/sh
# Makes the disk of a virtual machine: Debian 12 with what Panal's package needs, a server of SSH, and nothing of its own yet.
# Who it is and where, each machine is told by its kernel's command line. As root.
#
#   image.sh DIRECTORY     writes disk.img, vmlinuz and initrd there
#
# DEBIAN_MIRROR names another mirror than Debian's own.
set -eu

directory=$1
root=$directory/work
clean() {
    # debootstrap may have been stopped with it mounted.
    ! grep -qs " $root/proc " /proc/mounts || umount -l "$root/proc"
    rm -rf --one-file-system "$root"
}
trap clean EXIT
trap 'exit 130' INT TERM
clean
mkdir -p "$root"

packages=systemd,systemd-sysv,dbus,udev,initramfs-tools,zstd,openssh-server,sudo,ca-certificates,openssl
packages=$packages,containerd,runc,nftables,iproute2,iptables,procps,util-linux,mount,tini,rsync,restic,haproxy,keepalived,wireguard-tools,wireguard-go,e2fsprogs
debootstrap --variant=minbase --include="$packages" bookworm "$root" ${DEBIAN_MIRROR:-} >"$directory/image.log" 2>&1 || {
    tail -n 5 "$directory/image.log" >&2
    exit 1
}
# The kernel comes after that, since what it starts with is to hold the drivers of virtual disks only: it is a fifth so large.
printf 'MODULES=list\nRESUME=none\n' >"$root/etc/initramfs-tools/conf.d/panal"
printf '%s\n' virtio_pci virtio_blk virtio_scsi ahci sd_mod ext4 >>"$root/etc/initramfs-tools/modules"
cp -L /etc/resolv.conf "$root/etc/resolv.conf"
chroot "$root" env DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install linux-image-amd64 \
    >>"$directory/image.log" 2>&1 || {
    tail -n 5 "$directory/image.log" >&2
    exit 1
}

# The daemon starts its own HAProxy.
chroot "$root" systemctl disable haproxy >>"$directory/image.log" 2>&1

# Each machine makes its own.
rm -f "$root"/etc/ssh/ssh_host_* "$root/etc/machine-id" "$root/etc/hostname"
: >"$root/etc/machine-id"
echo 'LABEL=panal / ext4 errors=remount-ro 0 1' >"$root/etc/fstab"
printf '127.0.0.1 localhost\n::1 localhost\n' >"$root/etc/hosts"

cat >"$root/usr/local/sbin/panal-machine" <<'END'
#!/bin/sh
# Gives this machine the name, address and key that its kernel was told: panal.WHAT=VALUE.
set -eu
told() { tr ' ' '\n' </proc/cmdline | sed -n "s/^panal\.$1=//p"; }
name=$(told name)
mkdir -p /run/systemd/network /root/.ssh
cat >/run/systemd/network/10-panal.network <<NETWORK
[Match]
MACAddress=$(told hardware)
[Network]
Address=$(told address)
$(told gateway | sed -n 's/^./Gateway=&/p')
NETWORK
printf '[Match]\nType=ether\n[Network]\nDHCP=ipv4\n' >/run/systemd/network/20-others.network
told resolvers | tr , '\n' | sed 's/^/nameserver /' >/etc/resolv.conf
# What it is called later on is its own.
[ -e /etc/hostname ] || { echo "$name" >/etc/hostname; echo "127.0.1.1 $name" >>/etc/hosts; hostname "$name"; }
echo "ssh-ed25519 $(told key) panal" >/root/.ssh/authorized_keys
ssh-keygen -A >/dev/null
resize2fs "$(findmnt --noheadings --output SOURCE /)" >/dev/null 2>&1 || echo "the disk keeps its size"
END
chmod 755 "$root/usr/local/sbin/panal-machine"
cat >"$root/etc/systemd/system/panal-machine.service" <<'END'
[Unit]
Description=Name, address and key of this machine
DefaultDependencies=no
After=systemd-remount-fs.service systemd-tmpfiles-setup.service
Before=network-pre.target systemd-networkd.service ssh.service
Wants=network-pre.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/panal-machine
[Install]
WantedBy=sysinit.target
END
chroot "$root" systemctl --quiet enable panal-machine.service systemd-networkd.service ssh.service >>"$directory/image.log" 2>&1
chroot "$root" apt-get clean
# A kernel that waits for nobody: there is one disk.
cp "$root"/boot/vmlinuz-* "$directory/vmlinuz"
cp "$root"/boot/initrd.img-* "$directory/initrd"

rm -f "$directory/disk.img.new"
truncate -s 4G "$directory/disk.img.new"
mke2fs -q -F -t ext4 -L panal -d "$root" "$directory/disk.img.new"
mv "$directory/disk.img.new" "$directory/disk.img"
