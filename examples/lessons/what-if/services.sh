#!/bin/bash
# Three services with a task on worker2. Each meets another fate there.
runs() { docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' "$1" | grep -c "^$2.* Running"; }
docker node ls -q | xargs -n 1 docker node update --availability active
docker node update --label-add printer=yes worker2
docker service create --detach --name site --replicas 5 nginx
docker service create --detach --name tickets --constraint node.labels.printer==yes nginx
docker service create --detach --name notes --constraint node.hostname==worker2 --mount src=notes,dst=/notes nginx
until [ "$(runs notes worker2)" = 1 ]; do sleep 0.5; done
# From now on only its volume keeps it there.
docker service update --detach --constraint-rm node.hostname==worker2 notes
until [ "$(runs site '')$(runs tickets worker2)$(runs notes worker2)" = 511 ]; do sleep 0.5; done
