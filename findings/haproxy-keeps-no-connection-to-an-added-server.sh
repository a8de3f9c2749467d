#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): a server that `add server` creates gets a new connection for each client, even with `http-reuse always`.
#
# The same words in the configuration file give a server whose idle connections are kept. The added one has no pool, and nothing says so;
# `pool-max-conn -1 pool-purge-delay 5s` in the command gives it one. HAProxy 3.0.11 treats both alike.
#
# Seen, for four clients one after the other:
#   file: 1 connections
#   added: 4 connections
#   pooled: 1 connections
#
# Needs: Debian 12's apt, python3, curl, and the ports 18000 and 18001.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq -o APT::Sandbox::User=root 'haproxy=2.6.12-*' liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
for package in ./*.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$folder/usr/lib/$(uname -m)-linux-gnu
cat >haproxy.cfg <<'END'
global
    nbthread 1
    stats socket unix@socket level admin
defaults
    mode http
    http-reuse always
    timeout client 9s
    timeout server 9s
    timeout connect 1s
frontend application
    bind 127.0.0.1:18001
    http-request return status 200 content-type text/plain lf-string "%[src_port]\n"
frontend proxy
    bind 127.0.0.1:18000
    use_backend %[path,field(2,/)]
backend file
    server s 127.0.0.1:18001
backend added
backend pooled
END
usr/sbin/haproxy -db -f haproxy.cfg &
until curl -s -o /dev/null 127.0.0.1:18001; do kill -0 $!; sleep 0.1; done
for command in 'add server added/s 127.0.0.1:18001' 'add server pooled/s 127.0.0.1:18001 pool-max-conn -1 pool-purge-delay 5s' \
    'enable server added/s' 'enable server pooled/s'; do
    python3 -c 'import socket, sys; s = socket.socket(socket.AF_UNIX); s.connect("socket"); s.sendall(sys.argv[1].encode() + b"\n"); s.makefile().read()' "$command"
done
for backend in file added pooled; do
    echo "$backend: $(for _ in 1 2 3 4; do curl -s "127.0.0.1:18000/$backend"; done | sort -u | wc -l) connections"
done | tee seen
[ "$(cut -d' ' -f2 seen | xargs)" = '1 4 1' ] || { echo 'this has changed'; exit 1; }
