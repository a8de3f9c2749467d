#!/usr/bin/env bash
# restic 0.14.0 (Debian 12) and 0.18.1: two `restic init` at once both succeed, and then the repository cannot be opened.
#
# Each looks whether a repository exists, spends a second or two on deriving a key, and writes a key file and the file `config`. One `config`
# stays, and both key files. restic takes the first key that the password opens; if that is the other one's, it calls the repository damaged.
# Two hosts that create a repository "on first use" at the same minute of a schedule meet this.
#
# Seen: status 0 twice, two files in keys/, and in some of the attempts
#   Fatal: config or key 11f8930e... is damaged: ciphertext verification failed
#
# Needs: restic.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
export RESTIC_PASSWORD=password
for attempt in $(seq 12); do
    export RESTIC_REPOSITORY=$folder/$attempt
    restic -q init &
    restic -q init || continue
    wait $! || continue
    if { restic --no-cache cat config 2>&1 || :; } | grep 'is damaged'; then
        exit 0
    fi
done
echo "this has changed: no repository was damaged"
exit 1
