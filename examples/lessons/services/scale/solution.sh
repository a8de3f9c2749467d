#!/bin/bash
docker service scale --detach nginx_server=10
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' nginx_server | grep -c '^Running')" = 10 ]; do sleep 0.5; done
