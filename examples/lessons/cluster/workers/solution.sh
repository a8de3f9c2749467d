#!/bin/bash
#panal: on worker1
docker swarm join --token {{TOKEN = manager1: docker swarm join-token -q worker}} {{ADDRESS = manager1: hostname -i}}:2377
#panal: on worker2
docker swarm join --token {{TOKEN = manager1: docker swarm join-token -q worker}} {{ADDRESS = manager1: hostname -i}}:2377
#panal: on manager1
until [ "$(docker node ls --format '{{.Status}}' | grep -c Ready)" = 5 ]; do sleep 0.5; done
