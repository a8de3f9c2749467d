#!/bin/bash
runs() { docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' "$1" | grep -c "^$2.* Running"; }
docker node update --label-add printer=yes manager2
docker service update --detach --mount-add src=notes,dst=/notes,volume-label=io.panal.volume.standby=10s,volume-label=io.panal.volume.takeover=auto notes
until [ "$(docker service inspect --format '{{.UpdateStatus.State}}' notes)" = completed ]; do sleep 0.5; done
until panal node what-if worker2 >/dev/null && [ "$(runs notes '')" = 1 ]; do sleep 0.5; done
