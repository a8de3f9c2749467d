#!/bin/bash
# Sends a moving address's hook once, and waits for the provider's action if the response only announces one.
# Ends with 0 once the provider has moved the address. Otherwise it prints two words, which Keepalived.java explains.
# KeepalivedFiles.java writes curl's options: "hook" for the request, "action" for the queries at "action-url".
cd "${0%/*}" || exit 1
code='' status='' id='' progress=''

# curl ends with this script, so that a previous holder sends nothing.
request() {
    status=$(exec setpriv --pdeathsig TERM curl --disable --silent --globoff --max-time 10 --write-out '%{http_code}' "$@")
    code=$?
    [[ $status == 2?? ]]
}

# Reads the members "id" and "status" of the object "action". The objects within it have such members too.
read_action() {
    local text='' innermost='^(.*)\{[^{}]*\}(.*)$'
    id='' progress=''
    read -r -N 16384 text <hook-response
    text=${text//[[:space:]]/}
    [[ $text == *'"action":{'* ]] || return 0
    text=${text#*'"action":{'}
    while [[ $text =~ $innermost ]]; do text=${BASH_REMATCH[1]}${BASH_REMATCH[2]}; done
    text=${text%%\}*}
    [[ $text =~ \"id\":([0-9]+) ]] && id=${BASH_REMATCH[1]}
    [[ $text =~ \"status\":\"([a-z-]+)\" ]] && progress=${BASH_REMATCH[1]}
}

fail() {
    echo "$1 $2"
    exit 1
}

: >hook-response
output=/dev/null
[ ! -s action-url ] || output=hook-response
request --config hook --output "$output" || fail "$code" "${status:-000}"
read_action
url=$(<action-url)$id
# Hetzner says running, success and error; DigitalOcean in-progress, completed and errored.
while [[ $progress == running || $progress == in-progress ]]; do
    ((SECONDS < 120)) || fail action unfinished
    sleep 2
    if request --config action --output hook-response --url "$url"; then
        previous=$progress
        read_action
        progress=${progress:-$previous}
    elif [[ $status == 40[134] ]]; then
        echo "the hook is accepted, but its action cannot be read status=$status" >&2
        exit 0
    fi
done
[[ $progress != error* ]] || fail action failed
