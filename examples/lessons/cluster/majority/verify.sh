#!/bin/bash
#panal: on manager3
say() { echo "en: $1"; echo "es: $2"; exit 1; }

! timeout 10 docker node ls >/dev/null 2>&1 ||
    say "The swarm still has a majority of its managers." "El swarm todavía tiene la mayoría de sus managers."
