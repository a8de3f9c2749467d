#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

second=$(docker service ps --filter desired-state=running --format '{{.Image}} {{.CurrentState}}' challenge_backend | grep -c 'backend:2.* Running')
[ "$second" -ge 4 ] ||
    say "$second of 4 backends are of version 2." "$second de 4 backends son de la versión 2."
curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings | grep -q '"version" *: *"2"' ||
    say "The application does not respond as version 2." "La aplicación no contesta como versión 2."
