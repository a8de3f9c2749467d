#!/bin/bash
tasks() { docker service ps --filter desired-state=running --format '{{.CurrentState}}' shop 2>/dev/null | grep -c '^Running'; }
setsid -f curl -sk --resolve shop.test:443:127.0.0.1 --parallel --parallel-max 30 'https://shop.test/slow?[1-20000]' >/dev/null 2>&1
until [ "$(tasks)" -ge 6 ]; do sleep 0.5; done
