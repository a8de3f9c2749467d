#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

managers=$(docker node ls --filter role=manager --format '{{.ManagerStatus}}' | grep -cE 'Leader|Reachable')
[ "$managers" -ge 3 ] ||
    say "The swarm has $managers of 3 managers." "El swarm tiene $managers de 3 managers."
