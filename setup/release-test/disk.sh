#!/bin/sh
# Makes what the servers of `./test release` start from: a Debian 13 without Panal and Docker. This host's processor does the
# work, since an emulated one would need an hour for it. As root.
#
#   disk.sh DIRECTORY     writes disk.img, vmlinuz, initrd and the SSH key `key` there, and the same files as the tree `server`.
#                         On the disk ufw is on, in the tree it is off
#
# The kernel is the oldest of Debian 13's series that setup/kernel.sh knows, because servers are seldom up to date.
set -eu

here=$(dirname "$(readlink -f "$0")")
place=$1
root=$place/server/root

if [ "$place" = --inside ]; then
    apt() { DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends "$@"; }
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod 755 /usr/sbin/policy-rc.d
    echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
    apt update
    apt install udev zstd openssh-server sudo apparmor ufw curl iproute2 busybox-static containerd runc restic docker-cli
    ufw allow ssh
    # A hundred profiles are for programs that no server has, and an emulated processor needs minutes to compile them.
    find /etc/apparmor.d -maxdepth 1 -type f ! -name runc ! -name busybox ! -name unprivileged_userns ! -name unix-chkpwd -delete

    # The servers have no internet, and an emulated apt reads Debian's whole list for minutes: their mirror is a directory.
    apt clean
    apt install --download-only nftables procps tini rsync openssl docker.io firewalld haproxy keepalived wireguard-tools wireguard-go curl
    mkdir -p /srv/mirror
    cd /srv/mirror
    for file in /var/cache/apt/archives/*.deb; do
        name=$(dpkg-deb --field "$file" Package).deb
        mv "$file" "$name"
        dpkg-deb --field "$name"
        printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$name" "$(stat -c %s "$name")" "$(sha256sum <"$name" | cut -d ' ' -f 1)"
    done >Packages
    echo 'deb [trusted=yes] file:/srv/mirror ./' >/etc/apt/sources.list
    apt update
    # The virtual machines have what Panal's package needs. server-3 removes some again, and so tests the package's list.
    apt install nftables procps tini rsync openssl
    rm /usr/sbin/policy-rc.d
    systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer getty.target
    exit
fi

"$here/../fresh.sh" --debian 13 --boot "$place/server" true
cp "$0" "$root/root/disk.sh"
"$here/../fresh.sh" --boot "$place/server" sh /root/disk.sh --inside

ssh-keygen -q -t ed25519 -N '' -C release-test -f "$place/key"
install -D -m 600 "$place/key.pub" "$root/root/.ssh/authorized_keys"
printf 'UsePAM no\nMaxSessions 50\n' >"$root/etc/ssh/sshd_config.d/test.conf"
rm -rf "$root/root/disk.sh" "$root/root/panal" "$root/root/.m2" "$root/etc/hostname" "$root/var/log/journal"/*
echo '/dev/vda / ext4 errors=remount-ro 0 0' >"$root/etc/fstab"
echo 'nameserver 198.51.100.1' >"$root/etc/resolv.conf"
printf '%s\n' '127.0.0.1 localhost' '127.0.1.1 fresh' '198.51.100.1 registry.example' \
    '10.107.1.2 server-1' '10.107.2.2 server-2' '10.107.3.2 server-3' >"$root/etc/hosts"

kernel=$("$here/../kernel.sh" 6.12)
cp "$kernel/vmlinuz" "$place/"
cp -a "$kernel/lib/modules" "$root/usr/lib/"
mkdir "$place/initrd.d"
cp "$root/usr/bin/busybox" "$kernel"/initrd/* "$place/initrd.d/"
# Panal must get this module loaded itself.
rm "$place"/initrd.d/*-overlay.ko
# The variables come from the kernel's command line.
cat >"$place/initrd.d/init" <<'INIT'
#!/busybox sh
/busybox mkdir -p /root /proc
/busybox mount -t proc proc /proc
mount -t devtmpfs devtmpfs /dev
for module in /*.ko; do insmod "$module"; done
ip address add "$address/24" dev eth0 && ip link set eth0 up && ip route add default via "$gateway"
[ -z "$lan" ] || { ip address add "$lan/24" dev eth1 && ip link set eth1 up; }
mount -t ext4 /dev/vda /root
mount --move /dev /root/dev
exec switch_root /root /sbin/init
INIT
chmod 755 "$place/initrd.d/init"
(cd "$place/initrd.d" && find . | ./busybox cpio -o -H newc) >"$place/initrd"
sed -i 's/^ENABLED=.*/ENABLED=yes/' "$root/etc/ufw/ufw.conf"
truncate -s 10G "$place/disk.img"
mke2fs -q -t ext4 -E lazy_itable_init=0,assume_storage_prezeroed=1 -d "$root" "$place/disk.img"
sed -i 's/^ENABLED=.*/ENABLED=no/' "$root/etc/ufw/ufw.conf"
rm -rf "$root/usr/lib/modules" "$root/etc/fstab"
