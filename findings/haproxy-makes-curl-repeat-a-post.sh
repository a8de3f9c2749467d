#!/usr/bin/env bash
# HAProxy 2.6.12 and curl 7.88.1 (Debian 12): if a server reads a POST and closes without an answer, a client of HTTP/2 sends it again.
#
# This needs no `retries`. Over HTTP/1.1 the client gets 502, and the server sees one request. Over HTTP/2 HAProxy resets the stream
# with REFUSED_STREAM, which means "not processed" (RFC 9113, 8.7), so curl repeats it until it gives up.
#
# Seen:
#   http1.1: status 502, the server read 1
#   http2: status 000, the server read 6
#
# Needs: Debian 12's apt and curl, openssl, python3, and ports 18000 and 18001.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq -o APT::Sandbox::User=root 'haproxy=2.6.12-*' liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
for package in ./*.deb; do dpkg -x "$package" .; done
export LD_LIBRARY_PATH=$folder/usr/lib/$(uname -m)-linux-gnu
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop -keyout own.pem.key -out own.pem 2>/dev/null
cat >haproxy.cfg <<'END'
listen proxy
    mode http
    retries 0
    timeout client 9s
    timeout connect 9s
    timeout server 9s
    bind 127.0.0.1:18000 ssl crt own.pem alpn h2,http/1.1
    server shop 127.0.0.1:18001
END
python3 - <<'END' &
import http.server
class Shop(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with open("orders", "ab") as orders:
            orders.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\n")
    def log_message(self, *_): pass
http.server.HTTPServer(("127.0.0.1", 18001), Shop).serve_forever()
END
usr/sbin/haproxy -db -f haproxy.cfg &
until [ "$(curl -sk -o /dev/null -w '%{http_code}' https://127.0.0.1:18000)" = 501 ]; do kill -0 $!; sleep 0.1; done
for version in http1.1 http2; do
    status=$(curl -skv "--$version" -o /dev/null -w '%{http_code}' -d "$version" https://127.0.0.1:18000 2>said || :)
    echo "$version: status $status, the server read $(grep -c "$version" orders)"
done | tee seen
grep -q REFUSED_STREAM said && [ "$(cut -d ' ' -f 7 seen | xargs)" = '1 6' ] || { echo 'this has changed'; exit 1; }
