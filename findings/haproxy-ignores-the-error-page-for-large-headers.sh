#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): a request whose cookie does not fit the buffer gets the built-in page, whatever `errorfile 400` says.
#
# The guess was that `errorfile` replaces every 400 that HAProxy makes. It does for a rule's refusal. A request that is too large
# is refused earlier, so its user cannot be told to delete the cookie.
#
# Seen:
#   a rule: Delete your cookies.
#   16 kB: <html><body><h1>400 Bad request</h1>
#
# Needs: Debian 12's apt and curl, and port 18000.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq -o APT::Sandbox::User=root 'haproxy=2.6.12-*' liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
for package in ./*.deb; do dpkg -x "$package" .; done
printf 'HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\nDelete your cookies.\n' >400.http
cat >haproxy.cfg <<'END'
frontend proxy
    mode http
    timeout client 9s
    bind 127.0.0.1:18000
    errorfile 400 400.http
    http-request deny deny_status 400
END
LD_LIBRARY_PATH=$folder/usr/lib/$(uname -m)-linux-gnu usr/sbin/haproxy -db -f haproxy.cfg &
until curl -s -o /dev/null http://127.0.0.1:18000; do kill -0 $!; sleep 0.1; done
{
    echo "a rule: $(curl -s http://127.0.0.1:18000)"
    echo "16 kB: $(curl -s -H "cookie: a=$(printf %016000d 0)" http://127.0.0.1:18000 | head -n 1)"
} | tee seen
grep -q '^a rule: Delete' seen && grep -q '^16 kB: <html>' seen || { echo 'this has changed'; exit 1; }
