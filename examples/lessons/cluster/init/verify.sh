#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

[ "$(docker info --format '{{.Swarm.ControlAvailable}}')" = true ] ||
    say "manager1 does not manage a swarm yet." "manager1 todavía no dirige ningún swarm."
