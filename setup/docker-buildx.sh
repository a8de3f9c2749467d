#!/bin/sh
# docker-buildx.sh DIR: unpacks the docker client and its buildx plugin from Debian's packages once, and links both under DIR without
# installing. Debian 12 has no buildx, so the next release provides the plugin. Prints nothing if both are present.
#
#   DOCKER_CONFIG=DIR/config DIR/usr/bin/docker buildx version
set -eu
. "$(dirname "$0")/host.sh"
mkdir -p "$1"
dir=$(cd "$1" && pwd)
cache=${PANAL_CACHE:-/var/cache/panal}/docker-buildx
mkdir -p "$cache" "$dir/config"
exec 8>"$cache/lock"
flock 8
[ -e "$cache/whole" ] || { panal_unpack_newer "$cache" docker-cli docker-buildx; : >"$cache/whole"; }
[ ! -x "$dir/config/cli-plugins/docker-buildx" ] || exit 0
ln -sfn "$cache/usr" "$dir/usr"
ln -sfn "$dir/usr/libexec/docker/cli-plugins" "$dir/config/cli-plugins"
