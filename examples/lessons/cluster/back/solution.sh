#!/bin/bash
#panal: mend kill manager1
#panal: mend kill manager2
#panal: on manager3
until [ "$(docker node ls --format '{{.Status}} {{.ManagerStatus}}' | grep -cE '^Ready (Leader|Reachable)')" = 3 ]; do sleep 0.5; done
until [ "$(docker node ls --format '{{.Status}}' | grep -c '^Ready')" = 5 ]; do sleep 0.5; done
