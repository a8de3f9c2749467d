services:
  web:
    image: web:${VERSION:-1}
    ports: ["8000:80"]
    configs: [page]
    deploy:
      replicas: 3
  db:
    image: db
    secrets: [password]
    deploy:
      placement:
        constraints: [node.role == worker]

configs:
  page:
    content: ${PAGE:-Hello}

secrets:
  password:
    environment: PASSWORD
