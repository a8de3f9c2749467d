#!/bin/sh
# docker-buildx.sh DIR: the docker client with its buildx plugin, out of Debian's packages, unpacked under DIR and not installed. Debian 12 has
# no buildx: it comes from the release after it. Prints nothing when it is there.
#
#   DOCKER_CONFIG=DIR/config DIR/usr/bin/docker buildx version
set -eu
. "$(dirname "$0")/host.sh"
mkdir -p "$1"
dir=$(cd "$1" && pwd)
[ ! -x "$dir/config/cli-plugins/docker-buildx" ] || exit 0
panal_unpack_newer "$dir" docker-cli docker-buildx
mkdir -p "$dir/config"
ln -sfn "$dir/usr/libexec/docker/cli-plugins" "$dir/config/cli-plugins"
