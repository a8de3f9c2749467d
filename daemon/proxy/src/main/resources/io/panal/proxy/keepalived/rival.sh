#!/bin/bash
# Finds out whether another host has a moving address, and whether that host or this node is cut off. Prints a verdict,
# and the other node's name if it has one:
#   free      nobody else has the address
#   foreign   a host that is no node has it
#   alive     a node that responds has it, so only VRRP does not pass
#   cut       a node has it that does not respond, while others do, or while there is no third node to ask
#   isolated  somebody has it, and no node responds
# Keepalived.java writes the files "peers", "has-third" and "conflict".
cd "${0%/*}" || exit 1
address=${1%/*} device=$2

responds() {
    # shellcheck disable=SC2016 # the inner shell expands them
    timeout 0.5 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null
}

list_responding() {
    local peer port
    while read -r peer port _; do
        responds "$peer" "$port" && echo "$peer" &
    done <peers
    wait
}

mac_of() {
    [[ $(ip neighbour show to "$1" dev "$device" "${@:2}") =~ lladdr\ ([0-9a-f:]+) ]] && echo "${BASH_REMATCH[1]}"
}

# ARP passes a firewall that drops IP. The kernel asks also for an address that this host has, except in IPv6 on the same interface.
find_holder() {
    ip neighbour flush to "$address" dev "$device"
    ip neighbour replace "$address" dev "$device" use || return
    sleep 0.1
    mac_of "$address" nud reachable
}

finish() {
    echo "$*"
    exit 0
}

[ -s peers ] || finish free
# A cloud's network may respond to ARP for every address, so only a connection shows a holder, and only while this host lacks the address.
if [ -s hook ]; then
    [ -z "$(list_responding)" ] || finish free
    [ -n "$(ip -o address show to "$address")" ] || responds "$address" 443 || responds "$address" 80 || finish free
    finish isolated
fi

mac=$(find_holder) || mac=$(<conflict)
[ -n "$mac" ] || finish free
holder=''
responding=$(list_responding)
while read -r peer _ name; do
    [ "$(mac_of "$peer")" = "$mac" ] || continue
    holder=$name
    if grep -qxF "$peer" <<<"$responding"; then
        # A holder that has just lost the election has had the time to release the address.
        find_holder >/dev/null || [ -s conflict ] || finish free
        finish alive "$name"
    fi
done <peers
[ -n "$holder" ] || finish foreign
[ -z "$responding" ] && [ -s has-third ] || finish cut "$holder"
finish isolated "$holder"
