#!/bin/sh
# Unpacks Panal's package for arm64, and all that it needs of Debian 13, as the root of a virtual machine. As root.
# No script of a package runs, and the machine has no systemd: an emulated CPU would need too long for them.
#
#   arm64.sh PACKAGE DIRECTORY
set -eu
umask 022

. "$(dirname "$(readlink -f "$0")")/../host.sh"
package=$(readlink -f "$1")
mkdir -p "$2"
cd "$2"

apt() { panal_private_apt "$PWD/apt" get -o APT::Architecture=arm64 -o APT::Architectures=arm64 "$@"; }
apt update
apt install -y --download-only --no-install-recommends '?essential' busybox-static kmod mawk "$package"
for file in apt/cache/archives/*.deb "$package"; do dpkg-deb --fsys-tarfile "$file" | tar -x --keep-directory-symlink; done
rm -r apt

# What the packages' scripts would have done.
cp usr/share/base-passwd/passwd.master etc/passwd
cp usr/share/base-passwd/group.master etc/group
echo 'haproxy:x:100:101::/var/lib/haproxy:/usr/sbin/nologin' >>etc/passwd
echo 'haproxy:x:101:' >>etc/group
echo '127.0.0.1 localhost' >etc/hosts
touch etc/resolv.conf
cat usr/share/ca-certificates/mozilla/*.crt >etc/ssl/certs/ca-certificates.crt
rm -rf var/run
ln -s /run var/run
ln -s mawk usr/bin/awk
for name in iptables ip6tables; do
    for suffix in '' -save -restore; do ln -s xtables-nft-multi "usr/sbin/$name$suffix"; done
done
