#!/bin/bash
# Joins the members that run. If none runs, one of them starts the cluster: at first db-1, and later the one that has stopped last.
# docs/guides/galera.md says what to do if all have ended at once.
set -eu
trap 'exit 0' TERM
data=/var/lib/mysql

running_members() {
    for member in $(getent hosts all-tasks.db | cut -d ' ' -f 1); do
        ! timeout 2 bash -c ": </dev/tcp/$member/3306" 2>/dev/null || echo "$member"
    done | paste -s -d ,
}

may_start_cluster() {
    grep -qs '^safe_to_bootstrap: 1' "$data/grastate.dat" || { [ "$HOSTNAME" = db-1 ] && [ ! -d "$data/mysql" ]; }
}

until others=$(running_members); [ -n "$others" ] || may_start_cluster; do
    echo "waiting for another member"
    sleep 2
done
# With this directory, the image makes no database of its own.
[ -z "$others" ] || mkdir -p "$data/mysql"

exec docker-entrypoint.sh mariadbd --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --binlog-format=ROW --innodb-autoinc-lock-mode=2 \
    --wsrep-cluster-address="gcomm://$others" --wsrep-node-address="$HOSTNAME" --wsrep-node-name="$HOSTNAME"
