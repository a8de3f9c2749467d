#!/bin/bash
# Runs keepalived for one moving address, sets its priority, and sends the hook. It needs no daemon, and starts no
# process while all is well. Keepalived.java writes the files of its directory; docs/decisions/addresses.md has the reasons.
cd "${0%/*}" || exit 1
address=$1 device=$2
parent='' child='' sender='' state='' event='' lease='' proxy=well rank=120 bonus=0 renewed=0 priority=0 due=0 pause=1

end_hook() {
    [ -z "$sender" ] || kill "$sender" 2>/dev/null
    sender='' due=0 pause=1
    : >hook-error
}

enter() {
    [ "$1" != "$state" ] || return 0
    state=$1
    echo "$state" >state
    end_hook
}

is_alive() {
    local status
    { read -r _ _ status _ <"/proc/$1/stat"; } 2>/dev/null && [[ $status != [TZ] ]]
}

# A keepalived that is killed or stopped leaves its address on the interface.
stop() {
    local process
    if [ -n "$parent" ]; then
        kill -TERM "$parent" 2>/dev/null
        for _ in {1..10}; do
            if is_alive "$parent" && is_alive "${child:-$parent}"; then sleep 0.02; fi
        done
        for process in $child $parent; do kill -KILL "$process" 2>/dev/null; done
    fi
    ip address delete "$address" dev "$device" 2>/dev/null
    parent='' child=''
    enter STOPPED
}

start() {
    rm -f ./*.pid reload events
    mkfifo events && exec 3<>events
    setpriv --pdeathsig TERM keepalived --vrrp --dont-fork --dont-respawn --no-syslog --log-console \
        --use-file "$PWD/vrrp.conf" --pid "$PWD/parent.pid" --vrrp_pid "$PWD/child.pid" 3>&- &
    parent=$!
}

# HAProxy closes the connection without a word if it expects the PROXY protocol from here.
is_serving() {
    local status=''
    [ -e routes ] || return 0
    {
        printf 'GET /.well-known/panal/ready HTTP/1.0\r\n\r\n' >&4
        read -r -t 2 -u 4 _ status _
        [ $? -le 128 ] && [ "${status:-200}" = 200 ]
    } 2>/dev/null 4<>/dev/tcp/127.0.0.1/80
}

# A holder is above all that are as well as it is, so only a node that serves better takes the address away.
set_priority() {
    local next holds=0 beat
    [ "$state" != MASTER ] || holds=1
    read -r beat rank bonus <lease
    [ "$beat" = "$lease" ] || lease=$beat renewed=$now
    ((now - renewed < 3)) || bonus=0
    if [ "$proxy" = dead ]; then
        next=$((40 + 10 * holds))
    elif ((now - renewed > 60)); then
        next=$((90 + 10 * holds))
    else
        next=$((holds ? 250 + bonus : rank))
    fi
    # keepalived adds 1, and must never read an empty file.
    ((next == priority)) || printf '%-3d\n' $((next - 1)) 1<>priority
    priority=$next
}

send_hook() {
    local status code
    if [ -n "$sender" ] && ! is_alive "$sender"; then
        wait "$sender"
        code=$? sender=''
        read -r status <hook-status
        if [[ $status == 2?? ]]; then
            due=-1
            : >hook-error
        else
            echo "$code $status" >hook-error
            due=$((now + pause)) pause=$((pause < 16 ? 2 * pause : 30))
        fi
    elif [ -z "$sender" ] && ((due >= 0 && now >= due)); then
        ((due > 0)) || echo sending >hook-error
        curl --disable --silent --globoff --max-time 10 --output /dev/null --write-out '%{http_code}\n' --config hook >hook-status 2>&1 &
        sender=$!
    fi
}

trap 'stop; exit 0' TERM
trap '' PIPE
stop
# The holder must know this node first, or this one would hear nobody.
sleep 2
while [ -e lease ]; do
    IFS=. read -r now _ </proc/uptime
    set_priority
    [ -n "$parent" ] || start
    if IFS='' read -r -t 0.3 -u 3 part; then
        read -r _ _ word _ <<<"$event$part"
        event=''
        case $word in
            MASTER | BACKUP | FAULT) enter "$word" ;;
            # Another node has held the address too, and may have told the provider so.
            MASTER_RX_LOWER_PRI) ((due >= 0)) || due=$((now + 5)) ;;
        esac
        # A node that keeps advertising must not keep the checks from running.
        ((now != ${checked:-0})) || continue
        set_priority
    else
        event+=$part
    fi
    checked=$now
    [ -n "$child" ] || [ ! -s child.pid ] || read -r child <child.pid
    if ! is_alive "$parent" || ! is_alive "${child:-$parent}"; then
        stop
        sleep 0.5
        continue
    fi
    [ ! -e reload ] || [ "$state" = STOPPED ] || { rm reload && kill -HUP "$parent"; }
    [ "$state" != MASTER ] || [ ! -s hook ] || send_hook
    if is_serving; then proxy=well; else proxy=dead; fi
done
stop
