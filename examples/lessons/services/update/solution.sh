#!/bin/bash
docker service update --detach --env-add COLOUR=blue --update-parallelism 2 nginx_server
until [ "$(docker service inspect --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}' nginx_server)" = completed ]; do sleep 0.5; done
