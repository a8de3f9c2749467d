# Three Redis servers, and three Sentinels that choose the primary. Clients in the network redis_default ask `sentinel` for `main`.
#
#   openssl rand -hex 16 | docker secret create redis_password -
#   panal stack deploy redis
x-member: &member
  image: redis:7
  user: redis
  entrypoint: [bash, /member.sh]
  secrets: [redis_password]
  configs: [{source: member, target: /member.sh}]

services:
  server:
    <<: *member
    hostname: "redis-{{.Task.Slot}}"
    command: [server]
    healthcheck:
      test: bash /member.sh check-server
      # A new replica first gets a copy of all data.
      start_period: 1h
    volumes: ["data:/data"]
    stop_grace_period: 30s
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      labels:
        io.panal.max-unavailable: "1"
        io.panal.pre-stop: bash /member.sh hand-over

  sentinel:
    <<: *member
    hostname: "sentinel-{{.Task.Slot}}"
    command: [sentinel]
    healthcheck:
      test: bash /member.sh check-sentinel
      start_period: 1h
    volumes: ["sentinel:/data"]
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      labels:
        io.panal.max-unavailable: "1"

volumes:
  data:
    name: "redis_data_{{.Task.Slot}}"
  sentinel:
    name: "redis_sentinel_{{.Task.Slot}}"

networks:
  default: {attachable: true}

configs:
  member: {file: ./member.sh}

secrets:
  redis_password: {external: true}
