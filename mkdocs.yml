# The manual. ./panal manual builds it; docs/decisions/manual.md says what belongs where.
site_name: Panal
site_dir: target/manual
strict: true
use_directory_urls: false
hooks: [setup/manual/hooks.py]
theme:
  name: material
  custom_dir: setup/manual/theme
  font: false
  icon: {logo: material/hexagon-multiple}
  palette: {primary: amber, accent: deep orange}
  features: [navigation.tabs, navigation.sections, search.highlight, content.code.copy]
extra: {generator: false, homepage: index.html}
extra_css: [manual.css]
plugins: [search]
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: {permalink: true, toc_depth: 3}

nav:
  - Start:
      - index.md
      - start/lab.md
      - start/challenge.md
      - start/playground.md
      - start/servers.md
      - start/production.md
  - Guides:
      - Applications:
          - guides/deploy-a-stack.md
          - guides/rotate-a-secret.md
          - guides/troubleshoot.md
          - guides/share-images.md
          - guides/scale.md
          - guides/schedule-a-job.md
      - HTTPS:
          - guides/https.md
          - guides/certificates.md
          - guides/protect-a-route.md
      - Data:
          - guides/database.md
          - guides/move-a-volume.md
          - guides/standby.md
          - guides/galera.md
          - guides/redis.md
          - guides/back-up-a-volume.md
          - guides/patroni.md
          - guides/shop.md
      - Servers:
          - guides/add-a-server.md
          - guides/maintenance.md
          - guides/remove-a-server.md
          - guides/upgrade.md
      - Monitoring:
          - guides/dashboard.md
          - guides/alerts.md
          - guides/prometheus.md
      - Security:
          - guides/users.md
          - guides/close-a-port.md
          - guides/wireguard.md
          - guides/external-ca.md
      - Recovery:
          - guides/lost-node.md
          - guides/lost-quorum.md
          - guides/damaged-files.md
          - guides/disaster-recovery.md
      - Migration:
          - guides/migrate-from-docker.md
          - guides/migrate-from-compose.md
          - guides/migrate-from-traefik.md
      - Teaching:
          - guides/teach-a-class.md
          - guides/write-lessons.md
  - Concepts:
      - concepts/swarm.md
      - concepts/services.md
      - concepts/networks.md
      - concepts/routes.md
      - concepts/volumes.md
      - concepts/problems.md
      - concepts/glossary.md
  - Reference:
      - Lists:
          - reference/commands.md
          - reference/labels.md
          - reference/problems.md
          - reference/events.md
          - reference/metrics.md
          - Compose files: reference/compose.md
          - Daemon settings: reference/daemon.md
          - API fields: reference/api.md
      - What to expect:
          - reference/limits.md
          - reference/differences.md
          - reference/security.md
          - performance.md
          - reference/changelog.md
      - Applications:
          - reference/stacks.md
          - reference/export.md
          - reference/sops.md
          - reference/services.md
          - reference/scaling.md
          - reference/builder.md
          - reference/routes.md
          - reference/addresses.md
          - reference/guards.md
          - reference/traefik.md
          - reference/volumes.md
          - reference/fence.md
          - reference/standby.md
          - reference/carry.md
          - reference/backups.md
          - reference/networking.md
      - Operations:
          - reference/packages.md
          - reference/kernels.md
          - reference/selftest.md
          - reference/joining.md
          - reference/nodes.md
          - reference/what-if.md
          - reference/firewalls.md
          - reference/alerts.md
          - reference/dashboard.md
          - reference/roles.md
          - reference/api-rights.md
          - reference/external-ca.md
          - reference/migration.md
      - Lab and playground:
          - reference/machines.md
          - reference/playground.md
          - reference/play-api.md
          - reference/lessons.md
  - Internals:
      - internals/index.md
      - internals/architecture.md
      - internals/contributing.md
      - internals/style.md
      - decisions/README.md
      - internals/packets.md
      - internals/streams.md
      - internals/measurements.md
      - dependencies.md
      - internals/findings.md
  - Español:
      - es/index.md
      - es/lab.md
      - es/reto.md
      - es/play.md
      - es/lessons.md
      - es/install.md
      - es/stacks.md
      - es/https.md
      - es/volumes.md
