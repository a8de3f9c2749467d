#!/bin/sh
# The registry's entry point: a configuration file or the program's own words may follow.
set -e
case "${1:-}" in
    *.yml | *.yaml) exec registry serve "$@" ;;
    serve | garbage-collect | help | -*) exec registry "$@" ;;
esac
exec "$@"
