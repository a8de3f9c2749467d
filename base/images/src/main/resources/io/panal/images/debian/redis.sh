#!/bin/bash
# Redis's entry point. As in the public image, options or a configuration file may follow, and the server runs as the user redis.
set -eu

case ${1:-} in
    -* | *.conf) set -- redis-server "$@" ;;
esac
[ "${1:-}" = redis-server ] || exec "$@"

if [ "$(id -u)" = 0 ]; then
    chown -R redis .
    exec setpriv --reuid=redis --regid=redis --clear-groups "$0" "$@"
fi
umask 0077
# The public image's Redis is compiled with this default.
case ${2:---} in
    --version | --help) ;;
    --*) set -- redis-server --protected-mode no "${@:2}" ;;
esac
exec "$@"
