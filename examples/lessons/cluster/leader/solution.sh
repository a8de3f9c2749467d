#!/bin/bash
#panal: fault kill manager1
#panal: on manager2
until docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' | grep -q '^manager1 Unreachable'; do sleep 0.5; done
