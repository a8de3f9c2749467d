#!/bin/bash
# Patroni 3.0.2 with etcd 3.4.23 (Debian 12): with `etcd3`, a primary whose lock has expired renews it over its successor's.
#
# It writes the key without a comparison if its last view says that it leads. We met this when a server's network returned after 28 s:
# in strict synchronous mode, the former primary promoted itself again, without its successor's commits. With `etcd`, the older API,
# it compares. This script makes the calls of Patroni's loop. Needs the packages patroni, python3-etcd and etcd-server.
set -eu
work=$(mktemp -d)
etcd --data-dir "$work" --enable-v2 --listen-peer-urls http://127.0.0.1:23800 \
    --listen-client-urls http://127.0.0.1:23790 --advertise-client-urls http://127.0.0.1:23790 2>"$work/log" &
trap 'kill $!; wait; rm -r "$work"' EXIT

/usr/bin/python3 - <<'PYTHON'
import logging, time
from patroni.dcs import get_dcs

logging.disable()
leaders = {}
for api in "etcd", "etcd3":
    def member(name, ttl):
        return get_dcs({"scope": api, "name": name, "ttl": ttl, "loop_wait": 1, "retry_timeout": 10, api: {"host": "127.0.0.1:23790"}})

    former, successor = member("former", 4), member("successor", 30)
    assert former.attempt_to_acquire_leader() and former.get_cluster()
    while not successor.attempt_to_acquire_leader():
        time.sleep(0.5)
    is_renewed = former.update_leader(None)
    leaders[api] = member("observer", 30).get_cluster().leader.name
    print(f"{api}: the former primary's renewal returns {is_renewed}, and the lock belongs to: {leaders[api]}")
assert leaders == {"etcd": "successor", "etcd3": "former"}
PYTHON
