#!/bin/bash
machine=$(docker service ps --filter desired-state=running --format '{{.Node}}' challenge_database)
docker node update --availability drain "$machine" || exit
until docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' challenge_database | grep -v "^$machine " | grep -q ' Running'; do sleep 0.5; done
while docker node ps --format '{{.CurrentState}}' "$machine" | grep -q '^Running'; do sleep 0.5; done
until curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings/es | grep -q 'Hola'; do sleep 0.5; done
