#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

curl --silent --fail --max-time 5 --output /dev/null http://127.0.0.1:5000/v2/ ||
    say "No registry responds at 127.0.0.1:5000." "En 127.0.0.1:5000 no contesta ningún registro."
