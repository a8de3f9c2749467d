# A site that survives the loss of one of three managers. The release test (setup/release-test/failover.py) cuts its power.
# First accept the CA's terms (docs/guides/https.md), and create the secret `backups` (docs/guides/back-up-a-volume.md).
# Then deploy it, and point the domain at a free address of the servers' subnet, which moves to a living server:
#
#   panal stack deploy shop
#   panal address add 192.0.2.10
services:
  web:
    image: nginx
    deploy:
      labels:
        io.panal.https: shop.example.com:80  # every node answers, with a certificate
        io.panal.scale.min: 2
        io.panal.scale.max: 10
        io.panal.scale.requests: 20          # one task for every 20 open requests
  db:
    image: postgres:15
    environment: {POSTGRES_PASSWORD: change-me}
    volumes: ["db:/var/lib/postgresql/data"]

volumes:
  db:
    labels:
      io.panal.volume.standby: 5s            # a copy on a second server
      io.panal.volume.takeover: auto         # which starts when the first one dies
      io.panal.backup.to: backups            # a secret that names an S3 bucket
      io.panal.backup.schedule: "0 3 * * *"
