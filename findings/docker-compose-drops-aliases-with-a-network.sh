#!/usr/bin/env bash
# docker compose 5.5.1 (conda-forge): after a network gets a label, `up` ends with 0, and its containers have lost their service names.
#
# Compose replaces the network, and connects the same containers to the new one without their aliases. `up --force-recreate` repairs them.
#
# Seen with Docker 28.5.2:
#   before: ["aliases-db-1","db","sql"]
#   after:  null
#
# Needs: a running Docker with its client, micromamba, busybox-static. Removes its container, network and image.
set -euo pipefail
folder=$(mktemp -d)
compose() { "$(find "$folder/env" -name docker-compose -type f -print -quit)" --progress quiet -p aliases "$@"; }
trap 'compose down --rmi all || :; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create -qy -p "$folder/env" -c conda-forge docker-compose=5.5.1 >/dev/null
tar -C "$(dirname "$(command -v busybox)")" -c busybox | docker import - aliases-finding >/dev/null
cat >compose.yaml <<'END'
services:
  db: {image: aliases-finding, command: /busybox sleep 600, stop_signal: SIGKILL, networks: {default: {aliases: [sql]}}}
END
aliases() { docker inspect -f '{{json .NetworkSettings.Networks.aliases_default.Aliases}}' aliases-db-1; }
compose up -d
before=$(aliases)
echo 'networks: {default: {labels: [team=shop]}}' >>compose.yaml
compose up -d
after=$(aliases)
printf 'before: %s\nafter:  %s\n' "$before" "$after"
[[ $before == *sql* && $after != *db* ]] || { echo 'this has changed'; exit 1; }
