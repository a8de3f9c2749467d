#!/usr/bin/env bash
# Times the playground and prints a table: from `panal play` to its page, a template's five machines, their memory, and an event in the picture.
# A playground of its own, beside one that may be there; taken away at the end. Needs root, a built tree and a quiet machine.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."

[ "$(id -u)" -eq 0 ] || { echo "bench/play.sh: run it as root" >&2; exit 1; }
directory=$(mktemp -d /var/tmp/panal-bench-play.XXXX)
port=${PORT:-8899}
url=http://127.0.0.1:$port
play() { ./panal play --directory "$directory" "$@"; }
now() { date +%s%N; }
row() { printf '%-62s %8s %s\n' "$1" "$2" "$3"; }
clean() {
    play rm --all >/dev/null 2>&1 || :
    [ -z "${server:-}" ] || kill "$server" 2>/dev/null || :
    rm -rf "$directory"
}
trap clean EXIT

play ls >/dev/null # builds what is not built yet
begin=$(now)
./panal play --directory "$directory" --listen "127.0.0.1:$port" >"$directory.log" 2>&1 &
server=$!
until token=$(grep -o 'token=.*' "$directory.log") && curl -fs -o /dev/null "$url/"; do sleep 0.02; done
row "from panal play to its page" $((($(now) - begin) / 1000000)) ms

begin=$(now)
key=$(curl -fs -d '{"template":"3-managers-2-workers"}' "$url/api/sessions?$token" | sed 's/.*"key":"\([^"]*\)".*/\1/')
until curl -fs "$url/api/sessions/$key" | grep -q '"state":"ready"'; do sleep 0.05; done
row "3 managers and 2 workers, formed and ready" $((($(now) - begin) / 1000000)) ms
note=$(curl -fs "$url/api/sessions/$key" | sed 's/.*"note":"\([^"]*\)".*/\1/')
[ -z "$note" ] || echo "not well formed: $note"

sleep "${IDLE_SECONDS:-20}"
memory=$(curl -fsN --max-time 5 -H 'Connection: Upgrade' -H 'Upgrade: websocket' -H 'Sec-WebSocket-Version: 13' \
    -H 'Sec-WebSocket-Key: cGFuYWwtYmVuY2gtcGxheQ==' "$url/api/sessions/$key/live" --output - 2>/dev/null \
    | tr -d '\0' | grep -a -o '"stats":{.*' | tail -n 1 | grep -a -o '"memory":[0-9]*' | cut -d : -f 2 | head -n 5 | paste -sd + | bc || :)
row "its five idle machines, memory" $((${memory:-0} / 1048576)) MB
rm -f "$directory.log"
