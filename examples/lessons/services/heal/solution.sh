#!/bin/bash
docker kill $(docker ps --quiet --filter name=nginx_server | head -1)
until docker service ps --format '{{.CurrentState}}' nginx_server | grep -q '^Failed'; do sleep 0.5; done
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' nginx_server | grep -c '^Running')" = 10 ]; do sleep 0.5; done
