#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

# The machines where the database runs or ran.
drained=$(docker service ps --format '{{.Node}}' challenge_database |
    grep -Fx -m 1 -f <(docker node ls --format '{{.Hostname}} {{.Availability}}' | sed -n 's/ Drain$//p'))
[ -n "$drained" ] ||
    say "The database's machine is not drained." "La máquina de la base de datos no está en drain."
docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' challenge_database | grep -v "^$drained " | grep -q ' Running' ||
    say "The database does not run on another machine yet." "La base de datos todavía no se ejecuta en otra máquina."
# A database with an empty volume would begin again with the six greetings of greetings.sql.
languages=$(curl --silent --max-time 8 http://127.0.0.1:8080/api/greetings | grep -o '"language"' | wc -l)
[ "$languages" -gt 0 ] ||
    say "The application does not greet yet." "La aplicación todavía no saluda."
[ "$languages" -ge 7 ] ||
    say "Your greeting of the step before is missing." "Falta tu saludo del paso anterior."
