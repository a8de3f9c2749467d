#!/bin/bash
docker node update --label-add disk=ssd worker1
docker service create --detach --name on_ssd --replicas 2 --constraint node.labels.disk==ssd nginx
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' on_ssd | grep -c '^Running')" = 2 ]; do sleep 0.5; done
