#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }
runs() { docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' "$1" | grep -c "^$2.* Running"; }

[ "$(docker node inspect --format '{{.Status.State}}' worker2)" = down ] ||
    say "The managers still hear worker2." "Los managers todavía oyen a worker2."
[ "$(runs site '')$(runs tickets '')$(runs notes '')" = 500 ] ||
    say "The tasks are not yet where the forecast said." "Las tareas todavía no están donde dijo el pronóstico."
