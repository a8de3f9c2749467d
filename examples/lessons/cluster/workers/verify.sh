#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

workers=$(docker node ls --filter role=worker --format '{{.Status}}' | grep -c Ready)
[ "$workers" -ge 2 ] ||
    say "The swarm has $workers of 2 workers that are ready." "El swarm tiene $workers de 2 workers listos."
