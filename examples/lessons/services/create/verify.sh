#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

docker service inspect nginx_server >/dev/null 2>&1 ||
    say "There is no service nginx_server." "No hay ningún servicio nginx_server."
docker service ps --filter desired-state=running --format '{{.CurrentState}}' nginx_server | grep -q '^Running' ||
    say "The service is there, but no task of it runs yet." "El servicio está, pero todavía no se ejecuta ninguna tarea suya."
curl --silent --fail --max-time 5 --output /dev/null http://127.0.0.1:8000/ ||
    say "Nothing responds at port 8000: is it published?" "No contesta nadie en el puerto 8000: ¿está publicado?"
