#!/usr/bin/env bash
# restic 0.14.0 (Debian 12): `restic unlock` removes the lock of a running restic in another pid namespace.
#
# Without --remove-all it promises to remove only stale locks. But it calls a lock stale if that has its own host name and a process id that it
# cannot find. A container with the host's name meets this, and so do two servers of one name. A prune may then delete what the backup has written.
#
# Seen: no file in locks/ while the backup still runs. Under another host name the lock stays.
#
# Needs: root, restic.
set -euo pipefail
folder=$(mktemp -d)
export RESTIC_PASSWORD=password RESTIC_REPOSITORY=$folder/repository
restic -q init
mkfifo "$folder/input"
restic -q --no-cache backup --stdin <>"$folder/input" &
backup=$!
trap 'kill -9 $backup; rm -rf "$folder"' EXIT
locks() { restic -q --no-cache --no-lock list locks; }
until [ -n "$(locks)" ]; do sleep 0.1; done
unshare --pid --fork --uts sh -c 'hostname another && restic -q --no-cache unlock'
[ -n "$(locks)" ]
unshare --pid --fork restic -q --no-cache unlock
if [ -z "$(locks)" ] && kill -0 $backup; then
    echo "the backup runs, and its lock is gone"
    exit 0
fi
echo "this has changed: the lock has stayed"
exit 1
