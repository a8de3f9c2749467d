#!/bin/bash
#panal: mend kill worker1
#panal: on manager1
until [ "$(docker node inspect --format '{{.Status.State}}' worker1)" = ready ]; do sleep 0.5; done
until [ "$(docker service ps --filter desired-state=running --format '{{.CurrentState}}' on_ssd | grep -c '^Running')" = 2 ]; do sleep 0.5; done
