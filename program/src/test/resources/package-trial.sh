# What someone does with the package on a server of their own, from the first installation to the last trace; run on a
# Debian that booted with systemd. Ends with the first step that does not do what it should.
# It tries ./panal.deb. If there is a ./former.deb, it begins with that release and upgrades it.
set -eu
export DEBIAN_FRONTEND=noninteractive

step() { echo "== $1"; }
fail() { echo "$1" >&2; journalctl -u panal --no-pager | tail -n 20 >&2; exit 1; }
# holds SECONDS COMMAND...: waits until the command succeeds.
holds() {
    end=$(($(date +%s) + $1))
    shift
    until "$@" >/dev/null 2>&1; do
        [ "$(date +%s)" -lt "$end" ] || fail "does not come true: $*"
        sleep 0.1
    done
}
runs() { [ "$(docker ps --quiet | wc -l)" -eq "$1" ]; }
answers() { wget -q -O - http://127.0.0.1:8080/etc/hostname | grep -q .; }
sockets() { stat -c '%i %G %z' /run/docker.sock /run/panal/docker.sock; }
programs() { pgrep -f 'httpd -f' | sort | tr '\n' ' '; }

step "installed"
apt-get update -q >/dev/null
first=./panal.deb
[ ! -e former.deb ] || first=./former.deb
apt-get install -y -q wget busybox-static "$first" >install.log 2>&1 || fail "$(tail -n 20 install.log)"
docker version --format '{{.Server.Version}}' | grep -q panal || fail "$(docker version 2>&1)"
tar -C /usr/bin -c busybox | docker import --change 'ENTRYPOINT ["/busybox"]' - small >/dev/null
docker swarm init >/dev/null
docker service create --quiet --detach --name web --replicas 2 --publish 8080:80 small httpd -f -p 80 -h / >/dev/null
holds 120 runs 2
holds 20 answers
before=$(programs)

step "upgraded"
socket=$(sockets)
apt-get install -y -q --reinstall ./panal.deb >install.log 2>&1 || fail "$(tail -n 20 install.log)"
[ "$(sockets)" = "$socket" ] || fail "the socket or its link was away"
holds 30 docker service ls
answers || fail "the published port is lost"
[ "$(programs)" = "$before" ] || fail "containers were restarted"
[ -x /usr/sbin/haproxy ] || fail "the package does not bring HAProxy"
! pgrep -x haproxy && ! systemctl is-enabled --quiet haproxy || fail "the distribution's haproxy.service is on"

step "serves its dashboard"
panal dashboard serve panal.test >serve.log 2>&1 || fail "$(cat serve.log)"
for path in / /api/sign-in; do
    curl -fsSk --noproxy '*' --resolve panal.test:443:127.0.0.1 "https://panal.test$path" >/dev/null || fail "no $path"
done

step "gets security updates, and is restarted once for them"
outdated() { needrestart -b -l -r l | grep -q 'NEEDRESTART-SVC: panal.service'; }
is_current() { pids=$(pgrep -f "$1") && for pid in $pids; do ! grep -q ' /usr/lib/.*(deleted)' "/proc/$pid/maps" || return 1; done; }
export NEEDRESTART_SUSPEND=1
apt-get install -y -q needrestart >install.log 2>&1 || fail "$(tail -n 20 install.log)"
! outdated || fail "needrestart would restart a daemon that is up to date"
apt-get install -y -q --reinstall libc6 >install.log 2>&1 || fail "$(tail -n 20 install.log)"
outdated || fail "needrestart would not restart a daemon with a replaced libc"
holds 60 is_current '^containerd --config /run/panal/'
holds 60 is_current 'haproxy -db -f /run/panal/'
systemctl restart panal
! outdated || fail "needrestart would restart the daemon again"
[ "$(programs)" = "$before" ] || fail "containers were restarted"
holds 60 panal dashboard stop

step "stopped"
systemctl stop panal
! docker -H unix:///run/panal/docker.sock version >/dev/null 2>&1 || fail "a client starts the daemon again"

step "removed"
apt-get remove -y -q panal >install.log 2>&1
grep -q '2 containers go on running' install.log || fail "$(cat install.log)"
answers || fail "a removed package takes its containers along"

step "back again"
printf 'frontend own\n    bind 127.0.0.1:8099\n' >>/etc/haproxy/haproxy.cfg
systemctl enable --quiet haproxy
apt-get install -y -q ./panal.deb >install.log 2>&1
systemctl is-enabled --quiet haproxy || fail "the administrator's own HAProxy was turned off"
holds 30 runs 2
[ "$(programs)" = "$before" ] || fail "containers were restarted"

step "purged beside a Docker that apt does not know"
dockers='docker0 docker_gwbridge br-0123456789ab'
for bridge in $dockers; do ip link add "$bridge" type bridge; done
mkdir -p /etc/docker && echo '{}' >/etc/docker/daemon.json
nft list ruleset >/etc/nftables.conf
apt-get purge -y -q panal >install.log 2>&1 || fail "$(cat install.log)"
grep -q '/etc/nftables.conf has a saved copy' install.log || fail "the saved firewall is not named"
[ -z "$(programs)" ] || fail "containers are left"
for bridge in $dockers; do ip link delete "$bridge" || fail "Docker's $bridge is gone"; done
[ -e /etc/docker/daemon.json ] && getent group docker >/dev/null || fail "Docker's settings or its group are gone"
left=$(ls -d /run/panal /var/lib/panal* /usr/lib/panal /etc/panal /etc/default/panal /run/docker.sock /usr/local/bin/docker /etc/systemd/system/*/panal.* 2>/dev/null
    nft list tables; ip -br link | grep -v -E '^(lo|eth0)'; grep panal /proc/mounts; ip rule | grep fwmark
    find /sys/fs/cgroup -type d -name 'panal' 2>/dev/null) || :
[ -z "$left" ] || fail "left: $left"
step "clean"
