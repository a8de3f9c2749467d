#!/bin/bash
tasks() { docker service ps --filter desired-state=running --format '{{.CurrentState}}' shop 2>/dev/null | grep -c '^Running'; }
pkill -x curl
until [ "$(tasks)" = 1 ]; do sleep 0.5; done
