#!/bin/bash
docker node update --availability drain worker2
while docker node ps --format '{{.CurrentState}}' worker2 | grep -q '^Running'; do sleep 0.5; done
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' nginx_server | grep -c '^Running')" = 6 ]; do sleep 0.5; done
