#!/bin/bash
state() { docker service inspect --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}' nginx_server; }

docker service update --detach --args "nginx -t" nginx_server
until [ "$(state)" = paused ]; do sleep 0.5; done
docker service rollback --detach nginx_server
until [ "$(state)" = rollback_completed ]; do sleep 0.5; done
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' nginx_server | grep -c '^Running')" = 10 ]; do sleep 0.5; done
