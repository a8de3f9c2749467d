#!/bin/bash
# The web server that the lesson moves about; it may be there from the lesson before.
docker service inspect nginx_server >/dev/null 2>&1 ||
    docker service create --detach --name nginx_server --publish 8000:80 nginx
docker service scale --detach nginx_server=6
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' nginx_server | grep -c '^Running')" = 6 ]; do sleep 0.5; done
