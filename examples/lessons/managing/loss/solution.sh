#!/bin/bash
#panal: fault kill worker1
#panal: on manager1
until [ "$(docker node inspect --format '{{.Status.State}}' worker1)" = down ]; do sleep 0.5; done
until [ "$(docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' nginx_server | grep -v '^worker1 ' | grep -c ' Running')" = 6 ]; do sleep 0.5; done
