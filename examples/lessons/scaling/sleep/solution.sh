#!/bin/bash
tasks() { docker service ps --filter desired-state=running --format '{{.CurrentState}}' shop 2>/dev/null | grep -c '^Running'; }
docker service update --detach --label-add io.panal.scale.min=0 --label-add io.panal.scale.idle=10s shop || exit
until [ "$(tasks)" = 0 ]; do sleep 0.5; done
