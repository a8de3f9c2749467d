#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): `retries` waits a second between attempts at a closed TCP port, but not at all at a Unix socket without a listener.
#
# So retries bridge a short restart of a server on TCP, but not of a server on a Unix socket: its clients get 503 at once.
#
# Seen:
#   tcp: status 503 after 3 s
#   unix: status 503 after 0 s
#
# Needs: Debian 12's apt and curl, python3, and a closed port 18001.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq -o APT::Sandbox::User=root 'haproxy=2.6.12-*' liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
for package in ./*.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$folder/usr/lib/$(uname -m)-linux-gnu
# The socket's file stays, as it does after a server's crash.
python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("shop.sock")'
cat >haproxy.cfg <<END
defaults
    mode http
    retries 3
    timeout client 9s
    timeout connect 9s
    timeout server 9s
listen tcp
    bind unix@$folder/tcp.sock
    server shop 127.0.0.1:18001
listen unix
    bind unix@$folder/unix.sock
    monitor-uri /ready
    server shop unix@$folder/shop.sock
END
usr/sbin/haproxy -db -f haproxy.cfg &
until curl -sf -o /dev/null --noproxy '*' --unix-socket unix.sock http://shop/ready; do kill -0 $!; sleep 0.1; done
for family in tcp unix; do
    curl -s -o /dev/null --noproxy '*' --unix-socket "$family.sock" -w '%{http_code} %{time_total}\n' http://shop/ |
        awk -v family="$family" '{ printf "%s: status %s after %.0f s\n", family, $1, $2 }'
done | tee seen
[ "$(cut -d ' ' -f 3,5 seen | xargs)" = '503 3 503 0' ] || { echo 'this has changed'; exit 1; }
