#!/bin/bash
docker node promote worker2
until docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | grep -qE '^worker2 (Leader|Reachable)'; do sleep 0.5; done
docker node demote manager3
while docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | grep -qE '^manager3 +[A-Z]'; do sleep 0.5; done
