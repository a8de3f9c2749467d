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

case $1 in
server)
    until primary=$(primary); do
        echo "waiting for two Sentinels"
        sleep 1
    done
    exec redis-server - <<END
dir /data
appendonly yes
appendfsync always
requirepass $password
masterauth $password
replica-announce-ip $HOSTNAME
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
    # Sentinel promotes only a replica that it knows.
    redis-cli info replication | grep role:master ||
        { redis-cli info replication | grep master_link_status:up && ask sentinel replicas | grep -x "$HOSTNAME"; }
    ;;
check-sentinel)
    ask 127.0.0.1 ckquorum | grep ^OK
    ;;
hand-over)
    [ "$(primary)" = "$HOSTNAME" ] && redis-cli info replication | grep -q state=online || exit 0
    # During SENTINEL FAILOVER the primary would acknowledge writes that its successor never gets.
    printf '%s\n' 'config set min-replicas-to-write 99' 'publish hand-over now' 'wait 2 2000' | redis-cli
    until ask sentinel failover | grep -x OK; do sleep 1; done
    until primary | grep -vx "$HOSTNAME"; do sleep 0.2; done
    ;;
esac
