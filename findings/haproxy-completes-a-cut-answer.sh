#!/usr/bin/env bash
# HAProxy 2.6.12 (Debian 12): if a server stops in the middle of a chunked answer, a client of HTTP/2 takes the part for the whole.
#
# Over HTTP/1.1 the last chunk is missing, and curl fails. Over HTTP/2 HAProxy ends the stream as if the answer were complete.
# HAProxy 3.0.11 and 3.2.26 reset the stream instead.
#
# Seen:
#   http1.1: 5 bytes, curl's status 18
#   http2: 5 bytes, curl's status 0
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
    timeout client 9s
    timeout connect 9s
    timeout server 9s
    bind 127.0.0.1:18000 ssl crt own.pem alpn h2,http/1.1
    server shop 127.0.0.1:18001
END
python3 - <<'END' &
import http.server
class Shop(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n")
    def log_message(self, *_): pass
http.server.HTTPServer(("127.0.0.1", 18001), Shop).serve_forever()
END
usr/sbin/haproxy -db -f haproxy.cfg &
until [ "$(curl -skI -o /dev/null -w '%{http_code}' https://127.0.0.1:18000)" = 501 ]; do kill -0 $!; sleep 0.1; done
for version in http1.1 http2; do
    curl -sk "--$version" -o /dev/null -w "$version: %{size_download} bytes, curl's status %{exitcode}\n" https://127.0.0.1:18000 || :
done | tee seen
[ "$(cut -d ' ' -f 2,6 seen | xargs)" = '5 18 5 0' ] || { echo 'this has changed'; exit 1; }
