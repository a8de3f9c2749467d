#!/bin/bash
# What Redis leaves to its operator: in which role a server starts, and a change of the primary that loses no write.
set -eu
trap 'exit 0' TERM
password=$(</run/secrets/redis_password)
export REDISCLI_AUTH=$password

ask() { timeout 1 redis-cli -p 26379 -h "$1" sentinel "$2" main 2>/dev/null; }

# The server that two Sentinels name.
primary() {
    for slot in 1 2 3; do ask "sentinel-$slot" get-master-addr-by-name & done | grep '^redis-' | sort | uniq -d | grep .
}

# A server has the priority 0, with which no Sentinel promotes it, until it has the data.
others_are_empty() {
    for slot in 1 2 3; do
        [ "redis-$slot" = "$HOSTNAME" ] ||
            [ "$(printf '%s\n' 'config get replica-priority' dbsize | timeout 1 redis-cli -h "redis-$slot" 2>/dev/null | xargs)" = "replica-priority 0 0" ] ||
            return 1
    done
}

case $1 in
server)
    [ -d /data/appendonlydir ] || touch /data/empty
    # The replicas would copy an empty primary. So it stays away until Sentinel has promoted another, unless all are empty.
    until primary=$(primary) && { [ "$primary" != "$HOSTNAME" ] || [ ! -e /data/empty ] || others_are_empty; }; do
        echo "waiting for two Sentinels to name a primary that has the data, or for all servers to be empty"
        sleep 1
    done
    [ "$primary" != "$HOSTNAME" ] || rm -f /data/empty
    exec redis-server - <<END
dir /data
appendonly yes
appendfsync always
requirepass $password
masterauth $password
replica-announce-ip $HOSTNAME
replica-priority $([ -e /data/empty ] && echo 0 || echo 100)
repl-diskless-sync-delay 0
min-replicas-to-write 1
min-replicas-max-lag 3
$([ "$primary" = "$HOSTNAME" ] || echo "replicaof $primary 6379")
END
    ;;
sentinel)
    # Sentinel keeps its state in this file.
    [ -s /data/sentinel.conf ] || cat >/data/sentinel.conf <<END
requirepass $password
sentinel resolve-hostnames yes
sentinel announce-hostnames yes
sentinel announce-ip $HOSTNAME
sentinel monitor main $(primary || echo redis-1) 6379 2
sentinel auth-pass main $password
sentinel down-after-milliseconds main 5000
sentinel failover-timeout main 10000
END
    exec redis-server /data/sentinel.conf --sentinel
    ;;
check-server)
    # A new replica has the data when it follows the primary, and has written the copy to its disk.
    if [ -e /data/empty ]; then
        [ "$(redis-cli info | grep -cE '^(master_link_status:up|aof_rewrite_in_progress:0|aof_rewrite_scheduled:0)')" = 3 ]
        redis-cli config set replica-priority 100 | grep -x OK
        rm /data/empty
    fi
    # Sentinel promotes only a replica that it knows.
    redis-cli info replication | grep role:master ||
        { redis-cli info replication | grep master_link_status:up && ask sentinel replicas | grep -x "$HOSTNAME"; }
    ;;
check-sentinel)
    ask 127.0.0.1 ckquorum | grep ^OK
    ;;
hand-over)
    [ "$(primary)" = "$HOSTNAME" ] && redis-cli info replication | grep -q state=online || exit 0
    # During SENTINEL FAILOVER a primary of Redis 7.0 would acknowledge writes that its successor never gets.
    printf '%s\n' 'config set min-replicas-to-write 99' 'publish hand-over now' 'wait 2 2000' | redis-cli
    until ask sentinel failover | grep -x OK; do sleep 1; done
    until primary | grep -vx "$HOSTNAME"; do sleep 0.2; done
    ;;
esac
