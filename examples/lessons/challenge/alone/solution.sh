#!/bin/bash
# The database may be on any manager. A job reaches it from anywhere.
docker service create --detach --name italian --mode replicated-job --network challenge_inside \
    --env PGPASSWORD="$(cat ~/challenge/database/password)" postgres \
    psql --host database --username greetings --command "INSERT INTO greeting VALUES ('it', 'Ciao, mondo')" || exit
until curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings/it | grep -q 'Ciao'; do sleep 0.5; done
docker service rm italian
