#!/usr/bin/env bash
# Traefik 3.7 (conda-forge): the query `?ids=1;2;3` reaches the application as `?ids=1&2&3`, so `ids` is 1.
#
# No middleware is involved, and the status is 200. The entry point's option `encodeQuerySemicolons` keeps the value, but not its bytes.
#
# Seen:
#   direct:                /?ids=1;2;3
#   Traefik:               /?ids=1&2&3
#   encodeQuerySemicolons: /?ids=1%3B2%3B3
#
# Needs: micromamba, curl, python3, and ports 18000 to 18002.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create -qy -p "$folder/env" -c conda-forge traefik=3.7 >/dev/null
cat >routes.yaml <<'END'
http:
  routers: {echo: {rule: 'PathPrefix(`/`)', service: echo}}
  services: {echo: {loadBalancer: {servers: [{url: 'http://127.0.0.1:18000'}]}}}
END
python3 - <<'END' &
import http.server
class Echo(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + self.path.encode())
http.server.HTTPServer(("127.0.0.1", 18000), Echo).serve_forever()
END
env/bin/traefik --global.checkNewVersion=false --providers.file.filename=routes.yaml --entryPoints.plain.address=127.0.0.1:18001 \
    --entryPoints.encoding.address=127.0.0.1:18002 --entryPoints.encoding.http.encodeQuerySemicolons >log &
fetch() { curl -sf --retry 30 --retry-delay 1 --retry-all-errors "http://127.0.0.1:$1/?ids=1;2;3"; }
printf '%-22s %s\n' direct: "$(fetch 18000)" Traefik: "$(fetch 18001)" encodeQuerySemicolons: "$(fetch 18002)"
[ "$(fetch 18001)" = '/?ids=1&2&3' ] || { echo 'this has changed'; exit 1; }
