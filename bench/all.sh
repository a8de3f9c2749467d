#!/usr/bin/env bash
# Runs the benchmarks of docs/performance.md one after the other. Each one's output goes to OUT/NAME.txt, or to NAME.failed.
#
#   bench/all.sh OUT DIR TRAEFIK [NAME...]
#
# DIR has Docker's programs, as for bench/everyday.py, and TRAEFIK is Traefik's program. Without names, it runs those that have not
# passed in OUT yet, so an interrupted run goes on. Ends with 1 if one of them failed or missed its goal. Needs root and ./panal build --page.
# shellcheck disable=SC2317 # run calls the functions
set -euo pipefail
[ $# -ge 3 ] || { sed -n '2,7s/^# \?//p' "$0" >&2; exit 2; }
out=$(realpath -m "$1") docker=$(realpath -e "$2") traefik=$(realpath -e "$3")
shift 3
names=("$@") status=0
cd "$(dirname "$(readlink -f "$0")")/.."
known=$(awk '/^run / { printf " %s", $2 }' bench/all.sh)
for name in "${names[@]}"; do
    [[ "$known " == *" $name "* ]] || { echo "bench/all.sh: no benchmark $name; there are:$known" >&2; exit 2; }
done
mkdir -p "$out"

# Both engines get Docker's containerd.
with_docker() { PATH=$docker/bin:$PATH DOCKER_CONFIG=$docker/config "$@"; }

in_lab() (
    storage=/var/lib/panal-bench
    trap './panal lab rm --quiet --storage-path "$storage"' EXIT
    ./panal lab --storage-path "$storage" --cidr 192.168.177.1/24 >/dev/null && "$@" --storage-path "$storage"
)

run() {
    local name=$1 began=$SECONDS ended=0
    shift
    if [ ${#names[@]} -eq 0 ]; then
        [ ! -e "$out/$name.txt" ] || return 0
    elif [[ " ${names[*]} " != *" $name "* ]]; then
        return 0
    fi
    rm -f "$out/$name".{txt,failed}
    "$@" >"$out/$name.part" 2>&1 </dev/null || ended=$?
    printf '%-20s %5d s  status %d\n' "$name" $((SECONDS - began)) "$ended"
    if [ "$ended" -eq 0 ]; then
        mv "$out/$name.part" "$out/$name.txt"
    else
        mv "$out/$name.part" "$out/$name.failed"
        status=1
    fi
}

run everyday bench/everyday.py --chart "$out/performance.svg" "$docker"
run commands bench/commands.py --docker "$docker"
run lab bench/lab.sh lab idle
run play bench/play.sh
run selftest ./panal selftest
run leader with_docker bench/leaders.py --rounds 5 --cases leader
run leaders bench/leaders.py --rounds 5 --cases power,all --only panal
run powerloss in_lab bench/powerloss.py --only worker --rounds 5
run handover in_lab bench/handover.py --rate 2000 --connections 8 --seconds 8
run handover-polite in_lab bench/handover.py --rate 2000 --connections 8 --seconds 8 --polite
run https bench/https.py --traefik "$traefik" --only speed,guards,events
run fence bench/fence.py
run shop bench/shop.py "$out/shop.json" --rounds 4 --cuts 1
run shop-docker bench/shop.py "$out/shop-docker.json" --docker "$docker" --rounds 4 --cuts 1
run services with_docker bench/services.py --publish --sizes 1,10,100 --only panal,dockerd
run stacks env DOCKER="$docker" ROUNDS=1 bench/stacks.sh
run writes with_docker bench/writes.py
run node-cost bench/node-cost.py ./panal "$docker" /bin/busybox
run scaling bench/scaling.py --only wake,load
run million bench/million.py --heap 4g --steps lists,leader --timeout 1500
run start-rate bench/million.py --nodes 500 --tasks 500000 --services 5000 --heap 4g --steps=
run start-rate-overlays bench/million.py --nodes 500 --tasks 60000 --services 600 --networks 600 --heap 4g --steps=
run heap bench/turn.sh more 1000 100 10000
run network bench/network.py --only paths
run release-loop bench/release-loop.py --docker "$docker" --only line,jar --rounds 3 ./panal
run month bench/month.py
run images env DOCKER="$docker" bench/images.sh
run engine with_docker bench/engine.py --only pull
run volumes bench/volumes.py --only flush --file-systems ext4
run volumes-files bench/volumes.py --only files --file-systems ext4
run standby bench/standby.py --only speed,power,drain --seconds 60
run standby-disk bench/standby.py --only disk --interval 60
run dashboard bench/dashboard.py --seconds 30 --steps load,change,cost
run dashboard-large bench/dashboard.py --steps load --services 2000 --tasks 10000 --nodes 100
run served-dashboard bench/served-dashboard.py
run memory bench/memory.py
exit "$status"
