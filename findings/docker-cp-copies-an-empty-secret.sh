#!/usr/bin/env bash
# Docker 20.10.24 (Debian 12): `docker cp` of a task's secret ends with status 0, and the copy is empty.
#
# Whoever saves a swarm's secrets this way before removing the swarm has saved nothing. `docker exec` with `cat` gives the bytes.
#
# Seen:
#   docker exec cat:  11 bytes
#   docker cp:        0 bytes, status 0
#
# Needs: root, apt-get (Debian 12), dpkg, runc, iproute2, iptables, busybox-static. Runs a daemon of its own in a temporary folder
# and its own network namespace; nothing is installed.
set -euo pipefail
docker=20.10.24+dfsg1-1+deb12u1+b6 containerd=1.6.20~ds1-1+deb12u3
[ "$(id -u)" -eq 0 ] || { echo "needs root: it starts a daemon"; exit 2; }
folder=$(mktemp -d)
daemon=
finish() {
    [ -z "$daemon" ] || { docker swarm leave --force >/dev/null 2>&1 || true; kill "$daemon" 2>/dev/null || true; wait "$daemon" || true; }
    rm -rf "$folder"
}
trap finish EXIT
chmod 755 "$folder"
(cd "$folder" && apt-get download -qq "docker.io=$docker" "containerd=$containerd" 2>/dev/null && for package in *.deb; do dpkg -x "$package" .; done)
export PATH="$folder/usr/sbin:$folder/usr/bin:$PATH:/usr/sbin" DOCKER_CONFIG="$folder/config" DOCKER_HOST="unix://$folder/socket"
unshare --net --mount sh -c 'ip link set lo up && exec "$@"' sh \
    dockerd --data-root "$folder/data" --exec-root "$folder/exec" --pidfile "$folder/pid" -H "$DOCKER_HOST" --iptables=false >"$folder/log" 2>&1 &
daemon=$!
until docker version >/dev/null 2>&1; do kill -0 "$daemon" || { tail -n 3 "$folder/log"; exit 1; }; sleep 0.2; done

tar -C "$(dirname "$(command -v busybox)")" -c busybox | docker import - plain >/dev/null
docker swarm init --advertise-addr 127.0.0.1 >/dev/null
printf 'a few words' | docker secret create words - >/dev/null
timeout 60 docker service create -q --no-resolve-image --name reader --stop-grace-period 1s --secret words plain /busybox sleep 600 >/dev/null
task=$(docker ps -q)
read=$(docker exec "$task" /busybox cat /run/secrets/words | wc -c)
status=0
docker cp "$task:/run/secrets/words" "$folder/copy" || status=$?
copied=$(wc -c <"$folder/copy")
echo "docker exec cat:  $read bytes"
echo "docker cp:        $copied bytes, status $status"
[ "$read $copied $status" = '11 0 0' ] || { echo "this has changed"; exit 1; }
