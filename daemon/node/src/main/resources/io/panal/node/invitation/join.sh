#!/bin/sh
# Makes this host a node of a Panal swarm: fetches the package panal from the manager that sent this text, installs it
# with what it needs from this host's own package sources, and joins. Nothing else is changed. It can be run again.
set -eu

role=@ROLE@
manager=@MANAGER@
token=@TOKEN@
package=@PACKAGE@
key=@KEY@
version=@VERSION@
architecture=@ARCHITECTURE@

say() { echo "panal: $1" >&2; }
fail() { say "$1"; exit 1; }

# The manager is known by its key; no authority has signed it. A proxy would not know the way.
fetch() {
    if command -v curl >/dev/null 2>&1; then
        curl -sSk --noproxy '*' --pinnedpubkey "$key" -o "$2" "$1"
    else
        wget -q --no-proxy --no-check-certificate --content-on-error --pinnedpubkey="$key" -O "$2" "$1"
    fi
}

# The rest of this text comes by standard input, which is not for others to read. Another apt-get is waited for, and
# settings that were changed here stay.
apt() {
    DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confdef \
        -o Dpkg::Options::=--force-confold "$@" </dev/null >>"$directory/log" 2>&1
}

install_package() {
    installed=$(dpkg-query -W -f '${db:Status-Abbrev}${Version}' panal 2>/dev/null) || installed=
    case $installed in
        "ii "*)
            if dpkg --compare-versions "${installed#ii }" ge "$version"; then
                say "version ${installed#ii } is installed here"
                return
            fi
            ;;
    esac
    [ "$(dpkg --print-architecture)" = "$architecture" ] ||
        fail "the manager's package is for $architecture, and this host is $(dpkg --print-architecture): install a package for it by hand, then run the same line again"
    directory=$(mktemp -d /var/tmp/panal-join.XXXXXX)
    trap 'rm -rf "$directory"' EXIT
    trap 'exit 130' INT TERM
    # apt-get reads it as a user of its own.
    chmod 755 "$directory"
    say "fetching version $version from ${manager%:*}"
    fetch "$package" "$directory/panal.deb" || :
    [ "$(head -c 7 "$directory/panal.deb" 2>/dev/null | tr -d '\000')" = '!<arch>' ] ||
        fail "no package came from the manager: $(head -c 1000 "$directory/panal.deb" 2>/dev/null || :)"
    say "installing it, with what it needs from this host's package sources"
    apt install --simulate "$directory/panal.deb" || apt update || :
    # Lists of long ago name packages that are no more.
    apt install "$directory/panal.deb" || { apt update && apt install "$directory/panal.deb"; } || {
        tail -n 20 "$directory/log" >&2
        fail "apt-get could not install it, and says above why; then run the same line again"
    }
}

# Panal's own daemon, also where Docker is installed.
ask() { env -u DOCKER_TLS_VERIFY -u DOCKER_TLS -u DOCKER_CONTEXT DOCKER_HOST=unix:///run/panal/docker.sock panal "$@"; }

await_daemon() {
    tries=0
    until state=$(ask info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) && [ "$state" != pending ]; do
        tries=$((tries + 1))
        [ "$tries" -lt 60 ] || fail "its daemon does not respond, or no manager responds to it: journalctl -u panal tells why"
        sleep 1
    done
}

join() {
    case $state in
        inactive)
            # A swarm beside Docker's has another port than 2377, probably on all hosts.
            echo "$token" | ask swarm join --listen-addr "0.0.0.0:${manager##*:}" --token - "$manager" >&2 ||
                fail "this host has not joined; once that is fixed, run the same line again"
            ;;
        active)
            case " $(ask info --format '{{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}')" in
                *" $manager "*) say "this host is in the swarm already" ;;
                *) fail "this host is in another swarm: panal swarm leave takes it out, then run the same line again" ;;
            esac
            ;;
        *) fail "this host's part in a swarm is $state: panal info tells more, panal swarm leave --force ends it" ;;
    esac
}

main() {
    [ "$(id -u)" -eq 0 ] || fail "only root installs packages: run the line as root"
    command -v apt-get >/dev/null 2>&1 && command -v dpkg >/dev/null 2>&1 ||
        fail "the package is for Debian, Ubuntu and what is made of them; this host has no apt-get"
    install_package
    await_daemon
    join
    is=worker
    [ "$(ask info --format '{{.Swarm.ControlAvailable}}')" != true ] || is=manager
    ! command -v dockerd >/dev/null 2>&1 ||
        say "Docker is on this host too and stays as it is; after export DOCKER_HOST=unix:///run/panal/docker.sock, docker speaks to Panal"
    say "this host is node $(uname -n) ($(ask info --format '{{.Swarm.NodeID}}')), a $is"
    [ "$role" != manager ] || [ "$is" = manager ] || say "to make it a manager, say on one: docker node promote $(uname -n)"
    say "to prove that this server can run your services, type: sudo panal selftest"
}

# At the end, so that half of this text does nothing.
main
