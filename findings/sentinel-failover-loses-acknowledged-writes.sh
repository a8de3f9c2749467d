#!/usr/bin/env bash
# Redis 7.0.15 (Debian 12): after `SENTINEL FAILOVER` a healthy primary goes on acknowledging writes, and then drops them.
#
# One would guess that a planned failover first stops the old primary's writes, as Redis's own `FAILOVER` does. Sentinel treats it as dead and tells
# it nothing until some seconds after it has announced the new one. `CONFIG SET min-replicas-to-write 99` beforehand closes the gap.
#
# Seen, for a write to the old primary when Sentinel already names the new one:
#   answer: OK, copies afterwards: 0 0
#
# Needs: apt-get (Debian 12), dpkg, the ports 27001 to 27003 of 127.0.0.1. Nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq redis-server redis-tools libjemalloc2 liblzf1 libatomic1 2>/dev/null
for package in *.deb; do dpkg -x "$package" .; done
LD_LIBRARY_PATH="$folder/usr/lib/$(uname -m)-linux-gnu"
export PATH="$folder/usr/bin:$PATH" LD_LIBRARY_PATH

# await TEXT PORT COMMAND...
await() {
    until [[ $(redis-cli -p "${@:2}" 2>&1) = *"$1"* ]]; do
        [ "$SECONDS" -lt 120 ] || { echo "never seen: $*"; exit 2; }
        sleep 0.2
    done
}
redis-server --bind 127.0.0.1 --port 27001 --dbfilename 1.rdb >/dev/null &
redis-server --bind 127.0.0.1 --port 27002 --dbfilename 2.rdb --replicaof 127.0.0.1 27001 >/dev/null &
await link_status:up 27002 info
echo 'sentinel monitor main 127.0.0.1 27001 1' >sentinel.conf
redis-server sentinel.conf --bind 127.0.0.1 --port 27003 --sentinel >/dev/null &
await OK 27003 sentinel failover main
await 27002 27003 sentinel get-master-addr-by-name main
answer=$(redis-cli -p 27001 set row 1)
await link_status:up 27001 info
echo "answer: $answer, copies afterwards: $(redis-cli -p 27001 exists row) $(redis-cli -p 27002 exists row)" | tee seen
[ "$(cat seen)" = "answer: OK, copies afterwards: 0 0" ] || { echo "this has changed"; exit 1; }
