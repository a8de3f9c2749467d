#!/bin/bash
# PostgreSQL 15.18 (Debian 12): after one empty `CREATE DATABASE`, `pg_basebackup` of an idle server waits 90 s; so do the first replicas of Patroni 3.0.2.
#
# The default strategy of version 15 copies the template through 900 buffers, and the backup's checkpoint sleeps 0.1 s after each.
# `--checkpoint=fast` avoids it. Needs the package postgresql, and takes two minutes.
set -eu
[ "$(id -u)" != 0 ] || exec runuser -u nobody -- bash -c "$(cat "$0")"
PATH=/usr/lib/postgresql/15/bin:$PATH
PGHOST=$(mktemp -d)
export PGHOST
cd "$PGHOST"
trap 'pg_ctl -s -D data stop -m immediate; rm -r "$PGHOST"' EXIT
initdb -N -A trust data >/dev/null
pg_ctl -s -D data -l log -o "-k $PGHOST -h ''" start
postgres --version

for strategy in file_copy wal_log; do
    createdb --strategy $strategy $strategy
    SECONDS=0
    pg_basebackup -N -D $strategy
    echo "after CREATE DATABASE with $strategy, the backup took $SECONDS s"
done
[ $SECONDS -gt 60 ]
