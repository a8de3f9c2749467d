#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): a backend's `option abortonclose` misses a client that leaves while the server hangs, unless the frontend inherits it too.
#
# It is an option of backends, and in a frontend HAProxy warns that it is "ignored". From `defaults` it reaches the frontend all the same,
# and only then does a request of HTTP/1.1 end with its client. Otherwise the log has no line of it while the server hangs.
#
# Seen, two seconds after the client has left:
#   backend: 0 lines
#   defaults: 1 lines
#
# Needs: Debian 12's haproxy, python3, curl, and the ports 18000 to 18002.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
cat >haproxy.cfg <<'END'
defaults plain
    mode http
    timeout client 1m
    timeout server 1m
    timeout connect 1s
    monitor-uri /ready
    log-format "%HP %ts"
    default_backend hanging
backend hanging from plain
    option abortonclose
    server s 127.0.0.1:18002
frontend one from plain
    bind 127.0.0.1:18000
    log stdout format raw local0
defaults aborting from plain
    option abortonclose
frontend other from aborting
    bind 127.0.0.1:18001
    log stdout format raw local0
END
python3 -c 'import socket, time; s = socket.create_server(("127.0.0.1", 18002)); open("listens", "w"); time.sleep(60)' &
haproxy -db -f haproxy.cfg >log &
until [ -e listens ] && curl -s -o /dev/null 127.0.0.1:18000/ready; do kill -0 $!; sleep 0.1; done
curl -s -m 1 127.0.0.1:18000/backend 127.0.0.1:18001/defaults || :
sleep 2
for place in backend defaults; do echo "$place: $(grep -c "/$place CH" log) lines"; done | tee seen
[ "$(cut -d' ' -f2 seen | xargs)" = '0 1' ] || { echo 'this has changed'; exit 1; }
