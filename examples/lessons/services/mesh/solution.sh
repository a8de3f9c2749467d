#!/bin/bash
#panal: on worker1
curl -s http://127.0.0.1:8000/hello-from-worker1
#panal: on manager1
until docker service logs nginx_server 2>&1 | grep -q 'GET /hello'; do sleep 0.5; done
