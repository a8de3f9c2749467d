#!/bin/bash
docker service create --detach --name shop --label io.panal.https=shop.test:80 \
  --label io.panal.scale.max=8 --label io.panal.scale.requests=5 --label io.panal.scale.cooldown=10s \
  --config source=shop,target=/etc/nginx/conf.d/default.conf nginx || exit
until curl -sk --resolve shop.test:443:127.0.0.1 https://shop.test/ | grep -q open; do sleep 0.5; done
