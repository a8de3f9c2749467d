#!/bin/bash
say() { echo "en: $1"; echo "es: $2"; exit 1; }

docker service inspect shop 2>/dev/null | grep -q io.panal.scale.max ||
    say "There is no service shop with a maximum yet." "Aún no hay un servicio shop con un máximo."
curl -sk --resolve shop.test:443:127.0.0.1 https://shop.test/ | grep -q open ||
    say "The shop does not respond yet." "La tienda aún no responde."
