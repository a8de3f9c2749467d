#!/bin/sh
# Makes the server of `./test release cloud`: a Debian 13 as providers deliver it, with nothing that Panal needs. As root.
#
#   cloud-disk.sh DIRECTORY     writes disk.img, vmlinuz, initrd and the SSH key `key` there, the CA `ca.crt` and `ca.key` that
#                               the server trusts, and two apt repositories: `mirror/main` has what Panal's package needs,
#                               and `mirror/updates` a later libc, HAProxy and containerd
set -eu

here=$(dirname "$(readlink -f "$0")")

if [ "$1" = --inside ]; then
    shift
    apt() { DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends "$@"; }
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
    chmod 755 /usr/sbin/policy-rc.d
    echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
    apt update
    apt install linux-image-cloud-amd64 initramfs-tools zstd udev libpam-systemd openssh-server sudo apparmor ufw curl iproute2 needrestart
    apt clean
    apt satisfy --download-only "$1"
    mkdir /root/main
    mv /var/cache/apt/archives/*.deb /root/main
    # This package replaces /etc/resolv.conf, so it comes last.
    apt install systemd-resolved libnss-resolve libnss-myhostname
    apt clean
    rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists/*
    update-ca-certificates
    ufw allow ssh
    sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
    # As in disk.sh: an emulated CPU needs minutes to compile the other profiles.
    find /etc/apparmor.d -maxdepth 1 -type f ! -name runc ! -name busybox ! -name unprivileged_userns ! -name unix-chkpwd -delete
    printf '[Match]\nName=e*\n[Network]\nDHCP=yes\n' >/etc/systemd/network/50-cloud.network
    systemctl enable systemd-networkd systemd-resolved
    # Ubuntu restarts services without asking since 24.04 (discourse.ubuntu.com/t/44671).
    echo "\$nrconf{restart} = 'a';" >/etc/needrestart/conf.d/automatic.conf
    systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer getty.target
    exit
fi

. "$here/../host.sh"
mkdir -p "$1/mirror/updates"
cd "$1"
root=$PWD/server/root

"$here/../fresh.sh" --debian 13 --boot server true
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj '/CN=Release test' -keyout ca.key -out ca.crt
cp ca.crt "$root/usr/local/share/ca-certificates/release-test.crt"
cp "$here/cloud-disk.sh" "$root/root/"
needs=$(sed -n 's/@LIBRARIES@, //; s/^\(Depends\|Recommends\): //p' "$here/../package/control" | paste -s -d ,)
"$here/../fresh.sh" --boot server sh /root/cloud-disk.sh --inside "$needs"
mv "$root/root/main" mirror/

# download SUITE PACKAGE: adds the package to the updates.
download() (
    export PANAL_NEWER_SUITE="$1"
    state=$PWD/apt/$1
    [ -d "$state" ] || panal_private_apt "$state" get update
    cd mirror/updates && panal_private_apt "$state" get download "$2"
)
# After a point release, the security archive may lack a package. The test then installs the same version again.
for package in libc6 haproxy; do download trixie-security "$package" || download trixie "$package"; done
download forky containerd
for part in main updates; do (cd "mirror/$part" && apt-ftparchive packages . >Packages); done

ssh-keygen -q -t ed25519 -N '' -C release-test -f key
install -D -m 600 key.pub "$root/root/.ssh/authorized_keys"
rm -rf "$root/root/cloud-disk.sh" "$root/root/panal" "$root/root/.m2" "$root/etc/hostname" "$root/var/log/journal"/*
echo 'deb [trusted=yes] http://mirror.example.net/main ./' >"$root/etc/apt/sources.list"
echo '/dev/vda / ext4 errors=remount-ro 0 0' >"$root/etc/fstab"
echo '127.0.0.1 localhost' >"$root/etc/hosts"
ln -sfn ../run/systemd/resolve/stub-resolv.conf "$root/etc/resolv.conf"
cp "$root"/boot/vmlinuz-* vmlinuz
cp "$root"/boot/initrd.img-* initrd
truncate -s 20G disk.img
mke2fs -q -t ext4 -E lazy_itable_init=0,assume_storage_prezeroed=1 -d "$root" disk.img
"$here/../fresh.sh" --rm server
rm -rf apt
