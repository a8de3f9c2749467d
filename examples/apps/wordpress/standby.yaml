# With three managers, the blog survives the loss of its server, and loses about a minute of posts and uploads.
#
#   SITE=blog.example.com panal stack deploy -c compose.yaml -c standby.yaml blog
volumes:
  uploads: &standby
    labels:
      io.panal.volume.move: drain
      io.panal.volume.standby: ${STANDBY:-60s}
      io.panal.volume.takeover: auto
  db: *standby
