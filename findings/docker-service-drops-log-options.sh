#!/usr/bin/env bash
# docker client 26.1.5 (Debian 13): `docker service create --log-opt max-size=1m` drops the option unless `--log-driver` is there too.
#
# One would guess that a service reads the flag as `docker run` does, where options without a driver apply to the daemon's default driver.
# For a service the client sends neither driver nor options, prints no warning and ends with status 0, so the logs grow without a limit.
#
# Seen, the options in the request's body:
#   docker create:                      {'max-size': '1m'}
#   docker service create:              None
#   the same with --log-driver local:   {'max-size': '1m'}
#
# Needs: apt-get (Debian 12), dpkg, python3. A few lines of Python take the daemon's place; nothing is installed.
set -euo pipefail
version=26.1.5+dfsg1-9+deb13u1+b1
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
# Debian 13's packages are unpacked into the temporary folder; this system stays as it is.
mkdir -p lists/partial cache/archives/partial
mirror=$(apt-get indextargets --format '$(REPO_URI)' | awk '/debian\/?$/ && !seen++')
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources
newer() {
    apt-get -qq -o Dir::Etc::SourceList="$folder/sources" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$folder/lists" \
        -o Dir::Cache="$folder/cache" -o APT::Sandbox::User=root "$@"
}
newer update
newer download "docker-cli=$version"
dpkg -x docker-cli_*.deb .

DOCKER_CONFIG="$folder/config" python3 - <<'PYTHON'
import http.server, json, subprocess, threading

bodies = []

class Daemon(http.server.BaseHTTPRequestHandler):
    def answer(self):
        if self.command == "POST":
            bodies.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(200)
        self.send_header("Api-Version", "1.45")
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else b'{"Id": "a", "ID": "a"}')
    do_HEAD = do_GET = do_POST = answer
    def log_message(self, *_): pass

server = http.server.HTTPServer(("127.0.0.1", 0), Daemon)
threading.Thread(target=server.serve_forever, daemon=True).start()

def sent(words):
    done = subprocess.run(["usr/bin/docker", "-H", f"tcp://127.0.0.1:{server.server_port}", *words.split(), "--log-opt", "max-size=1m", "web"],
                          capture_output=True, check=True)
    assert not done.stderr, done.stderr
    return bodies[-1]

service = "service create --detach --no-resolve-image"
seen = {"docker create:": sent("create")["HostConfig"]["LogConfig"]["Config"],
        "docker service create:": sent(service)["TaskTemplate"].get("LogDriver", {}).get("Options"),
        "the same with --log-driver local:": sent(service + " --log-driver local")["TaskTemplate"]["LogDriver"]["Options"]}
for name, options in seen.items():
    print(f"{name:36}{options}")
if list(seen.values()) != [{"max-size": "1m"}, None, {"max-size": "1m"}]:
    raise SystemExit("this has changed")
PYTHON
