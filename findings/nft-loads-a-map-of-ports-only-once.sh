#!/usr/bin/env bash
# nftables 1.0.6 (Debian 12): a file with a map of `th dport` and a rule for TCP loads once, and is refused the second time.
#
# `th dport` is the port of any protocol, so one would guess that it is the right word for a map that TCP and UDP share, and that a file
# which nft has loaded can be loaded again. When the map exists already, nft takes its declaration from the kernel and finds that "tcp" and
# "th" contradict each other. The message names no line. With `tcp dport` in the declaration both loads work.
#
# Seen:
#   typeof th dport:   first: loaded   second: Error: conflicting protocols specified: tcp vs. th
#   typeof tcp dport:  first: loaded   second: loaded
#
# Needs: root, apt-get (Debian 12), dpkg, a kernel with nf_tables. Works in a network namespace of its own; nothing is installed.
set -euo pipefail
[ "$(id -u)" -eq 0 ] || { echo "needs root: it loads rules"; exit 2; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq nftables=1.0.6-2+deb12u2 libnftables1=1.0.6-2+deb12u2 libnftnl11=1.2.4-2 libmnl0=1.0.4-3 libjansson4=2.14-2 \
    libxtables12=1.8.9-2 libedit2=3.1-20221030-2 libbsd0=0.11.7-2 2>/dev/null
for package in *.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH="$folder/usr/lib/$(uname -m)-linux-gnu:$folder/lib/$(uname -m)-linux-gnu" PATH="$folder/usr/sbin:$PATH"

load() { if nft -f rules >said 2>&1; then echo loaded; else grep -om 1 'Error: .*' said; fi; }
twice() {
    cat >rules <<NFT
table ip ports {
	map published {
		typeof $1 dport : ip daddr . $1 dport
		elements = { 80 : 10.0.0.2 . 8080 }
	}
	chain arriving {
		type nat hook prerouting priority dstnat;
		dnat ip to tcp dport map @published
	}
}
NFT
    unshare --net bash -c "$(declare -f load)"'; echo "first: $(load)   second: $(load)"'
}
any=$(twice th)
tcp=$(twice tcp)
echo "typeof th dport:   $any"
echo "typeof tcp dport:  $tcp"
[[ $any = "first: loaded   second: Error: conflicting protocols"* && $tcp = "first: loaded   second: loaded" ]] || { echo "this has changed"; exit 1; }
