#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }
runs() { docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' "$1" | grep -c "^$2.* Running"; }

[ "$(runs tickets '')$(runs notes '')" = 11 ] ||
    say "tickets and notes do not both run yet." "tickets y notes todavía no se ejecutan los dos."
panal node what-if worker2 >/dev/null ||
    say "worker2 is still a single point of failure." "worker2 sigue siendo un punto único de fallo."
