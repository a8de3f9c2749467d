#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }
tasks() { docker service ps --filter desired-state=running --format '{{.CurrentState}}' shop 2>/dev/null | grep -c '^Running'; }

[ "$(tasks)" -ge 6 ] || say "$(tasks) of 6 tasks run." "Se ejecutan $(tasks) de 6 tareas."
