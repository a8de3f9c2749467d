# WordPress with MariaDB behind a route. Posts and uploads move with their services when you drain a node.
#
#   openssl rand -hex 16 | docker secret create blog_database -
#   printf 'your password' | docker secret create blog_admin -
#   SITE=blog.example.com panal stack deploy blog
services:
  web:
    # The image makes new keys for cookies in each task, which signs users out, unless WORDPRESS_AUTH_KEY and its siblings are set.
    image: wordpress:6
    depends_on:
      db: {condition: service_healthy}
    # Once for each version, before its first task starts.
    pre_start:
      - command: [docker-ensure-installed.sh, php, /migrate.php]
    environment:
      SITE: ${SITE:-blog.test}
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/blog_database
      WORDPRESS_CONFIG_EXTRA: ${WORDPRESS_CONFIG_EXTRA:-}
    secrets: [blog_database, blog_admin]
    volumes:
      - uploads:/var/www/html/wp-content/uploads
      - ./migrate.php:/migrate.php:ro
    deploy:
      restart_policy: {condition: on-failure}
      update_config: {failure_action: rollback}
      labels:
        io.panal.https: ${SITE:-blog.test}:80

  db:
    image: mariadb:10.11
    environment:
      MARIADB_RANDOM_ROOT_PASSWORD: "yes"
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD_FILE: /run/secrets/blog_database
    secrets: [blog_database]
    healthcheck:
      test: mariadb -h 127.0.0.1 -u wordpress -p"$$(cat /run/secrets/blog_database)" -e 'select 1'
      start_period: 2m
      start_interval: 1s
    volumes: ["db:/var/lib/mysql"]
    stop_grace_period: 1m
    deploy:
      restart_policy: {condition: on-failure}

volumes:
  uploads:
    labels: {io.panal.volume.move: drain}
  db:
    labels: {io.panal.volume.move: drain}

secrets:
  blog_database: {external: true}
  blog_admin: {external: true}
