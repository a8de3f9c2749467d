#!/bin/bash
docker service scale --detach challenge_backend=4
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' challenge_backend | grep -c '^Running')" = 4 ]; do sleep 0.5; done
