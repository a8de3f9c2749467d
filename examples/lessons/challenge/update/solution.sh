#!/bin/bash
set -e
cd ~/challenge
docker build --quiet --build-arg VERSION=2 --tag 127.0.0.1:5000/backend:2 backend
docker push --quiet 127.0.0.1:5000/backend:2
docker service update --detach --update-parallelism 2 --image 127.0.0.1:5000/backend:2 challenge_backend
until [ "$(docker service inspect --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}' challenge_backend)" = completed ]; do sleep 0.5; done
until curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings | grep -q '"version" *: *"2"'; do sleep 0.5; done
