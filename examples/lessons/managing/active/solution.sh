#!/bin/bash
docker node update --availability active worker2
docker service update --detach --force --update-parallelism 3 nginx_server
until docker node ps --format '{{.CurrentState}}' worker2 | grep -q '^Running'; do sleep 0.5; done
until [ "$(docker service inspect --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}' nginx_server)" = completed ]; do sleep 0.5; done
