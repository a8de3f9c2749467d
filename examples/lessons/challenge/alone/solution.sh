#!/bin/bash
docker exec "$(docker ps --quiet --filter name=challenge_database)" \
    psql --username greetings --command "INSERT INTO greeting VALUES ('it', 'Ciao, mondo')"
