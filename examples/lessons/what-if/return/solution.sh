#!/bin/bash
#panal: mend kill worker2
#panal: on manager1
runs() { docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' "$1" | grep -c "^$2.* Running"; }
until [ "$(runs tickets '')$(runs notes worker2)" = 11 ]; do sleep 0.5; done
