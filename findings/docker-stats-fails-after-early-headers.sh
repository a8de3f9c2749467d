#!/usr/bin/env bash
# The docker client 26.1.5 (Debian 13): `docker stats --no-stream` fails if a slow engine sends its headers early, and succeeds if it sends them late.
#
# One would guess that the client limits the time of the whole request, or not at all. Its limit of 2 s begins when the headers arrive. So the
# same response, complete after the same 4 s, fails or succeeds by when an engine or a proxy flushes the headers.
#
# Seen:
#   headers with the body: status 0: 7
#   headers at once: status 1: timeout waiting for stats
#
# Needs: apt-get (Debian 12), dpkg, python3. No engine runs; nothing is installed.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
mkdir -p lists/partial cache/archives/partial
mirror=$(cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null | grep -oE 'https?://[^ ]+/debian/?( |$)' | head -n 1 || :)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources.list
next=(-qq -oDir::Etc::sourcelist="$folder/sources.list" -oDir::Etc::sourceparts=/dev/null -oDir::State::lists="$folder/lists"
    -oDir::Cache="$folder/cache" -oAPT::Sandbox::User=root)
apt-get "${next[@]}" update
apt-get "${next[@]}" download 'docker-cli=26.1.5*'
dpkg -x docker-cli_*.deb client

python3 - <<'PY' | tee seen
import http.server, subprocess, threading, time
class Engine(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        if "/stats" not in self.path:
            return self.end_headers()
        is_early = "/early/" in self.path
        time.sleep(0 if is_early else 4)
        self.end_headers()
        time.sleep(4 if is_early else 0)
        self.wfile.write(b'{"pids_stats": {"current": 7}}\n')
    def log_message(self, *_):
        pass
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Engine)
threading.Thread(target=server.serve_forever, daemon=True).start()
for container, title in ("late", "headers with the body"), ("early", "headers at once"):
    run = subprocess.run(["client/usr/bin/docker", "-H", f"tcp://127.0.0.1:{server.server_port}", "stats", "--no-stream", "--format", "{{.PIDs}}", container],
                         env={"DOCKER_API_VERSION": "1.41", "HOME": "."}, capture_output=True, text=True)
    print(f"{title}: status {run.returncode}: {(run.stdout + run.stderr).strip()}")
PY
expected="headers with the body: status 0: 7
headers at once: status 1: timeout waiting for stats"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
