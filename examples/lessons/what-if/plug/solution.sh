#!/bin/bash
#panal: fault kill worker2
#panal: on manager1
runs() { docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' "$1" | grep -c "^$2.* Running"; }
until [ "$(docker node inspect --format '{{.Status.State}}' worker2)" = down ] && [ "$(runs site '')" = 5 ]; do sleep 0.5; done
