#!/bin/bash
#panal: fault kill worker1
#panal: on manager1
until [ "$(docker node inspect --format '{{.Status.State}}' worker1)" = down ]; do sleep 0.5; done
until [ "$(docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' challenge_backend | grep -v '^worker1 ' | grep -c ' Running')" = 4 ]; do sleep 0.5; done
until curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings/fr | grep -q 'Bonjour'; do sleep 0.5; done
