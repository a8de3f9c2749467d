# The challenge's three services. `docker compose build` and `push` make the images, `docker stack deploy` runs them in the swarm.
version: "3.8"

services:
  frontend:
    image: 127.0.0.1:5000/frontend:${VERSION:-1}
    build: frontend
    ports:
      - "8080:80"
    networks: [outside]
    deploy:
      replicas: 2
      labels:
        io.panal.https: greetings.test:80

  backend:
    image: 127.0.0.1:5000/backend:${VERSION:-1}
    build:
      context: backend
      args:
        VERSION: ${VERSION:-1}
    environment:
      DATABASE_HOST: database
    secrets: [database-password]
    networks: [outside, inside]
    deploy:
      replicas: 2

  database:
    image: postgres:15
    environment:
      POSTGRES_USER: greetings
      POSTGRES_PASSWORD_FILE: /run/secrets/database-password
    secrets: [database-password]
    configs:
      - source: greetings
        target: /docker-entrypoint-initdb.d/greetings.sql
    volumes:
      - data:/var/lib/postgresql/data
    networks: [inside]
    deploy:
      # The exercise cuts the power of a worker, and a database has to wait for the machine that has its volume.
      placement:
        constraints: [node.role == manager]

networks:
  outside:
  inside:

volumes:
  data:
    labels:
      # When its machine is drained, the volume moves to another one, and the database with it.
      io.panal.volume.move: drain

configs:
  greetings:
    file: database/greetings.sql

secrets:
  database-password:
    file: database/password
