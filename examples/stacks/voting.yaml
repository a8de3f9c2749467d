# Docker's voting example: two web pages, a queue, a worker and a database.
name: voting

services:
  vote:
    image: dockersamples/examplevotingapp_vote
    ports: ["8080:80"]
    networks: [front]
    deploy: {replicas: 2, update_config: {parallelism: 1, order: start-first}}

  result:
    image: dockersamples/examplevotingapp_result
    ports: ["8081:80"]
    networks: [back]
    depends_on: {db: {condition: service_healthy}}

  worker:
    image: dockersamples/examplevotingapp_worker
    networks: [front, back]
    depends_on:
      db: {condition: service_healthy}
      redis: {condition: service_healthy}
    deploy: {restart_policy: {condition: on-failure, delay: 5s, max_attempts: 10, window: 2m}}

  redis:
    image: redis:8
    networks: [front]
    healthcheck: {test: redis-cli ping, interval: 5s}

  db:
    image: postgres:17
    environment: {POSTGRES_USER: postgres, POSTGRES_PASSWORD: postgres}
    networks: [back]
    volumes: [votes:/var/lib/postgresql/data]
    healthcheck: {test: pg_isready -U postgres, interval: 5s, start_period: 1m}

networks: {front: , back: }
volumes: {votes: }
