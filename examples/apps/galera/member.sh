#!/bin/bash
# Joins the members that run. If none runs, the one that has stopped last starts the cluster.
# A new cluster starts only when all members respond and are empty, because the others would replace their data by it.
# docs/guides/clustered-databases.md says what to do if all have ended at once.
set -eu
trap 'exit 0' TERM
data=/var/lib/mysql
# An empty member listens here while it waits.
empty_port=4570

listens() { timeout 2 bash -c ": </dev/tcp/$1/$2" 2>/dev/null; }

running_members() {
    for member in $(getent hosts all-tasks.db | cut -d ' ' -f 1); do
        ! listens "$member" 3306 || echo "$member"
    done | paste -s -d ,
}

is_empty() { [ -z "$(ls -A "$data/mysql" 2>/dev/null)" ]; }

others_are_empty() {
    for slot in $(seq "$MEMBERS"); do
        [ "db-$slot" = "$HOSTNAME" ] || listens "db-$slot" $empty_port || return 1
    done
}

# Galera also calls a member safe that has never received the data; that one has no cluster's id.
has_stopped_last() {
    ! is_empty && grep -qs '^safe_to_bootstrap: 1' "$data/grastate.dat" && ! grep -q '^uuid: *00000000-0000' "$data/grastate.dat"
}

may_start_cluster() {
    has_stopped_last || { { [ "$HOSTNAME" = db-1 ] || ! is_empty; } && others_are_empty; }
}

listener=
if is_empty; then
    socat "TCP-LISTEN:$empty_port,fork,reuseaddr" /dev/null &
    listener=$!
fi
until others=$(running_members); [ -n "$others" ] || may_start_cluster; do
    echo "waiting for another member"
    sleep 2
done
[ -z "$listener" ] || { kill $listener; wait $listener || true; }

# The image makes a database of its own unless this directory exists.
if [ -n "$others" ]; then
    mkdir -p "$data/mysql"
elif is_empty; then
    rm -rf "$data/mysql" "$data/grastate.dat"
elif [ -e "$data/grastate.dat" ]; then
    sed -i '/safe_to_bootstrap/s/0/1/' "$data/grastate.dat"
fi

exec docker-entrypoint.sh mariadbd --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --binlog-format=ROW --innodb-autoinc-lock-mode=2 \
    --wsrep-cluster-address="gcomm://$others" --wsrep-node-address="$HOSTNAME" --wsrep-node-name="$HOSTNAME"
