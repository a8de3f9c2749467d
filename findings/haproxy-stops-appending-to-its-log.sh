#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): with `log stdout` and `>>file` it writes over what the file has.
#
# With its first line the descriptor becomes non-blocking, and loses O_APPEND. HAProxy then writes from the file's beginning.
# After a truncation, as by logrotate, it writes at its old position, behind a hole. A pipe into `cat >>file` avoids both.
#
# Seen, in a file that had the line "the log of yesterday":
#   /today
#    of yesterday
#
# Needs: Debian 12's apt, curl, and port 18000.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq -o APT::Sandbox::User=root 'haproxy=2.6.12-*' liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
for package in ./*.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$folder/usr/lib/$(uname -m)-linux-gnu
cat >haproxy.cfg <<'END'
frontend proxy
    mode http
    timeout client 9s
    bind 127.0.0.1:18000
    log stdout format raw local0
    log-format %HP
    http-request return status 200
END
echo 'the log of yesterday' >access.log
usr/sbin/haproxy -db -f haproxy.cfg >>access.log &
until curl -s 127.0.0.1:18000/today; do kill -0 $!; sleep 0.1; done
until grep -q today access.log; do sleep 0.1; done
cat access.log
[ "$(head -n 1 access.log)" = /today ] || { echo 'this has changed'; exit 1; }
