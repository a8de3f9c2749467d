# The manual. ./panal manual builds it; .github/CONTRIBUTING.md says what belongs where.
site_name: Panal
docs_dir: ../../docs
site_dir: ../../target/manual
strict: true
use_directory_urls: false
hooks: [hooks.py]
theme:
  name: material
  custom_dir: theme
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
      - start/first-application.md
      - start/lab.md
      - start/challenge.md
      - start/playground.md
      - start/servers.md
      - start/production.md
  - Guides:
      - Applications:
          - guides/deploy-a-stack.md
          - guides/https.md
          - guides/environments.md
          - guides/troubleshoot.md
          - guides/rotate-a-secret.md
          - guides/share-images.md
          - guides/scale.md
          - guides/schedule-a-job.md
          - guides/migrate.md
      - Data:
          - guides/database.md
          - guides/back-up-a-volume.md
          - guides/change-a-database.md
          - guides/standby.md
          - guides/clustered-databases.md
      - Operations:
          - guides/servers.md
          - guides/upgrade.md
          - guides/dashboard.md
          - guides/alerts.md
          - guides/recovery.md
          - guides/disaster-recovery.md
      - Security:
          - guides/users.md
          - guides/close-a-port.md
          - guides/wireguard.md
          - guides/external-ca.md
  - Concepts:
      - concepts/how-it-works.md
      - concepts/glossary.md
  - Reference:
      - What to expect:
          - reference/limits.md
          - reference/differences.md
          - reference/security.md
          - performance.md
          - reference/changelog.md
          - reference/reporting.md
      - Applications:
          - reference/stacks.md
          - reference/releases.md
          - reference/environments.md
          - reference/services.md
          - reference/images.md
      - Traffic:
          - reference/routes.md
          - reference/guards.md
          - reference/traefik.md
          - reference/addresses.md
          - reference/networking.md
          - reference/firewalls.md
      - Data:
          - reference/volumes.md
          - reference/standby.md
          - reference/backups.md
      - Operations:
          - reference/installation.md
          - reference/nodes.md
          - reference/monitoring.md
          - reference/dashboard.md
          - reference/sign-in.md
          - reference/roles.md
          - reference/migration.md
      - Lab and playground:
          - reference/machines.md
          - reference/playground.md
          - reference/play-api.md
      - Lists:
          - reference/commands.md
          - reference/labels.md
          - Compose files: reference/compose.md
          - Daemon settings: reference/daemon.md
          - reference/problems.md
          - reference/metrics.md
          - API fields: reference/api.md
          - reference/api-rights.md
  - Español:
      - es/index.md
      - es/first-application.md
      - es/lab.md
      - es/reto.md
      - es/play.md
      - es/install.md
