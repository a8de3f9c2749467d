#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): with one map of paths, `map_beg` takes the longest that fits, and `map_dir` the first.
#
# Whoever changes `map_beg` to `map_dir`, so that /api no longer covers /apiary, also changes which route wins, and gets a match in the
# middle of a path too. HAProxy 3.0.11 chooses the same winners.
#
# Seen, with the lines "/api short" and "/api/v2 long":
#   /api/v2/users: map_beg long, map_dir short
#   /shop/api/list: map_beg none, map_dir short
#
# Needs: Debian 12's apt, curl, and port 18000.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq -o APT::Sandbox::User=root 'haproxy=2.6.12-*' liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
for package in ./*.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$folder/usr/lib/$(uname -m)-linux-gnu
printf '/api short\n/api/v2 long\n' >paths.map
cat >haproxy.cfg <<'END'
frontend proxy
    mode http
    timeout client 9s
    bind 127.0.0.1:18000
    http-request return status 200 content-type text/plain lf-string "%[path]: map_beg %[path,map_beg(paths.map,none)], map_dir %[path,map_dir(paths.map,none)]\n"
END
usr/sbin/haproxy -db -f haproxy.cfg &
until curl -s -o /dev/null 127.0.0.1:18000; do kill -0 $!; sleep 0.1; done
curl -s 127.0.0.1:18000/api/v2/users 127.0.0.1:18000/shop/api/list | tee seen
grep -q 'users: map_beg long, map_dir short' seen && grep -q 'list: map_beg none, map_dir short' seen || { echo 'this has changed'; exit 1; }
