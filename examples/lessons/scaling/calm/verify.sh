#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }
tasks() { docker service ps --filter desired-state=running --format '{{.CurrentState}}' shop 2>/dev/null | grep -c '^Running'; }

[ "$(tasks)" = 1 ] || say "$(tasks) tasks run, and one is enough." "Se ejecutan $(tasks) tareas, y basta con una."
