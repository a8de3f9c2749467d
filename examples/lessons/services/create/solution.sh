#!/bin/bash
docker service create --detach --name nginx_server --publish 8000:80 nginx
until curl --silent --fail --max-time 5 --output /dev/null http://127.0.0.1:8000/; do sleep 0.5; done
