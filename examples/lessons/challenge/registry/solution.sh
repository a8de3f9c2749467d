#!/bin/bash
docker service create --detach --name registry --publish 5000:5000 registry:2
until curl --silent --fail --max-time 5 --output /dev/null http://127.0.0.1:5000/v2/; do sleep 0.5; done
