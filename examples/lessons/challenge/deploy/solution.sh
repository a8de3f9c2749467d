#!/bin/bash
docker stack deploy --compose-file ~/challenge/compose.yaml challenge || exit
until curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings/es | grep -q 'Hola'; do sleep 0.5; done
