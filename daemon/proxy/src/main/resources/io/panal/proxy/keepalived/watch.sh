#!/bin/bash
# Runs keepalived for one moving address, sets its priority, and sends the hook. It needs no daemon, and starts no
# process while all is well. Keepalived.java writes the files of its directory; design/proxy.md#moving-addresses has the reasons.
cd "${0%/*}" || exit 1
address=$1 device=$2
parent='' child='' sender='' state='' event='' lease='' proxy=well rank=120 bonus=0 renewed=0 priority=0 due=0 pause=1 contested=0
verdict='' has_yielded=0 retry=0 cleared=0 asked=0 entered=0

end_hook() {
    [ -z "$sender" ] || kill "$sender" 2>/dev/null
    sender='' due=0 pause=1
    : >hook-error
}

enter() {
    [ "$1" != "$state" ] || return 0
    state=$1 entered=$now
    echo "$state" >state
    end_hook
}

# keepalived announces the address in the moment in which it wins. On loopback, that takes no client from another holder.
place_address() {
    [ "$(<address.conf)" != "$address dev $1" ] || return 0
    echo "$address dev $1" >address.new && mv address.new address.conf
    [ -z "$parent" ] || kill -HUP "$parent"
}

ask_rival() {
    bash ./rival.sh "$address" "$device" >rival.new 3>&- && mv rival.new rival
    read -r verdict _ <rival
    asked=$now
}

forget_rival() {
    verdict=''
    [ ! -s rival ] || : >rival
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
    ip address delete "$address" dev lo 2>/dev/null
    parent='' child='' event=''
    enter STOPPED
}

yield() {
    echo "another host keeps the address verdict=$(<rival)"
    stop
    has_yielded=1 retry=0
    [ "$verdict" != alive ] || retry=$((now + 10))
}

# keepalived has heard nobody better, which may be this node's own fault.
claim() {
    [ "$state" != MASTER ] || return 0
    ((now < cleared)) || ask_rival
    if [[ $verdict == alive || $verdict == isolated ]]; then
        yield
    else
        place_address "$device"
        enter MASTER
    fi
}

# A node that has yielded takes part again when the address is free, or when it may hear the holder.
may_start() {
    ((has_yielded)) || return 0
    ask_rival
    [ "$verdict" != isolated ] && { [ "$verdict" != alive ] || ((now >= retry)); } || return 1
    has_yielded=0
    [ ! -s hook ] || cleared=$((now + 4))
}

# A holder that reaches nobody yields as soon as another node has taken the address.
check_rival() {
    if [ "$state" != MASTER ]; then
        ((now - entered < 3)) || forget_rival
    elif [ -s hook ] || { ((bonus >= 2)) && [ ! -s conflict ]; }; then
        forget_rival
    elif ((now - asked >= 2)); then
        ask_rival
        [ "$verdict" != isolated ] || yield
    fi
}

start() {
    place_address lo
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
    local result
    if [ -n "$sender" ] && ! is_alive "$sender"; then
        if wait "$sender"; then
            due=$((contested ? now + 5 : -1))
            : >hook-error
        else
            read -r result <hook-status
            echo "${result:-1 000}" >hook-error
            due=$((now + pause)) pause=$((pause < 16 ? 2 * pause : 30))
        fi
        sender=''
    elif [ -z "$sender" ] && ((due >= 0 && now >= due)); then
        ((due > 0)) || echo sending >hook-error
        setpriv --pdeathsig TERM bash ./hook.sh >hook-status 3>&- &
        sender=$! contested=0
    fi
}

trap 'stop; exit 0' TERM
trap '' PIPE
now=0
stop
forget_rival
# The holder must know this node first, or this one would hear nobody.
sleep 2
while [ -e lease ]; do
    IFS=. read -r now _ </proc/uptime
    set_priority
    if [ -z "$parent" ]; then
        may_start || { sleep 0.3; continue; }
        start
    fi
    if IFS='' read -r -t 0.3 -u 3 part; then
        read -r _ _ word _ <<<"$event$part"
        event=''
        case $word in
            MASTER) claim ;;
            BACKUP | FAULT) enter "$word"; place_address lo ;;
            # Another node has held the address too, and may have told the provider so.
            MASTER_RX_LOWER_PRI) contested=1 due=$((due >= 0 ? due : now + 5)) ;;
        esac
        [ -n "$parent" ] || continue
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
    check_rival
done
stop
