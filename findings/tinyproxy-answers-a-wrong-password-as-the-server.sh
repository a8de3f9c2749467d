#!/usr/bin/env bash
# tinyproxy 1.11.1 (Debian 12): a wrong password for the proxy gets 401, the status with which a server asks for its own login.
#
# A proxy that refuses a client's credentials should answer 407 (RFC 9110, section 11.7), and tinyproxy does so if there are none.
# With a wrong password, a client cannot tell by the status who has refused it, and a registry's client blames the registry's login.
#
# Seen:
#   no password:     407
#   wrong password:  401
#   right password:  200
#
# Needs: apt-get (Debian 12), dpkg, curl, python3. Nothing is installed.
set -euo pipefail
tinyproxy=1.11.1-2.1+deb12u1
folder=$(mktemp -d)
started=()
finish() {
    [ ${#started[@]} -eq 0 ] || kill "${started[@]}" 2>/dev/null || true
    rm -rf "$folder"
}
trap finish EXIT
chmod 755 "$folder"
cd "$folder"
apt-get download -qq "tinyproxy-bin=$tinyproxy" 2>/dev/null
dpkg -x tinyproxy-bin_*.deb .

read -r proxy server < <(python3 -c '
import socket
print(*[each.getsockname()[1] for each in [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]])')
printf 'Listen 127.0.0.1\nPort %s\nBasicAuth ann right\n' "$proxy" >settings
usr/bin/tinyproxy -d -c settings >/dev/null 2>&1 &
started+=($!)
python3 -m http.server --bind 127.0.0.1 "$server" >/dev/null 2>&1 &
started+=($!)
for port in "$proxy" "$server"; do
    curl -s -o /dev/null --noproxy '*' --retry 60 --retry-delay 1 --retry-connrefused "http://127.0.0.1:$port/"
done

status() { curl -s -o /dev/null -w '%{http_code}' --noproxy '' --proxy "http://${1}127.0.0.1:$proxy" "http://127.0.0.1:$server/"; }
none=$(status '') wrong=$(status ann:wrong@) right=$(status ann:right@)
echo "no password:     $none"
echo "wrong password:  $wrong"
echo "right password:  $right"
[ "$none $wrong $right" = '407 401 200' ] || { echo "this has changed"; exit 1; }
